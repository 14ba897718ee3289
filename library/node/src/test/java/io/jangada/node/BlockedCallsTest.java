package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.jangada.api.NodeStatus.Health;
import io.jangada.api.ReadLevel;
import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.api.error.RaftException;
import io.jangada.api.spi.Clock;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/**
 * User code that blocks the threads of a node: deadlines still hold, the log names the call, and the node can be
 * closed.
 */
@Timeout(120)
class BlockedCallsTest {
    private static final NodeId SELF = NodeId.of(1);
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    /** The timeout of the requests that must reach their deadline. */
    private static final Duration SHORT = Duration.ofMillis(500);

    private final CountDownLatch release = new CountDownLatch(1);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.jangada.node");
    private final Group.RecordingMachine machine = new Group.RecordingMachine();
    private final LocalNode<String> node = start(Membership.ofVoters(SELF));

    private LocalNode<String> start(Membership membership) {
        LocalNode.Ports ports =
                new LocalNode.Ports(new MemoryStorage(), new MemorySnapshots(), new NoPeers(), Clock.SYSTEM);
        NodeConfig config = NodeConfig.of(RaftConfig.of(SELF, membership)).withRequestTimeout(PATIENCE);
        return LocalNode.assemble(config, ports, machine, 1).start();
    }

    @BeforeEach
    void listen() throws Exception {
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(log);
        assertThat(get(node.propose(Group.bytes("first")))).isEqualTo("first#1");
    }

    @AfterEach
    void stop() {
        release.countDown();
        node.close();
        logger.detachAppender(log);
        logger.setLevel(null);
    }

