package io.jangada.server.cluster;

import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.core.RaftStatus;
import io.jangada.core.config.Timing;
import io.jangada.core.membership.Epochs;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * Decides whether the store of this member may answer clients. A store that replays a log passes through old states,
 * which lack keys and permissions. Thread-safe.
 */
public final class Rebuild {
    /** The needed index of a member that must first get the state from a leader. */
    public static final long FROM_LEADER = Long.MAX_VALUE;

    private static final long CHECK_MILLIS = 100;

    /** The states of a store since the start of its node. */
    public enum State {
        /** Lacks data, has a leader with newer data, or has lost it during the catch-up. Answers no client. */
        REBUILDING,
        /** Has the data of its last run, but no leader. Answers serializable reads of direct clients. */
        ISOLATED,
        /** Has been up to date since the start. */
        CURRENT,
        /** Has been up to date, but its disk has no space for the later entries. Answers no client. */
        OUT_OF_SPACE
    }

    private final RaftNode<?> node;
    private final ClusterRequests<?> requests;

    private final FullDiskLag lag;
    private final LongConsumer saveIndex;
    private final long isolatedAtNanos;
    private final CompletableFuture<State> current = new CompletableFuture<>();

    /** The last entry of the last run. Later ones come from a leader. */
    private final long ownIndex;

    private volatile long neededIndex;
    private volatile boolean awaitsComparison;

    /**
     * Creates the state of a node that has just started.
     *
     * @param neededIndex the entry at which a catch-up of this member has ended, or {@link #FROM_LEADER}
     * @param saveIndex stores the needed index for later starts
     */
    public Rebuild(
            RaftNode<?> node, ClusterRequests<?> requests, Timing timing, long neededIndex, LongConsumer saveIndex) {
        this.node = node;
        this.requests = requests;
        this.neededIndex = neededIndex;
        this.saveIndex = saveIndex;
        this.lag = new FullDiskLag(node, requests, Duration.ofNanos(timing.electionTimeoutMaxNanos()));
        this.ownIndex = node.status().raft().lastIndex();
        this.isolatedAtNanos = requests.deadlineAfter(Duration.ofNanos(2 * timing.electionTimeoutMaxNanos()));
    }

    /** Returns a future that completes when the store is {@link State#CURRENT}. Call this once. */
    public CompletableFuture<Void> begin(ScheduledExecutorService timer) {
        awaitsComparison = true;
        Future<?> checks =
                timer.scheduleWithFixedDelay(this::recordReplay, CHECK_MILLIS, CHECK_MILLIS, TimeUnit.MILLISECONDS);
        return barrierInEpoch(timer)
                .thenAcceptAsync(
                        index -> {
                            checks.cancel(false);
                            caughtUp(index);
                        },
                        timer);
    }

    /** After a restore or recovery, clients must not see the revision before its raise. */
    private CompletableFuture<Long> barrierInEpoch(ScheduledExecutorService timer) {
        boolean awaited = awaitsEpoch();
        return requests.urgentBarrier(requests.deadlineAfter(Duration.ofDays(365)), timer)
                .thenCompose(index -> {
                    if (!awaited && !awaitsEpoch()) {
                        return CompletableFuture.completedFuture(index);
                    }
                    CompletableFuture<Long> pause = new CompletableFuture<>();
                    timer.schedule(() -> pause.complete(index), CHECK_MILLIS, TimeUnit.MILLISECONDS);
                    return pause.thenCompose(_ -> barrierInEpoch(timer));
                });
    }

    /** Returns whether the cluster was restored or recovered, and has a leader but no raised revision yet. */
    public boolean awaitsEpoch() {
        return Epochs.WAIT.equals(node.status().waitingFor());
    }

    /** A restart must not turn half of a catch-up into the data of the last run. */
    private void recordReplay() {
        if (neededIndex != FROM_LEADER && node.status().raft().commitIndex() > ownIndex) {
            neededIndex = FROM_LEADER;
            saveIndex.accept(FROM_LEADER);
        }
    }

    /** Records that the store is up to date at this entry. */
    public void caughtUp(long index) {
        if (neededIndex == FROM_LEADER) {
            saveIndex.accept(index);
        }
        current.complete(State.CURRENT);
        requests.watch().changed();
    }

    public State state() {
        if (current.isDone()) {
            return lag.isBehind() ? State.OUT_OF_SPACE : State.CURRENT;
        }
        NodeStatus status = node.status();
        RaftStatus raft = status.raft();
        boolean hasData =
                status.appliedIndex() >= Math.max(neededIndex, Math.max(raft.commitIndex(), raft.firstIndex() - 1));
        boolean isolated = raft.leader().isNone()
                && raft.commitIndex() <= ownIndex
                && requests.clock().nanoTime() - isolatedAtNanos >= 0;
        return hasData && isolated ? State.ISOLATED : State.REBUILDING;
    }

    /**
     * Tests whether this member lags because of a full disk, and returns the state. Call this regularly on the timer.
     */
    public State check(ScheduledExecutorService timer) {
        lag.check(timer);
        return state();
    }

    public boolean mayAnswer() {
        State state = state();
        return state != State.REBUILDING && state != State.OUT_OF_SPACE;
    }

    /** Returns whether this member lacks entries because of its disk, so that clients need not wait for it. */
    public boolean lacksSpace() {
        return lag.isBehind();
    }

    public void compared() {
        awaitsComparison = false;
    }

    /** Returns whether a rollout must still wait, because the keys have not been compared since the start. */
    public boolean awaitsComparison() {
        return awaitsComparison;
    }
}
