package io.jangada.testkit.sim.world;

import io.jangada.testkit.sim.Activity;

/** The phases in which the clients of a simulation with hosts send nothing, so that the group becomes idle. */
public final class QuietPhases {
    /** The length of a busy phase and of a quiet phase, in longest election timeouts. */
    private static final long TIMEOUTS = 4;

    private QuietPhases() {}

    /** Returns the time until the current quiet phase ends; 0 in a busy phase. */
    public static long remainingNanos(SimWorld world) {
        if (!world.plan().has(Activity.HOSTS)) {
            return 0;
        }
        long phaseNanos = TIMEOUTS * world.plan().timing().electionTimeoutMaxNanos();
        long remainingNanos = 2 * phaseNanos - world.scheduler().now() % (2 * phaseNanos);
        return remainingNanos > phaseNanos ? 0 : remainingNanos;
    }
}
