package io.jangada.core.election;

import io.jangada.core.config.Timing;
import java.util.SplittableRandom;

/** Draws random timeouts, so that two nodes rarely start an election at the same time (§5.2). */
public final class ElectionTimer {
    private Timing timing;
    private final SplittableRandom random;

    public ElectionTimer(Timing timing, SplittableRandom random) {
        this.timing = timing;
        this.random = random;
    }

    /** Returns how long a follower waits for a leader, or a candidate for votes. */
    public long electionTimeoutNanos() {
        return random.nextLong(timing.electionTimeoutMinNanos(), timing.electionTimeoutMaxNanos());
    }

    /**
     * Returns how long a pre-candidate waits before it repeats its requests. They disturb no leader, so it is short.
     */
    public long preVoteRetryNanos() {
        long longest = timing.electionTimeoutMinNanos() / 2;
        return random.nextLong(longest / 2, longest);
    }

    public void setTiming(Timing value) {
        timing = value;
    }
}
