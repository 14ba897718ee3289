package io.jangada.remote;

import static io.jangada.remote.ServedGroup.LIMITS;
import static io.jangada.remote.ServedGroup.PATIENT;
import static io.jangada.remote.ServedGroup.clientOf;
import static io.jangada.remote.ServedGroup.read;
import static io.jangada.rig.Outcomes.MINUTE;
import static io.jangada.rig.Outcomes.bytes;
import static io.jangada.rig.Outcomes.failure;
import static io.jangada.rig.Outcomes.setRequestTimeout;
import static io.jangada.rig.Outcomes.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.RaftNode;
import io.jangada.api.ReadLevel;
import io.jangada.api.error.ReadTimeoutException;
import io.jangada.session.ResultCodec;
import io.jangada.session.SessionReply;
import io.jangada.testkit.net.FaultProxy;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(180)
class SlowReadTest {
    private static final Duration ATTEMPT = Duration.ofMillis(100);

    @RegisterExtension
    final ServedGroup group = new ServedGroup(1);

    /** The started reads, which the test completes. */
    private final BlockingQueue<CompletableFuture<byte[]>> runs = new LinkedBlockingQueue<>();

    private final RemoteHandler<String> manual = new RemoteHandler<>() {
        @Override
        public CompletableFuture<SessionReply<String>> propose(byte[] command, Duration timeout) {
            return node().propose(command, timeout);
        }

        @Override
        public CompletableFuture<byte[]> read(ReadLevel level, byte[] query, Runnable started) {
            CompletableFuture<byte[]> result = new CompletableFuture<>();
            started.run();
            runs.add(result);
            return result;
        }
    };

    private RaftNode<SessionReply<String>> node() {
        return group.cluster.leader().raft();
    }

    private InetSocketAddress manualServer() throws IOException {
        return group.serve(
                RemoteServer.builder(node(), ResultCodec.TEXT).limits(LIMITS).handler(manual));
    }

    private RemoteClient<String> connect(Duration attempt, InetSocketAddress... servers) throws IOException {
        return group.own(
                clientOf(servers).options(PATIENT.withAttemptTimeout(attempt)).connect());
    }

    @Test
    void aQueryThatOutlastsAnAttemptReturnsItsResult() throws Exception {
        CompletableFuture<byte[]> result = connect(ATTEMPT, manualServer()).read(bytes(""));

        // On a busy machine, the server can miss a ping. The client then cancels that run, and starts another one.
        until(() -> {
            CompletableFuture<byte[]> run = runs.poll();
            if (run != null) {
                run.completeOnTimeout(bytes("report"), 3 * ATTEMPT.toMillis(), TimeUnit.MILLISECONDS);
            }
            return result.isDone();
        });

        assertThat(result.join()).isEqualTo(bytes("report"));
    }

    @Test
    void aReadIsCancelledAtItsDeadlineAndWithItsClient() throws Exception {
        RemoteClient<String> client = group.connect(manualServer());
        CompletableFuture<byte[]> patient = client.read(bytes(""));
        CompletableFuture<byte[]> first = runs.take();

        until(() -> failure(client.read(ReadLevel.LOCAL, bytes(""), ATTEMPT)) instanceof ReadTimeoutException
                && !runs.isEmpty());
        until(runs.take()::isCancelled);
        assertThat(first).isNotDone();
        assertThat(patient).isNotDone();
        client.close();
        until(first::isCancelled);
    }

    @Test
    void aQueryThatReachesTheTimeLimitOfItsMemberIsNotRepeated() throws Exception {
        CompletableFuture<byte[]> result = group.connect(manualServer()).read(bytes(""));
        runs.take().completeExceptionally(new ReadTimeoutException("Read fewer rows"));

        assertThat(failure(result)).isInstanceOf(ReadTimeoutException.class).hasMessageContaining("Read fewer rows");
        assertThat(runs).isEmpty();
    }

    @Test
    void aReadLeavesAServerThatPausesDuringItsQuery() throws Exception {
        FaultProxy paused = group.own(FaultProxy.start(manualServer()));
        FaultProxy other = group.proxy(1);
        other.refuse();
        CompletableFuture<byte[]> result =
                connect(ATTEMPT, paused.address(), other.address()).read(bytes("count"));
        CompletableFuture<byte[]> run = runs.take();
        paused.hold();
        other.heal();

        assertThat(result.join()).isEqualTo(bytes("0"));
        paused.heal();
        until(run::isCancelled);
    }

    @Test
    void aReadLeavesAMemberWhoseStateMachineHangsAndNeverRunsThere() throws Exception {
        AtomicInteger queries = new AtomicInteger();
        InetSocketAddress hanging =
                group.serve(group.serverOf(1).queries(query -> bytes("run " + queries.incrementAndGet())));
        CompletableFuture<Boolean> entered = new CompletableFuture<>();
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        CompletableFuture<Boolean> blocker = node().read(() -> entered.complete(true) && release.join());
        entered.join();
        FaultProxy other = group.own(FaultProxy.start(manualServer()));
        other.refuse();
        try {
            setRequestTimeout(node(), ATTEMPT);
            CompletableFuture<byte[]> result =
                    connect(ATTEMPT, hanging, other.address()).read(ReadLevel.LOCAL, bytes(""));
            other.heal();
            until(() -> {
                runs.forEach(run -> run.complete(bytes("other")));
                return result.isDone();
            });
            assertThat(result.join()).isEqualTo(bytes("other"));
        } finally {
            release.complete(true);
        }

        assertThat(blocker.join()).isTrue();
        setRequestTimeout(node(), MINUTE);
        assertThat(read(group.connect(hanging), "")).isEqualTo("run 1");
    }

    @Test
    void aHandlerExcludesQueries() {
        assertThatThrownBy(() -> group.serve(group.serverOf(1).handler(manual))).hasMessageContaining("Remove that");
    }
}
