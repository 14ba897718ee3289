package io.jangada.remote;

import static io.jangada.remote.ServedGroup.LIMITS;
import static io.jangada.remote.ServedGroup.PATIENT;
import static io.jangada.remote.ServedGroup.address;
import static io.jangada.remote.ServedGroup.clientOf;
import static io.jangada.remote.ServedGroup.read;
import static io.jangada.rig.Outcomes.bytes;
import static io.jangada.rig.Outcomes.failure;
import static io.jangada.rig.Outcomes.undeclared;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.ReadLevel;
import io.jangada.api.error.CommandRejectedException;
import io.jangada.api.error.CommandTooLargeException;
import io.jangada.api.error.NodeClosedException;
import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.api.error.OverloadedException;
import io.jangada.api.error.ReadTimeoutException;
import io.jangada.api.error.SessionExpiredException;
import io.jangada.session.ResultCodec;
import io.jangada.session.SessionCommand;
import io.jangada.session.SessionLimits;
import io.jangada.testkit.net.FaultProxy;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(180)
class RemoteClientTest {
    private static final Duration SHORT = Duration.ofMillis(100);

    @RegisterExtension
    final ServedGroup group = new ServedGroup(1);

    @Test
    void aCommandWhoseConnectionIsLostBeforeTheReplyTakesEffectOnce() throws Exception {
        FaultProxy proxy = group.proxy(1);
        RemoteClient<String> client = group.connect(proxy.address());
        group.onApply = line -> proxy.resetConnections();
        assertThat(client.propose(bytes("a")).join()).isEqualTo("1");
        assertThat(client.propose(bytes("b")).join()).isEqualTo("2");
        assertThat(read(client, "lines")).isEqualTo("a,b");
    }

    @Test
    void anInterruptFailsOnlyTheWaitForAConnection() throws Exception {
        Thread.currentThread().interrupt();
        InetSocketAddress server = group.serve(1);
        assertThat(Thread.interrupted()).isTrue();
        FaultProxy proxy = group.proxy(1);
        proxy.hold();
        Thread.currentThread().interrupt();
        assertThatThrownBy(ServedGroup.clientOf(proxy.address())::connect).isInstanceOf(InterruptedIOException.class);
        assertThat(Thread.interrupted()).isTrue();

        RemoteClient<String> client = group.connect(server);
        Thread.currentThread().interrupt();
        assertThat(client.propose(bytes("a")).join()).isEqualTo("1");
        client.close();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(read(group.connect(server), "lines")).isEqualTo("a");
    }

    @Test
    void deadlinesHoldWhileTheServerIsSilentAndACallbackBlocks() throws Exception {
        FaultProxy proxy = group.proxy(1);
        RemoteClient<String> client = group.connect(proxy.address());
        RemoteClient<String> withoutSession = group.connect(proxy.address());
        client.propose(bytes("a")).join();
        proxy.hold();
        CompletableFuture<Throwable> inCallback = client.propose(bytes("b"), SHORT)
                .handle((result, why) -> failure(client.read(ReadLevel.LOCAL, bytes("count"), SHORT)));
        assertThat(inCallback).succeedsWithin(Duration.ofSeconds(30)).isInstanceOf(ReadTimeoutException.class);
        assertThat(withoutSession.propose(bytes("c"), SHORT))
                .failsWithin(Duration.ofSeconds(30))
                .withThrowableThat()
                .withCauseInstanceOf(NotLeaderException.class);
        proxy.heal();
        withoutSession.propose(bytes("d")).join();
        assertThat(read(client, "lines")).doesNotContain("c");
    }

    @Test
    void eachRequestOfASilentConnectionEndsAtItsOwnDeadline() throws Exception {
        FaultProxy proxy = group.proxy(1);
        RemoteClient<String> client = group.connect(proxy.address());
        proxy.hold();
        CompletableFuture<byte[]> patient = client.read(bytes("count"));
        long start = System.nanoTime();
        CompletableFuture<byte[]> later = client.read(ReadLevel.LOCAL, bytes("count"), SHORT.multipliedBy(3));
        CompletableFuture<byte[]> sooner = client.read(ReadLevel.LOCAL, bytes("count"), SHORT);
        assertThat(failure(sooner)).isInstanceOf(ReadTimeoutException.class);
        assertThat(failure(later)).isInstanceOf(ReadTimeoutException.class);
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(SHORT.multipliedBy(3));
        proxy.heal();
        assertThat(patient.join()).isEqualTo(bytes("0"));
    }

