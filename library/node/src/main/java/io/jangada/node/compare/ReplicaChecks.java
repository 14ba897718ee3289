package io.jangada.node.compare;

import io.jangada.api.ReadLevel;
import io.jangada.api.StateComparison;
import io.jangada.api.error.RaftException;
import io.jangada.api.error.ReadTimeoutException;
import io.jangada.api.spi.Clock;
import io.jangada.api.spi.SnapshotStore;
import io.jangada.core.Raft;
import io.jangada.core.message.StateNotice;
import io.jangada.core.model.NodeId;
import io.jangada.core.step.Effects;
import io.jangada.node.NodeConfig;
import io.jangada.node.observe.Observers;
import io.jangada.node.request.Inbox;
import io.jangada.node.request.Request;
import io.jangada.node.request.RequestArguments;
import io.jangada.node.request.RequestErrors;
import io.jangada.node.request.RequestFuture;
import io.jangada.node.thread.CallbackExecutor;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Passes calls and notices about digests and versions to the thread of the loop, and runs their work there. */
public final class ReplicaChecks {
    private static final int MAX_WAITING = 1_024;

    /** The parts of a node that the checks use. */
    public record Parts(
            Inbox<?> inbox,
            SnapshotStore snapshots,
            Observers observers,
            CallbackExecutor callbacks,
            ComparisonBudget budget,
            FolderMarks marks,
            Clock clock) {}

    private final SkipSurvey skips;
    public final ClockSurvey clocks;
    private final Raft raft;
    private final Supplier<NodeConfig> config;
    private final LocalDigests local;
    private final Parts parts;
    private final ComparisonRounds comparisons;
    private final VersionSurvey versions;
    private final SnapshotGate gate = new SnapshotGate();
    private final Queue<Consumer<Turn>> input = new LinkedBlockingQueue<>(2 * MAX_WAITING);
    private final Queue<RequestFuture<?>> calls = new LinkedBlockingQueue<>(MAX_WAITING);

    public ReplicaChecks(
            Raft raft, Supplier<NodeConfig> config, LocalDigests local, SkipSurvey skips, Parts parts, long seed) {
        this.raft = raft;
        this.config = config;
        this.local = local;
        this.parts = parts;
        // Ids must differ between nodes and runs, even if their seeds are close together.
        long firstId = new SplittableRandom(seed).nextLong() >>> 2;
        this.comparisons = new ComparisonRounds(raft.status().self(), local, parts, firstId);
        this.versions = new VersionSurvey(local.version, firstId);
        this.skips = skips;
        this.clocks = new ClockSurvey(parts.clock, parts.inbox, firstId);
    }

    /** See {@code RaftNode.compareStates}. Thread-safe. */
    public CompletableFuture<StateComparison> compare(long deadlineNanos, Consumer<Request.Read<?>> reader) {
        return afterRead(deadlineNanos, reader, (future, turn) -> {
            long index = raft.status().commitIndex();
            if (local.supported && !turn.isTooOld(raft.status().leader())) {
                comparisons.request(index, deadlineNanos, turn, (result, ended) -> finish(future, result));
            } else {
                future.succeed(Divergence.judge(index, turn.self(), turn.members(), Map.of(), Set.of()));
            }
        });
    }

    private static void finish(RequestFuture<StateComparison> future, @Nullable StateComparison result) {
        if (result != null) {
            future.succeed(result);
        } else {
            future.fail(new ReadTimeoutException("Cannot compare the states in time. Check that the leader accepts"
                    + " commands and runs release 0.5.0 or later, or allow more time"));
        }
    }

    /** See {@code RaftNode.stateMachineVersions}. Thread-safe. */
    public CompletableFuture<Map<NodeId, Integer>> versions(Consumer<Request.Read<?>> reader) {
        return afterRead(Long.MAX_VALUE, reader, versions::request);
    }

    /** After a linearizable read, this node has all earlier commands and members. The read fails on a stopped node. */
    private <T> CompletableFuture<T> afterRead(
            long deadlineNanos, Consumer<Request.Read<?>> reader, BiConsumer<RequestFuture<T>, Turn> work) {
        RequestFuture<T> future = new RequestFuture<>();
        future.attach(parts.callbacks, null);
        if (!calls.offer(future)) {
            future.fail(RequestErrors.overloaded());
            return future;
        }
        future.whenComplete((result, failure) -> calls.remove(future));
        long limitNanos =
                parts.clock.nanoTime() + RequestArguments.nanos(config.get().requestTimeout());
        Request.Read<Boolean> read =
                new Request.Read<>(ReadLevel.LINEARIZABLE, () -> true, Math.min(deadlineNanos, limitNanos));
        reader.accept(read);
        read.future.whenComplete((done, failure) -> {
            if (failure != null || !offer(turn -> work.accept(future, turn))) {
                future.fail(failure != null ? failure : RequestErrors.overloaded());
            }
        });
        return future;
    }

    /** Queues a notice. Without room for it, it is lost as on a network. Thread-safe. */
    public void receive(StateNotice notice) {
        switch (notice.kind()) {
            case UNKNOWN -> {}
            case VERSION, VERSION_QUERY -> offer(turn -> versions.receive(notice, turn));
            case SKIP, SKIP_QUERY -> offer(turn -> skips.receive(notice, turn));
            case CLOCK, CLOCK_QUERY -> offer(turn -> clocks.receive(notice, turn));
            default -> offer(turn -> comparisons.receive(notice, turn));
        }
    }

    private boolean offer(Consumer<Turn> work) {
        boolean accepted = input.offer(work);
        parts.inbox.wake();
        return accepted;
    }

    /** Returns whether a later {@link #run} reads this piece of a snapshot. Only for the thread of the loop. */
    public boolean holds(Effects.ReadChunk chunk) {
        if (!local.supported) {
            return false;
        }
        gate.hold(chunk);
        parts.inbox.wake();
        return true;
    }

    public FolderMarks marks() {
        return parts.marks;
    }

    public ComparisonBudget budget() {
        return parts.budget;
    }

    public OwnVerdict verdict() {
        return comparisons.verdict;
    }

    /** Records that the state may become a copy. Call it before a piece is stored. Only for the thread of the loop. */
    public void receivesSnapshot(long index) {
        if (!local.probed || local.supported) {
            comparisons.verdict.receivesSnapshot(index);
        }
    }

    /** Does the due work, and returns the time of the next call. Only for the thread of the loop. */
    public long run(LoopAccess loop, long nowNanos) {
        Turn turn = new Turn(raft, loop, config.get(), nowNanos);
        for (int left = input.size(); left > 0; left--) {
            input.remove().accept(turn);
        }
        comparisons.judge(turn);
        if (!gate.isEmpty()) {
            gate.run(turn, comparisons);
        }
        long dueNanos = Math.min(skips.run(turn), clocks.run(turn));
        return Math.min(dueNanos, Math.min(comparisons.start(turn), versions.run(turn)));
    }

    /** Fails the open calls, because the node has stopped. Thread-safe. */
    public void failAll(Supplier<RaftException> why) {
        List.copyOf(calls).forEach(future -> future.fail(why.get()));
    }
}