    private static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(60, TimeUnit.SECONDS);
    }

    private void block() {
        try {
            assertThat(release.await(60, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private boolean isLogged(String text) {
        return log.list.stream().anyMatch(event -> event.getFormattedMessage().contains(text));
    }

    private void setTimeout(Duration timeout) {
        node.reconfigure(settings -> settings.withRequestTimeout(timeout));
    }

    private CompletableFuture<String> propose(String text) {
        return node.propose(Group.bytes(text));
    }

    /** Such a wait could never end, so it fails at once. */
    @Test
    void waitingForTheNodeOnTheThreadThatAppliesIsRejected() throws Exception {
        CompletableFuture<String> query = node.read(() -> propose("a").join());
        CompletableFuture<String> derived =
                node.read(() -> propose("b").thenApply(result -> result).join());
        CompletableFuture<String> timed = node.read(() -> {
            try {
                return propose("c").get(1, TimeUnit.HOURS);
            } catch (InterruptedException | ExecutionException | TimeoutException e) {
                throw new AssertionError(e);
            }
        });
        for (CompletableFuture<String> future : List.of(query, derived, timed)) {
            assertThatThrownBy(() -> get(future))
                    .hasCauseInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("thenCompose");
        }
        assertThat(get(propose("next"))).isEqualTo("next#5");
    }

    /**
     * The node does not notice this wait, because allOf returns another kind of future. The inner command ends at its
     * deadline.
     */
    @Test
    void aQueryThatWaitsForItsOwnNodeEndsAndTheNodeGoesOn() throws Exception {
        CompletableFuture<Void> query =
                node.read(() -> CompletableFuture.allOf(node.propose(Group.bytes("inner"), SHORT))
                        .join());
        assertThatThrownBy(() -> get(query)).isInstanceOf(ExecutionException.class);
        assertThat(get(propose("next"))).isEqualTo("next#3");
    }

    @Test
    void aCallbackThatWaitsForItsOwnNodeEndsAndTheNodeGoesOn() throws Exception {
        List<CompletableFuture<?>> all = new ArrayList<>();
        applyTogether(
                1,
                () -> all.add(propose("outer")
                        .thenApply(result -> CompletableFuture.allOf(node.propose(Group.bytes("inner"), SHORT))
                                .join())));
        assertThatThrownBy(() -> get(all.get(0))).isInstanceOf(ExecutionException.class);
        assertThat(get(propose("next"))).isEqualTo("next#4");
    }

    /**
     * Regression: such callbacks ran on the thread of the protocol, which then sent no heartbeats and missed deadlines.
     */
    @Test
    void aCallbackOfAFailureDoesNotBlockTheProtocol() throws Exception {
        try (LocalNode<String> lonely = start(Membership.ofVoters(SELF, NodeId.of(2), NodeId.of(3)))) {
            CompletableFuture<String> stuck =
                    lonely.propose(Group.bytes("a"), SHORT).exceptionally(why -> blockWith("released"));
            CompletableFuture<String> second = lonely.propose(Group.bytes("b"), SHORT)
                    .exceptionally(
                            why -> lonely.propose(Group.bytes("c"), SHORT).join());
            assertThatThrownBy(() -> get(second)).hasCauseInstanceOf(NotLeaderException.class);
            assertThat(stuck).isNotDone();
            release.countDown();
            assertThat(get(stuck)).isEqualTo("released");
        }
    }

    @Test
    void whileAQueryBlocksRequestsEndAtTheirDeadlineAndTheLogNamesTheCall() throws Exception {
        setTimeout(Duration.ofSeconds(2));
        CountDownLatch entered = new CountDownLatch(1);
        CompletableFuture<String> stuck = node.read(() -> {
            entered.countDown();
            return blockWith("late");
        });
        assertThat(entered.await(60, TimeUnit.SECONDS)).isTrue();
        CompletableFuture<String> command = propose("a");
        CompletableFuture<Long> read = node.readBarrier();
        CompletableFuture<Integer> local = node.read(ReadLevel.LOCAL, () -> 1);
        assertThatThrownBy(() -> get(command)).hasCauseInstanceOf(OutcomeUnknownException.class);
        for (CompletableFuture<?> future : List.of(stuck, read, local)) {
            assertThatThrownBy(() -> get(future)).hasMessageContaining("a query");
        }
        assertThat(node.status().health()).isEqualTo(Health.RUNNING);
        while (!isLogged("BlockedCallsTest.block")) {
            Thread.sleep(10);
        }
        release.countDown();
        setTimeout(PATIENCE);
        assertThat(get(propose("b"))).isEqualTo("b#3");
    }

    /** Blocks the applier until all these commands are committed, so that it applies them in one batch. */
    private void applyTogether(int commands, Runnable proposals) throws Exception {
        CountDownLatch entered = new CountDownLatch(1);
        CountDownLatch open = new CountDownLatch(1);
        CompletableFuture<Boolean> gate = node.read(() -> {
            entered.countDown();
            try {
                return open.await(60, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        });
        assertThat(entered.await(60, TimeUnit.SECONDS)).isTrue();
        long last = node.status().raft().commitIndex() + commands;
        proposals.run();
        while (node.status().raft().commitIndex() < last) {
            Thread.onSpinWait();
        }
        // The loop publishes the index before it queues the entries. It answers this call afterwards.
        assertThat(get(node.transferLeadership(SELF, PATIENCE))).isEqualTo(SELF);
        open.countDown();
        assertThat(get(gate)).isTrue();
    }

    @Test
    void resultsDoNotWaitForTheCallbackOfAnother() throws Exception {
        List<CompletableFuture<String>> all = new ArrayList<>();
        applyTogether(2, () -> {
            all.add(propose("a").thenApply(this::blockWith));
            all.add(propose("b"));
        });
        assertThat(get(all.get(1))).isEqualTo("b#3");
        assertThat(all.get(0)).isNotDone();
    }

    /** No call blocks, but together they take longer than the deadline allows. */
    @Test
    void requestsEndAtTheirDeadlineAlthoughTheStateMachineIsSlow() throws Exception {
        machine.pauseNanos = TimeUnit.MILLISECONDS.toNanos(20);
        List<CompletableFuture<String>> all = new ArrayList<>();
        all.add(propose("slow"));
        for (int i = 1; i < 250; i++) {
            all.add(node.propose(Group.bytes("slow"), Duration.ofSeconds(2)));
        }
        assertThat(get(all.get(0))).isEqualTo("slow#2");
        assertThatThrownBy(() -> get(all.get(249)))
                .hasCauseInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("faster");
        assertThat(node.status().appliedIndex()).isLessThan(node.status().raft().commitIndex());
        machine.pauseNanos = 0;
    }

    private String blockWith(String result) {
        block();
        return result;
    }

    @Test
    void aNodeWhoseCallerBlocksItCanBeClosed() throws Exception {
        List<CompletableFuture<String>> all = new ArrayList<>();
        CountDownLatch blocked = new CountDownLatch(1);
        applyTogether(3, () -> {
            all.add(propose("a").thenApply(result -> {
                blocked.countDown();
                return blockWith(result);
            }));
            all.add(propose("b"));
            all.add(node.propose(Group.bytes("c"), position -> block()));
        });
        // A node that is closed before this point does not start the batch.
        assertThat(blocked.await(60, TimeUnit.SECONDS)).isTrue();
        CompletableFuture<String> last = propose("d");
        node.onStatusChange(status -> block());
        node.close(Duration.ofSeconds(1));
        // The blocked callback has used up the time in which the other workers end.
        long untilNanos = System.nanoTime() + PATIENCE.toNanos();
        while (node.usesPorts() && untilNanos - System.nanoTime() > 0) {
            Thread.sleep(10);
        }
        assertThat(node.usesPorts()).isFalse();
        assertThat(get(all.get(1))).isEqualTo("b#3");
        assertThat(get(all.get(2))).isEqualTo("c#4");
        assertThatThrownBy(() -> get(last)).hasCauseInstanceOf(RaftException.class);
        assertThat(log.list)
                .anySatisfy(event -> assertThat(event.getFormattedMessage())
                        .contains("is closed, but a callback of propose")
                        .contains("BlockedCallsTest.block"));
        assertThat(all.get(0)).isNotDone();
        release.countDown();
        assertThat(get(all.get(0))).isEqualTo("a#2");
        assertThat(machine.applied).containsExactly("first", "a", "b", "c");
    }

    /**
     * Regression: user code that restored the interrupt of its thread, as it should, made the node close its log at the
     * next read.
     */
    @Test
    void anInterruptIsClearedAfterTheCall() throws Exception {
        assertThat(get(node.read(() -> {
                    Thread.currentThread().interrupt();
                    return 1;
                })))
                .isEqualTo(1);
        assertThat(get(node.read(() -> Thread.currentThread().isInterrupted()))).isFalse();
    }
}
