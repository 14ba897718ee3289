package io.jangada.bench.group;

import io.jangada.Jangada;
import io.jangada.api.RaftNode;
import io.jangada.bench.measure.Load;
import io.jangada.cli.load.ClosedLoop;
import io.jangada.core.RaftStatus;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.model.NodeId;
import io.jangada.node.SnapshotPolicy;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.device.RealDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Executes the requests of a {@link BenchScenario} in the process of a node. */
final class NodeControl {
    /** The system property for a node that takes snapshots only on request, so that its log grows. */
    static final String LONG_LOG = "jangada.bench.longLog";

    /** The system property for a node whose log is on a {@link ScaledDisk}. */
    static final String SLOW_DISK = "jangada.bench.slowDisk";

    /** The system property for a {@link ScaledDisk} whose syncs take at least 5 ms. */
    static final String SLOW_SYNC = "jangada.bench.slowSync";

    /** The system property for a node that uses plain text instead of a secret. */
    static final String INSECURE = "jangada.bench.insecure";

    /** The length of a long log after a snapshot. */
    static final int TRAILING_ENTRIES = 1_000;

    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final Executor AFTER_A_PAUSE =
            CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS, Runnable::run);

    private final AtomicInteger slowdown = new AtomicInteger(1);
    private final AtomicInteger retries = new AtomicInteger();
    private final CountingMachine machine;
    private final RaftNode<Boolean> node;
    private @Nullable ClosedLoop background;

    /** Applies the system properties and starts the node. */
    NodeControl(Jangada<Boolean> builder, CountingMachine machine, Path folder) throws IOException {
        if (Boolean.getBoolean(LONG_LOG)) {
            SnapshotLimits limits = SnapshotLimits.DEFAULT;
            builder.snapshots(SnapshotPolicy.ON_REQUEST)
                    .snapshotLimits(
                            new SnapshotLimits(TRAILING_ENTRIES, limits.maxChunkBytes(), limits.bytesPerSecond()));
        }
        if (Boolean.getBoolean(SLOW_DISK)) {
            builder.logStore(owner -> SegmentedLog.open(
                    new ScaledDisk(
                            RealDisk.open(Path.of(folder + "-log")),
                            slowdown,
                            Boolean.getBoolean(SLOW_SYNC) ? 5_000_000 : 0),
                    new LogIdentity(owner.cluster(), owner.node()),
                    LogOptions.DEFAULT));
        }
        if (Boolean.getBoolean(INSECURE)) {
            builder.insecure();
        }
        this.machine = machine;
        this.node = builder.start();
    }

    RaftNode<Boolean> node() {
        return node;
    }

    String answer(String request, String argument) throws InterruptedException {
        RaftStatus status = node.status().raft();
        Object answer = switch (request) {
            case "id" -> status.self().value();
            case "transfer" ->
                node.transferLeadership(NodeId.of(Long.parseLong(argument)), LIMIT)
                        .join();
            case "term" -> status.term();
            case "entries" -> status.lastIndex() - status.firstIndex() + 1;
            case "flood" -> Flood.run(node::propose, Load.of(argument));
            case "reads" -> Load.of(argument).run(_ -> node.readBarrier());
            case "begin" -> begin(Load.of(argument));
            case "end" -> Load.Result.of(Objects.requireNonNull(background).stop());
            case "retries" -> retries.get();
            case "slow" -> slowdown.getAndSet(Integer.parseInt(argument));
            case "snapshot" -> snapshot(Integer.parseInt(argument));
            default -> throw new IllegalStateException("unknown request " + request);
        };
        return answer.toString();
    }

    private String begin(Load load) {
        retries.set(0);
        background = load.start(command -> propose(command, System.nanoTime()));
        return "started";
    }

    /** Repeats a failed command, so that its latency includes the whole interruption. */
    private CompletableFuture<Boolean> propose(byte[] command, long beginNanos) {
        return node.propose(command)
                .exceptionallyComposeAsync(
                        problem -> {
                            retries.incrementAndGet();
                            return System.nanoTime() - beginNanos < LIMIT.toNanos()
                                    ? propose(command, beginNanos)
                                    : CompletableFuture.failedFuture(problem);
                        },
                        AFTER_A_PAUSE);
    }

    private long snapshot(int mebibytes) {
        machine.padSnapshots(mebibytes);
        try {
            return node.takeSnapshot().join().index();
        } finally {
            machine.padSnapshots(0);
        }
    }
}
