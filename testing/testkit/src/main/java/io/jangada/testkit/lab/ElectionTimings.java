package io.jangada.testkit.lab;

import io.jangada.core.config.Timing;
import io.jangada.core.model.LogState;
import java.time.Duration;

/**
 * Selects the election timing of a server, by the size of its group and the terms in its log.
 *
 * <p>If each leader fails soon after its election, elections only cost calls. So a server whose log ends with entries
 * of several short terms uses long timeouts. The labs allow 5 s for a new leader.
 */
final class ElectionTimings {
    private static final Timing DEFAULT = Timing.ofMillis(100, 300, 450);

    /**
     * For groups of three in the Raft labs, which measure time. The node makes twice as many heartbeats as are sent:
     * see {@link HeartbeatLimiter}. The timeout exceeds the interval between two sent heartbeats and the delay of the
     * second one on an unreliable network.
     */
    private static final Timing QUICK = Timing.ofMillis(50, 130, 220);

    /** For larger groups: a majority of five must answer, and an unreliable network loses some of the messages. */
    private static final Timing QUICK_OF_MANY = Timing.ofMillis(50, 300, 450);

    private static final Timing PATIENT = Timing.ofMillis(100, 2_000, 3_000);

    /** The number of entries at the end of the log that are examined. */
    private static final int RECENT = 8;

    /** If the recent entries have at least this number of terms, leaders are short-lived. */
    private static final int LEADERS = 3;

    private ElectionTimings() {}

    /**
     * Returns the timing of a server that starts.
     *
     * @param servers the number of servers in the group
     * @param pace the minimum interval between appends; zero selects the default timing
     * @param log the server's log
     */
    static Timing of(int servers, Duration pace, LogState log) {
        if (pace.isZero()) {
            return DEFAULT;
        }
        if (leadersSince(log, log.lastIndex() - RECENT + 1) >= LEADERS) {
            return PATIENT;
        }
        return servers > 3 ? QUICK_OF_MANY : QUICK;
    }

    /** Returns the number of terms since this index; 0 if the log begins after it. */
    private static int leadersSince(LogState log, long index) {
        if (index < log.firstIndex()) {
            return 0;
        }
        int begun = (int)
                log.terms().stream().filter(start -> start.index() > index).count();
        return begun + 1;
    }
}
