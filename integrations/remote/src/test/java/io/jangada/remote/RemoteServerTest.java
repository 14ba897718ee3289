package io.jangada.remote;

import static io.jangada.remote.ServedGroup.LIMITS;
import static io.jangada.remote.ServedGroup.clientOf;
import static io.jangada.remote.ServedGroup.read;
import static io.jangada.remote.ServedGroup.text;
import static io.jangada.rig.Outcomes.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.ReadLevel;
import io.jangada.remote.wire.FrameBody;
import io.jangada.remote.wire.FrameWriter;
import io.jangada.remote.wire.Payload;
import io.jangada.session.SessionCommand;
import io.jangada.session.SessionLimits;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(180)
class RemoteServerTest {
    @RegisterExtension
    final ServedGroup group = new ServedGroup(1);

    private RawClient raw(InetSocketAddress server) throws IOException {
        return group.own(new RawClient(server));
    }

    /** Raw clients use plain text, and the others TLS. */
    private InetSocketAddress serve(RemoteLimits limits) throws IOException {
        return group.serve(group.serverOf(1).limits(limits).acceptPlainText());
    }

    private static FrameBody command(byte[] bytes) {
        return new FrameBody.Command(60_000, new Payload(bytes));
    }

    private static FrameBody query(String text) {
        return new FrameBody.Query(ReadLevel.LOCAL, new Payload(bytes(text)));
    }

    @Test
    void aClientThatAcceptsPlainTextConnectsToAServerWithoutTls() throws Exception {
        InetSocketAddress server = group.serve(group.serverOf(1).insecure());
        assertThatThrownBy(() -> group.connect(server)).hasMessageContaining("acceptPlainText()");
        RemoteClient<String> client =
                group.own(clientOf(server).acceptPlainText().connect());
        assertThat(client.read(bytes("count")).join()).isEqualTo(bytes("0"));
    }

    @Test
    void aClientWithoutACommonVersionIsRefused() throws Exception {
        RawClient client = raw(serve(LIMITS));
        assertThat(client.ask(new FrameBody.Hello(1, 1, "default"))).asString().contains("version 4", "1 to 1");
        assertThat(client.next()).isNull();
    }

    @Test
    void invalidRequestsEndTheConnectionAndDoNotReachTheLog() throws Exception {
        InetSocketAddress server = serve(LIMITS);
        assertThat(raw(server).ask(command(SessionCommand.open(1)))).isNull();
        assertThat(raw(server).greet().ask(command(bytes("not a command")))).isNull();
        assertThat(raw(server).greet().ask(command(SessionCommand.setLimits(SessionLimits.DEFAULT, 1))))
                .isNull();
        assertThat(raw(server).greet().ask(FrameBody.View.EMPTY)).isNull();
        group.cluster.verify(machine -> assertThat(machine.logTimeMillis()).isZero());
    }

    @Test
    void theClockOfAClientDoesNotExpireOtherSessions() throws Exception {
        group.cluster.propose(SessionCommand.open(System.currentTimeMillis()));
        raw(serve(LIMITS)).greet().ask(command(SessionCommand.open(SessionCommand.MAX_NOW_MILLIS)));
        group.cluster.verify(machine -> assertThat(machine.sessionCount()).isEqualTo(2));
    }

    @Test
    void connectionsAreLimited() throws Exception {
        InetSocketAddress server = serve(LIMITS.withMaxConnections(1));
        RawClient first = raw(server).greet();
        assertThatThrownBy(() -> group.connect(server)).hasMessageContaining("maxConnections");
        first.disconnect();
        assertThat(read(group.own(clientOf(server).start()), "count")).isEqualTo("0");
    }

    @Test
    void aSilentConnectionIsClosed() throws Exception {
        try (Socket socket = new Socket()) {
            socket.setSoTimeout(60_000);
            socket.connect(serve(LIMITS.withIdleTimeout(Duration.ofMillis(40))));
            assertThat(socket.getInputStream().readAllBytes()).isEmpty();
        }
    }

    @Test
    void incompleteRequestsReleaseTheirMemory() throws Exception {
        InetSocketAddress server = serve(LIMITS.withBytes(10_000, 60_000));
        for (int i = 0; i < 8; i++) {
            RawClient client = raw(server).greet();
            client.write(RawClient.frame(query("0".repeat(10_000))).slice(0, 100));
            client.disconnect();
        }
        assertThat(group.connect(server).read(bytes("10000")).join()).hasSize(10_000);
    }

    @Test
    void aClientThatReadsNoResultsGetsOnlyItsShareOfTheMemory() throws Exception {
        InetSocketAddress server = serve(LIMITS.withBytes(1 << 20, 8 << 20));
        RawClient slow = raw(server).greet();
        ByteBuf requests = Unpooled.buffer();
        for (int i = 0; i < 50; i++) {
            FrameWriter.frame(requests, i, query("1000000"));
        }
        slow.write(requests);
        assertThat(group.connect(server).read(bytes("1000000")).join()).hasSize(1_000_000);
        List<String> replies = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            replies.add(String.valueOf(slow.next()));
        }
        assertThat(replies).anyMatch(reply -> reply.contains("maxPendingBytes"));
    }

    @Test
    void commandsAboveTheMemoryLimitAreRetriedAndTakeEffectOnce() throws Exception {
        RemoteClient<String> client = group.connect(serve(LIMITS.withBytes(2_000, 36_000)));
        List<CompletableFuture<String>> results =
                Stream.generate(() -> client.propose(bytes("large"))).limit(20).toList();
        assertThat(results).allSatisfy(result -> assertThat(result.join()).hasSize(2_000));
        assertThat(read(client, "count")).isEqualTo("20");
    }
}
