package io.jangada.server.cluster;

import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.core.RaftStatus;
import io.jangada.core.config.Timing;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongConsumer;

/**
 * Decides whether the store of this member may answer clients. A store that replays a log passes through old states,
 * which lack keys and permissions. Thread-safe.
 */
public final class Rebuild {
    /** The needed index of a member that must first get the state from a leader. */
    public static final long FROM_LEADER = Long.MAX_VALUE;

    /** The states of a store since the start of its node. */
    public enum State {
        /** Lacks data, or can get newer data from a leader. Answers no client. */
        REBUILDING,
        /** Has the data of its last run, but no leader. Answers serializable reads. */
        ISOLATED,
        /** Has been up to date since the start. This state is final. */
        CURRENT
    }

    private final RaftNode<?> node;
    private final ClusterRequests<?> requests;
    private final long neededIndex;
    private final LongConsumer saveIndex;
    private final long isolatedAtNanos;
    private volatile boolean current;

    /**
     * Creates the state of a node that has just started.
     *
     * @param neededIndex the entry at which this member was first up to date, or {@link #FROM_LEADER}
     * @param saveIndex stores the needed index for later starts
     */
    public Rebuild(
            RaftNode<?> node, ClusterRequests<?> requests, Timing timing, long neededIndex, LongConsumer saveIndex) {
        this.node = node;
        this.requests = requests;
        this.neededIndex = neededIndex;
        this.saveIndex = saveIndex;
        this.isolatedAtNanos = requests.deadlineAfter(Duration.ofNanos(2 * timing.electionTimeoutMaxNanos()));
    }

    /** Returns a future that completes when the store is {@link State#CURRENT}. Call this once. */
    public CompletableFuture<Void> begin(ScheduledExecutorService timer) {
        return requests.urgentBarrier(requests.deadlineAfter(Duration.ofDays(365)), timer)
                .thenAccept(this::caughtUp);
    }

    /** Records that the store is up to date at this entry. */
    public void caughtUp(long index) {
        if (neededIndex == FROM_LEADER) {
            saveIndex.accept(index);
        }
        current = true;
        requests.watch().changed();
    }

    public State state() {
        if (current) {
            return State.CURRENT;
        }
        NodeStatus status = node.status();
        RaftStatus raft = status.raft();
        boolean hasData =
                status.appliedIndex() >= Math.max(neededIndex, Math.max(raft.commitIndex(), raft.firstIndex() - 1));
        boolean isolated = raft.leader().isNone() && requests.clock().nanoTime() - isolatedAtNanos >= 0;
        return hasData && isolated ? State.ISOLATED : State.REBUILDING;
    }

    public boolean mayAnswer() {
        return state() != State.REBUILDING;
    }
}