    @Test
    void closingEndsOpenRequestsWithTheirPossibleEffect() throws Exception {
        FaultProxy proxy = group.proxy(1);
        RemoteClient<String> client = group.own(
                clientOf(proxy.address()).options(PATIENT.withMaxInFlight(2)).connect());
        client.propose(bytes("a")).join();
        proxy.refuse();
        CompletableFuture<String> command = client.propose(bytes("b"));
        CompletableFuture<byte[]> query = client.read(bytes("count"));
        assertThat(failure(client.propose(bytes("c")))).isInstanceOf(OverloadedException.class);
        client.close();
        assertThat(failure(command)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(failure(query)).isInstanceOf(NodeClosedException.class);
        assertThat(failure(client.propose(bytes("d")))).isInstanceOf(NodeClosedException.class);
    }

    private void expireSessions() throws InterruptedException {
        group.cluster.propose(SessionCommand.setLimits(SessionLimits.DEFAULT.withTimeToLive(Duration.ofMillis(1)), 0));
        Thread.sleep(20);
        group.cluster.propose(SessionCommand.setLimits(SessionLimits.DEFAULT, System.currentTimeMillis()));
    }

    @Test
    void anExpiredSessionIsReplaced() throws Exception {
        RemoteClient<String> client = group.connect(group.serve(1));
        client.propose(bytes("a")).join();
        expireSessions();
        assertThat(client.propose(bytes("b")).join()).isEqualTo("2");
    }

    @Test
    void aCommandWithAnUnknownOutcomeIsNeverRepeatedInAnotherSession() throws Exception {
        FaultProxy proxy = group.proxy(1);
        RemoteClient<String> client = group.connect(proxy.address());
        CountDownLatch applied = new CountDownLatch(1);
        group.onApply = line -> {
            group.onApply = later -> {};
            proxy.refuse();
            applied.countDown();
        };
        CompletableFuture<String> result = client.propose(bytes("a"));
        applied.await();
        expireSessions();
        proxy.heal();
        assertThat(failure(result))
                .isInstanceOfSatisfying(
                        SessionExpiredException.class,
                        why -> assertThat(why.safeToRetry()).isFalse());
        assertThat(client.propose(bytes("b")).join()).isEqualTo("2");
    }

    @Test
    void readsNeedNoSessionAndClosingFreesOne() throws Exception {
        group.cluster.propose(SessionCommand.setLimits(SessionLimits.DEFAULT.withMaxSessions(1), 0));
        InetSocketAddress server = group.serve(1);
        RemoteClient<String> first = group.connect(server);
        RemoteClient<String> second = group.connect(server);
        first.propose(bytes("a")).join();
        CompletableFuture<String> waiting = second.propose(bytes("b"));
        assertThat(read(second, "lines")).isEqualTo("a");
        first.close();
        assertThat(waiting.join()).isEqualTo("2");
    }

    @Test
    void aClientCanStartBeforeItsServer() throws Exception {
        FaultProxy proxy = group.proxy(1);
        proxy.refuse();
        assertThatThrownBy(() -> group.connect(proxy.address())).hasMessageContaining(address(proxy.address()));
        RemoteClient<String> client = group.own(clientOf(proxy.address()).start());
        CompletableFuture<String> result = client.propose(bytes("a"));
        assertThat(failure(client.propose(bytes("b"), SHORT))).hasMessageContaining("had no effect");
        proxy.heal();
        assertThat(result.join()).isEqualTo("1");
    }

    @Test
    void eachSideLimitsRequestsAndResults() throws Exception {
        InetSocketAddress strict = group.serve(group.serverOf(1).limits(LIMITS.withBytes(1_000, 1 << 20)));
        assertLimit(group.connect(strict), "server is 1000");
        RemoteClient<String> client =
                group.own(clientOf(group.serve(1)).maxMessageBytes(1_000).connect());
        assertLimit(client, "client is 1000");
        assertThat(read(client, "count")).isEqualTo("4");
    }

    private static void assertLimit(RemoteClient<String> client, String limit) {
        assertThat(List.of(failure(client.propose(new byte[1_001])), failure(client.read(new byte[100_000]))))
                .allSatisfy(why -> assertThat(why)
                        .isInstanceOf(CommandTooLargeException.class)
                        .hasMessageContaining(limit));
        assertThat(List.of(failure(client.propose(bytes("large"))), failure(client.read(bytes("1001")))))
                .allSatisfy(why ->
                        assertThat(why).isInstanceOf(NoResultException.class).hasMessageContaining(limit));
        client.propose(new byte[1_000]).join();
        assertThat(client.read(bytes("1000")).join()).hasSize(1_000);
    }

    @Test
    void aFailedQueryDoesNotStopTheNode() throws Exception {
        RemoteClient<String> client = group.connect(group.serve(1));
        assertThat(failure(client.read(bytes("€".repeat(5_000)))))
                .isInstanceOf(NoResultException.class)
                .hasMessageContaining("NumberFormatException");
        assertThat(read(client, "count")).isEqualTo("0");
    }

    @Test
    void invalidSettingsAreExplained() throws Exception {
        InetSocketAddress server = group.serve(group.serverOf(1).group("orders"));
        assertThatThrownBy(() -> group.connect(server)).hasMessageContainingAll("\"orders\"", "\"default\"");
        assertThatThrownBy(() -> group.serverOf(1).start(address(server))).hasMessageContaining("a free port");
        assertThatThrownBy(() -> group.serverOf(1).start("7100")).hasMessageContaining("host:port");
        assertThatThrownBy(() -> clientOf()).hasMessageContaining("at least one");
        assertThatThrownBy(() -> LIMITS.withBytes(1 << 20, 1 << 20)).hasMessageContaining("at least 4210688");
        RemoteClient<String> client = group.own(clientOf(server).group("orders").connect());
        assertThatThrownBy(() -> client.propose(bytes("a"), Duration.ZERO).join())
                .hasMessageContaining("timeout is");
    }

    @Test
    void aCheckedExceptionOfUserCodeFailsOnlyItsRequest() throws Exception {
        InetSocketAddress server = group.serve(group.serverOf(1).queries(query -> {
            undeclared(new IOException("planned"));
            return query;
        }));
        ResultCodec<String> codec = new ResultCodec<>() {
            @Override
            public byte[] encode(String result) {
                return bytes(result);
            }

            @Override
            public String decode(byte[] result) {
                undeclared(new IOException("planned"));
                return "";
            }
        };
        RemoteClient<String> client = group.own(RemoteClient.builder(List.of(ServedGroup.address(server)), codec)
                .options(PATIENT)
                .connect());
        assertThatThrownBy(client.propose(bytes("a"))::get).hasCauseInstanceOf(NoResultException.class);
        assertThatThrownBy(client.read(bytes("a"))::get).hasCauseInstanceOf(NoResultException.class);
    }

    @Test
    void largeRequestsLeaveMostOfTheHeapFreeAndACloseReturnsTheirMemory() throws Exception {
        FaultProxy proxy = group.proxy(1);
        proxy.refuse();
        byte[] command = new byte[900_000];
        int[] accepted = new int[2];
        for (int round = 0; round < 2; round++) {
            try (var client = clientOf(proxy.address())
                    .options(PATIENT.withMaxInFlight(65_536))
                    .start()) {
                while (!client.propose(command).isDone()) {
                    accepted[round]++;
                    assertThat((long) accepted[round] * command.length)
                            .isLessThan(Runtime.getRuntime().maxMemory() / 8);
                }
            }
        }
        assertThat(accepted[1]).isEqualTo(accepted[0]).isPositive();
    }

    @Test
    void aRejectionAndANullResultAffectOnlyTheirCalls() throws Exception {
        FaultProxy proxy = group.proxy(1);
        RemoteClient<String> client = group.connect(proxy.address());
        assertThat(failure(client.propose(bytes("invalid"))))
                .isInstanceOf(CommandRejectedException.class)
                .hasMessageContaining("no such line");
        assertThat(client.propose(bytes("null")).join()).isNull();
        group.onApply = line -> proxy.resetConnections();
        assertThat(client.propose(bytes("null")).join()).isNull();
        assertThat(read(client, "lines")).isEqualTo("null,null");
    }

    @Test
    void callersAboveTheLimitWaitWithinTheirDeadline() throws Exception {
        RemoteClient<String> client = group.own(ServedGroup.clientOf(group.serve(1))
                .options(ServedGroup.PATIENT.withWaiting(true))
                .connect());
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        group.onApply = line -> released.join();
        var calls = IntStream.range(0, 200)
                .mapToObj(i -> client.propose(bytes("a")))
                .toList();
        var read = client.read(bytes("node"));
        Throwable late = failure(client.propose(bytes("late"), SHORT));
        released.complete(true);
        assertThat(late).isInstanceOf(OverloadedException.class).hasMessageContaining("has waited");
        assertThat(calls.stream().map(CompletableFuture::join).distinct()).hasSize(200);
        assertThat(read.join()).isEqualTo(bytes("1"));
        assertThat(read(client, "count")).isEqualTo("200");
    }
}
