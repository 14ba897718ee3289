package io.jangada.node.loop;

import io.jangada.core.Raft;
import io.jangada.core.RaftStatus;
import io.jangada.core.config.Timing;
import io.jangada.node.apply.CallWatchdog;
import io.jangada.node.disk.Journal;
import io.jangada.node.observe.RecentDelays;
import io.jangada.node.observe.Slowness;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the core ticks and the watchdog runs. A part of the {@link NodeLoop}; only its thread uses this, except
 * for the methods that are marked as thread-safe.
 */
public class LoopTimers {
    public final Raft raft;
    public final Slowness slowness;
    private final RecentDelays lateness;
    private long probeNanos = Long.MIN_VALUE;
    private volatile @Nullable CallWatchdog watchdog;

    /** True if the node has caught up and has passed its comparison. A host logs this for all groups together. */
    public volatile boolean ready;

    public LoopTimers(Raft raft, RecentDelays lateness, Journal journal) {
        this.raft = raft;
        this.lateness = lateness;
        this.slowness = new Slowness(lateness, journal.syncs());
    }

    /** Measures how late the checks run that should follow each other at this interval. Returns their next time. */
    public long measureLateness(long intervalNanos, long nowNanos) {
        // The margins let a leader measure in the turns of its heartbeats.
        if (nowNanos + intervalNanos / 2 >= probeNanos) {
            lateness.add(probeNanos == Long.MIN_VALUE ? 0 : Math.max(0, nowNanos - probeNanos), nowNanos);
            probeNanos = nowNanos + intervalNanos + intervalNanos / 8;
        }
        return probeNanos;
    }

    /** Sets the watchdog. Thread-safe. */
    final void watchCalls(CallWatchdog calls) {
        watchdog = calls;
    }

    /** Runs the watchdog if it is due. Returns the time of its next check. */
    public final long checkCalls(long nowNanos) {
        CallWatchdog calls = watchdog;
        return calls == null ? Long.MAX_VALUE : calls.check(nowNanos);
    }

    /** Returns whether user code runs that the watchdog must observe. Thread-safe. */
    public final boolean hasCalls() {
        CallWatchdog calls = watchdog;
        return calls != null && calls.hasCalls();
    }

    /** Returns the longest time for which the turns of a busy node run without checks. */
    public long checkIntervalNanos(Timing timing) {
        return timing.heartbeatIntervalNanos();
    }

    /** Returns whether the heartbeats of a host show that a member has recovered the group. */
    public boolean seesSuccessor() {
        return false;
    }

    public void turnStarts() {}

    public void turnEnded() {}

    /** Returns whether the latest checks have planned no tick. Thread-safe. */
    public boolean isIdle() {
        return false;
    }

    public boolean isTickDue(RaftStatus status, long nowNanos) {
        return raft.nextDeadline() - nowNanos <= 0;
    }

    /** Returns the time of the next turn that the core needs. */
    public long deadlineNanos(RaftStatus status) {
        return raft.nextDeadline();
    }

    /** Runs the watchdog before the loop waits. Returns the time of the next turn that the watchdog needs. */
    public long beforeWaiting(long nowNanos) {
        return checkCalls(nowNanos);
    }

    /** Called when the node has failed or is closed. Thread-safe. */
    public void stopped() {}

    /** Returns the time of a contact with the leader that the loop may not have seen. Thread-safe. */
    public OptionalLong leaderHeardAtNanos() {
        return OptionalLong.empty();
    }
}
