package io.jangada.remote;

import static io.jangada.rig.Outcomes.bytes;
import static io.jangada.rig.Outcomes.failure;
import static io.jangada.rig.Outcomes.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.ReadLevel;
import io.jangada.api.error.NodeFailedException;
import io.jangada.api.error.OutcomeUnknownException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(180)
class ThreadFailureTest {
    @RegisterExtension
    final ServedGroup group = new ServedGroup(1);

    private static void breakThread(Network network, boolean endsThread) {
        if (endsThread) {
            Future<?> _ = network.threads.next().shutdownGracefully(0, 0, TimeUnit.SECONDS);
        } else {
            network.execute(network.threads.next(), () -> {
                throw new OutOfMemoryError("of the test");
            });
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFailedClientEndsItsCallsAndRejectsFurtherOnes(boolean endsThread) throws Exception {
        RemoteClient<String> client = group.connect(group.serve(1));
        CompletableFuture<Boolean> arrived = new CompletableFuture<>();
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        group.onApply = line -> {
            arrived.complete(true);
            released.join();
        };
        try {
            CompletableFuture<String> command = client.propose(bytes("a"));
            get(arrived);
            CompletableFuture<byte[]> read = client.read(bytes("count"));

            breakThread(client.context.network(), endsThread);

            failure(OutcomeUnknownException.class, command);
            failure(NodeFailedException.class, read);
            assertThat(failure(NodeFailedException.class, client.propose(bytes("b"))))
                    .hasMessageContaining("create another client");
            client.close();
        } finally {
            released.complete(true);
        }
    }

    @Test
    void aCallEndsIfItsTimerIsLost() throws Exception {
        RemoteClient<String> client = group.connect(group.serve(1));
        CompletableFuture<Throwable> abandoned = new CompletableFuture<>();
        client.context.calls().add(new Call(null, new byte[0], Duration.ofMillis(1)) {
            @Override
            void start() {}

            @Override
            void onEnd(byte @Nullable [] result, @Nullable Throwable why) {}

            @Override
            void abandon(Throwable cause) {
                abandoned.complete(cause);
            }
        });
        get(client.read(ReadLevel.LOCAL, bytes("count")));

        assertThat(get(abandoned)).hasMessageContaining("has not ended at its deadline");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aServerReopensItsPort(boolean endsThread) throws Exception {
        RemoteServer server = group.own(group.serverOf(1).start(group.address(1)));
        InetSocketAddress address = server.address();
        RemoteClient<String> client = group.connect(address);
        assertThat(get(client.propose(bytes("a")))).isEqualTo("1");
        Network broken = server.network;

        breakThread(broken, endsThread);

        get(broken.threads.terminationFuture());
        assertThat(get(client.propose(bytes("b")))).isEqualTo("2");
        assertThat(server.connections()).isEqualTo(1);
    }
}
