package io.jangada.core.membership;

/**
 * Measures how fast a learner replicates the log, in rounds (thesis §4.2.1). A round ends when the learner has all
 * entries that the leader had at the start of the round.
 *
 * <p>A learner has caught up when its latest round took at most an election timeout. As a voter, it then delays commits
 * by no more than that.
 */
public final class CatchUp {
    private long maxRoundNanos;
    private long target;
    private long roundStartNanos;
    private boolean started;
    private boolean lastRoundWasShort;
    private int slowRounds;

    public CatchUp(long maxRoundNanos) {
        this.maxRoundNanos = maxRoundNanos;
    }

    /**
     * Updates the measurement.
     *
     * @param isHeard whether the learner answers. The first round starts when it does, so that a learner which is not
     *     running yet has no slow rounds
     */
    public void observe(boolean isHeard, long matchIndex, long leaderLastIndex, long nowNanos) {
        if (!started) {
            started = isHeard;
            target = leaderLastIndex;
            roundStartNanos = nowNanos;
            return;
        }
        if (matchIndex >= target) {
            lastRoundWasShort = nowNanos - roundStartNanos <= maxRoundNanos;
            slowRounds += lastRoundWasShort ? 0 : 1;
            target = leaderLastIndex;
            roundStartNanos = nowNanos;
        }
    }

    /** Returns whether the learner has caught up and can become a voter. */
    public boolean isDone(long nowNanos) {
        return lastRoundWasShort && nowNanos - roundStartNanos <= maxRoundNanos;
    }

    /** Returns how many rounds took too long. */
    public int slowRounds() {
        return slowRounds;
    }

    public void setMaxRoundNanos(long value) {
        maxRoundNanos = value;
    }
}
