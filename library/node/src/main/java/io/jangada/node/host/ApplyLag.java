package io.jangada.node.host;

import java.util.function.LongSupplier;

/**
 * Detects a state machine that restores a snapshot or lags behind its log. As a leader, its node would stall requests.
 */
final class ApplyLag {
    /** For this many checks after a start, the whole stored log is due, because the commit index may be outdated. */
    private static final int START_CHECKS = 5;

    /** After this many checks without progress, the state machine counts as blocked instead of lagging. */
    private static final int BLOCKED_CHECKS = 300;

    private final LongSupplier appliedIndex;
    private final long storedIndex;

    private volatile boolean lags;
    private long checks;
    private long progressCheck;
    private long checkedIndex;
    /** The index that the state machine must have applied at the next check. */
    private long dueIndex;

    /** @param storedIndex the last index of the log at the start of the node */
    ApplyLag(LongSupplier appliedIndex, long storedIndex) {
        this.appliedIndex = appliedIndex;
        this.storedIndex = storedIndex;
        this.dueIndex = storedIndex;
        this.lags = appliedIndex.getAsLong() < storedIndex;
    }

    /** Returns the result of the latest check. Thread-safe. */
    boolean lags() {
        return lags;
    }

    /** Called once each second. Only for the thread of {@link HostedGroups}. */
    void check(long commitIndex) {
        long applied = appliedIndex.getAsLong();
        checks++;
        if (applied >= dueIndex || applied != checkedIndex) {
            progressCheck = checks;
        }
        lags = applied < dueIndex && checks - progressCheck < BLOCKED_CHECKS;
        checkedIndex = applied;
        dueIndex = Math.max(commitIndex, checks < START_CHECKS ? storedIndex : 0);
    }
}
