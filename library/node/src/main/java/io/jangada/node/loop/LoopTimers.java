package io.jangada.node.loop;

import io.jangada.core.RaftStatus;
import io.jangada.core.config.Timing;
import io.jangada.core.protocol.Raft;
import io.jangada.node.apply.CallWatchdog;
import java.util.OptionalLong;

/**
 * Decides when the core ticks and the watchdog runs. A part of the {@link NodeLoop}; only its thread uses this, except
 * for the methods that are marked as thread-safe.
 */
public class LoopTimers {
    protected final Raft raft;
    private final CallWatchdog watchdog;
    /** The time of the latest checks. On a host, the first turn after an idle period counts too. */
    protected long checkedAtNanos;

    public LoopTimers(Raft raft, CallWatchdog watchdog) {
        this.raft = raft;
        this.watchdog = watchdog;
    }

    /** Runs the watchdog if it is due. Returns the time of its next check. */
    public final long checkCalls(long nowNanos) {
        return watchdog.check(nowNanos);
    }

    /** Returns whether user code runs that the watchdog must observe. Thread-safe. */
    public final boolean hasCalls() {
        return watchdog.hasCalls();
    }

    /** Returns whether a busy node has run without checks for too long. */
    public boolean needsChecks(Timing timing, long nowNanos) {
        return nowNanos - checkedAtNanos >= timing.heartbeatIntervalNanos();
    }

    public void turnStarts() {}

    public void turnEnded() {}

    public boolean isTickDue(RaftStatus status, long nowNanos) {
        return raft.nextDeadline() - nowNanos <= 0;
    }

    /**
     * Returns the time of the next checks. Called at the end of each turn.
     *
     * @param ticks whether the life cycle permits ticks
     * @param checked whether this turn has run the checks
     */
    public long deadlineNanos(RaftStatus status, boolean ticks, boolean checked, long nowNanos) {
        checkedAtNanos = checked ? nowNanos : checkedAtNanos;
        return ticks ? raft.nextDeadline() : Long.MAX_VALUE;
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
