package io.jangada.node.compare;

import io.jangada.api.ReadLevel;
import io.jangada.api.StateComparison;
import io.jangada.api.error.RaftException;
import io.jangada.api.error.ReadTimeoutException;
import io.jangada.api.spi.Clock;
import io.jangada.api.spi.SnapshotStore;
import io.jangada.core.event.Effects;
import io.jangada.core.message.Message;
import io.jangada.core.message.StateNotice;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.core.notice.Notice;
import io.jangada.node.NodeConfig;
import io.jangada.node.duty.Duty;
import io.jangada.node.duty.Turn;
import io.jangada.node.folder.FolderMarks;
import io.jangada.node.observe.Observers;
import io.jangada.node.observe.PublishedStatus;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The duty that compares the states of the members. It also passes the calls for digests and versions to the loop. */
public final class ReplicaChecks implements Duty {
    private static final int MAX_WAITING = 1_024;

    /** The parts of a node that the checks use. */
    public record Parts(
            Inbox<?> inbox,
            SnapshotStore snapshots,
            Observers observers,
            CallbackExecutor callbacks,
            ComparisonBudget budget,
            FolderMarks marks,
            Clock clock,
            PublishedStatus status,
            Consumer<Effects.ReadChunk> reader) {}

    private final Supplier<NodeConfig> config;
    private final LocalDigests local;
    private final Parts parts;
    private final ComparisonRounds comparisons;
    private final Supplier<VersionSurvey> versions;
    private final SnapshotGate gate = new SnapshotGate();

    private final Queue<RequestFuture<?>> calls = new ConcurrentLinkedQueue<>();

    public ReplicaChecks(
            Supplier<NodeConfig> config,
            LocalDigests local,
            Parts parts,
            Supplier<VersionSurvey> versions,
            long firstId) {
        this.config = config;
        this.local = local;
        this.parts = parts;
        this.comparisons = new ComparisonRounds(config.get().raft().self(), local, parts, firstId);
        this.versions = versions;
    }

    /** See {@code RaftNode.compareStates}. Thread-safe. */
    public CompletableFuture<StateComparison> compare(long deadlineNanos, Consumer<Request.Read<?>> reader) {
        return afterRead(deadlineNanos, reader, (future, turn) -> {
            long index = turn.status().commitIndex();
            if (local.isSupported()) {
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
                    + " commands, or allow more time"));
        }
    }

    /** See {@code RaftNode.stateMachineVersions}. Thread-safe. */
    public CompletableFuture<Map<NodeId, Integer>> versions(Consumer<Request.Read<?>> reader) {
        return afterRead(
                Long.MAX_VALUE, reader, (future, turn) -> versions.get().request(future, turn));
    }

    /** See {@code LocalNode.allMembersUpgraded}. Thread-safe. */
    public CompletableFuture<Boolean> upgraded(Supplier<ReleaseSurvey> survey, Consumer<Request.Read<?>> reader) {
        return afterRead(Long.MAX_VALUE, reader, (future, turn) -> survey.get().request(future, turn));
    }

    /**
     * Runs work on the loop after a linearizable read, when this node has all earlier commands and members. The future
     * fails if the node stops. Thread-safe.
     */
    public <T> CompletableFuture<T> afterRead(
            long deadlineNanos, Consumer<Request.Read<?>> reader, BiConsumer<RequestFuture<T>, Turn> work) {
        RequestFuture<T> future = new RequestFuture<>(parts.callbacks, null);
        if (calls.size() >= MAX_WAITING) {
            future.fail(RequestErrors.overloaded());
            return future;
        }
        calls.add(future);
        future.whenComplete((result, failure) -> calls.remove(future));
        long limitNanos =
                parts.clock.nanoTime() + RequestArguments.nanos(config.get().requestTimeout());
        Request.Read<Boolean> read = new Request.Read<>(
                ReadLevel.LINEARIZABLE,
                () -> true,
                Math.min(deadlineNanos, limitNanos),
                new RequestFuture<>(parts.callbacks, null));
        reader.accept(read);
        read.future.whenComplete((done, failure) -> {
            if (failure == null) {
                parts.inbox.run(turn -> work.accept(future, turn));
            } else {
                future.fail(failure);
            }
        });
        return future;
    }

    @Override
    public void receive(Message message, Turn turn) {
        comparisons.receive((StateNotice) message, turn);
    }

    @Override
    public void receive(NodeId from, Notice notice, Turn turn) {
        comparisons.receive(from, (Notice.TableDigest) notice, turn);
    }

    /** Reads a piece of a snapshot when the gate permits it, or records that the state may become a copy. */
    @Override
    public void handle(Object subject, Turn turn) {
        if (subject instanceof SnapshotMeta received) {
            if (!local.isProbed() || local.isSupported()) {
                verdict().receivesSnapshot(received.index());
            }
        } else if (local.isSupported() || comparisons.isSuspect(turn)) {
            gate.hold((Effects.ReadChunk) subject);
            parts.inbox.wake();
        } else {
            parts.reader.accept((Effects.ReadChunk) subject);
        }
    }

    public OwnVerdict verdict() {
        return comparisons.verdict();
    }

    @Override
    public long run(Turn turn) {
        int before = verdict().summary();
        comparisons.judge(turn);
        if (!gate.isEmpty()) {
            gate.run(turn, comparisons, parts.reader);
        }
        long dueNanos = comparisons.start(turn);
        if (verdict().summary() != before) {
            turn.changed();
        }
        return verdict().isAwaited() || !gate.isEmpty() ? Math.min(dueNanos, WITH_TICKS) : dueNanos;
    }

    @Override
    public void stopped(Supplier<RaftException> why) {
        List.copyOf(calls).forEach(future -> future.fail(why.get()));
    }
}
