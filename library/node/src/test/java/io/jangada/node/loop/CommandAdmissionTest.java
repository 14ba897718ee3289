package io.jangada.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.error.CommandTooLargeException;
import io.jangada.api.error.NodeClosedException;
import io.jangada.api.error.OverloadedException;
import io.jangada.core.config.Limits;
import io.jangada.core.config.RaftConfig;
import io.jangada.node.Group;
import io.jangada.node.LocalNode;
import io.jangada.node.MemorySnapshots;
import io.jangada.node.MemoryStorage;
import io.jangada.node.NoPeers;
import io.jangada.node.NodeConfig;
import io.jangada.node.Outcome;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node without a leader keeps its commands open, so that they reach the limits. */
class CommandAdmissionTest {
    private static final Duration LONG = Duration.ofHours(1);
    private static final Duration SHORT = Duration.ofMillis(1);

    private final AtomicLong nowNanos = new AtomicLong();
    /** The other threads of the node read the clock too. */
    private final Map<Thread, Runnable> atNextTime = new ConcurrentHashMap<>();

    private final ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();
    private final NodeConfig config = NodeConfig.of(RaftConfig.of(EffectHarness.SELF, EffectHarness.MEMBERSHIP));
    private final LocalNode<String> node = LocalNode.assemble(
                    config,
                    new LocalNode.Ports(new MemoryStorage(), new MemorySnapshots(), new NoPeers(), this::nanoTime),
                    new Group.RecordingMachine(),
                    1)
            .startWithLoopOn(loop);
    private final byte[] mebibyte = new byte[1 << 20];

    private long nanoTime() {
        Optional.ofNullable(atNextTime.remove(Thread.currentThread())).ifPresent(Runnable::run);
        return nowNanos.get();
    }

    @AfterEach
    void close() {
        node.close();
        loop.shutdownNow();
    }

    /** Returns the number of commands before the first rejection. The loop runs no turn meanwhile. */
    private int accepted(byte[] command, Duration timeout) throws Exception {
        return loop.submit(() -> {
                    int count = 0;
                    while (!node.proposeOwned(command, timeout).isDone()) {
                        count++;
                    }
                    return count;
                })
                .get();
    }

    private void overloadAndDrain() throws Exception {
        assertThat(accepted(mebibyte, SHORT)).isEqualTo(Limits.DEFAULT.maxUncommittedBytes() >> 20);
        loop.submit(() -> node.workers().get(0).runOnce(nowNanos.addAndGet(SHORT.toNanos())))
                .get();
    }

    @Test
    void theLimitForBytesIsLowerDuringAnOverload() throws Exception {
        overloadAndDrain();
        assertThat(accepted(mebibyte, LONG)).isEqualTo(4);
        nowNanos.addAndGet(CommandAdmission.OVERLOAD_NANOS);
        assertThat(accepted(mebibyte, LONG)).isEqualTo(64 - 4);
    }

    @Test
    void theLimitForCommandsIsLowerDuringAnOverload() throws Exception {
        overloadAndDrain();
        assertThat(accepted(new byte[1], LONG)).isEqualTo(CommandAdmission.COMMANDS_IN_OVERLOAD);
    }

    @Test
    void anOverloadDoesNotHideThatACommandOfABatchIsTooLarge() throws Exception {
        accepted(mebibyte, LONG);
        List<? extends CompletableFuture<?>> results =
                node.proposeAll(List.of(new byte[1], new byte[16 << 20], new byte[1]));
        assertThat(results)
                .<Throwable>map(Outcome::failureOf)
                .hasExactlyElementsOfTypes(
                        OverloadedException.class, CommandTooLargeException.class, OverloadedException.class);
    }

    @Test
    void allKindsOfProposalsAreRejectedAtOnce() throws Exception {
        accepted(mebibyte, LONG);
        loop.submit(() -> node.workers().get(0).runOnce(nowNanos.get())).get();
        byte[] command = new byte[1];
        List<CompletableFuture<?>> rejected = List.of(
                node.propose(command),
                node.proposeForPosition(command),
                node.proposeAll(List.of(command)).get(0));
        for (CompletableFuture<?> future : rejected) {
            assertThat(Outcome.failureOf(future)).isInstanceOf(OverloadedException.class);
        }
        node.close();
        assertThat(Outcome.failureOf(node.propose(command))).isInstanceOf(NodeClosedException.class);
    }

    @Test
    void concurrentCallersDoNotExceedTheLimit() throws Exception {
        CompletableFuture<String> overtaken = loop.submit(() -> {
                    // A call reads the clock between its admission and the queue.
                    atNextTime.put(Thread.currentThread(), () -> node.proposeAll(Collections.nCopies(64, mebibyte)));
                    return node.propose(mebibyte);
                })
                .get();
        assertThat(overtaken)
                .failsWithin(Duration.ofSeconds(20))
                .withThrowableThat()
                .withCauseInstanceOf(OverloadedException.class);
    }

    @Test
    @Tag("process")
    void aSmallHeapLowersTheLimit() throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classes = System.getProperty("java.class.path");
        Process child = new ProcessBuilder(
                        java,
                        "-Xmx48m",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-cp",
                        classes,
                        getClass().getName())
                .redirectErrorStream(true)
                .start();
        String output = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(child.waitFor()).as(output).isZero();
    }

    /** Proposes until the first rejection, in the process of {@link #aSmallHeapLowersTheLimit}. */
    public static void main(String[] arguments) {
        CommandAdmissionTest test = new CommandAdmissionTest();
        try {
            CompletableFuture<String> last;
            do {
                last = test.node.propose(new byte[1_000]);
            } while (!last.isDone());
            assertThat(Outcome.failureOf(last)).isInstanceOf(OverloadedException.class);
        } finally {
            test.close();
        }
    }
}
