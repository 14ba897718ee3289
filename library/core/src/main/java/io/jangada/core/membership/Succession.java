package io.jangada.core.membership;

import java.util.ArrayList;
import java.util.List;

/**
 * The identity of a group after a recovery. It is a fixed distance above the previous one, so it names its predecessor
 * in a format that all releases read. Two random identities are this close with a probability of 1 in a billion.
 */
public final class Succession {
    /**
     * The least number of terms that a group skips after a recovery or a start from a backup. The lost members can have
     * held further elections, and their leaders have used the terms as fencing tokens.
     */
    public static final long SKIPPED_TERMS = 1_000_000;

    private static final long STEP = 1L << 28;
    private static final int GENERATIONS = 32;

    private Succession() {}

    /**
     * Returns the identity after a recovery.
     *
     * @param variant distinguishes recoveries of one group. With 0, {@link #predecessorsOf} has the old identity
     */
    public static long after(long identity, long variant) {
        return identity + STEP + Math.floorMod(variant, STEP / GENERATIONS / 2);
    }

    /** Returns whether recoveries lead from the earlier identity to the later one. */
    static boolean follows(long later, long earlier) {
        return later != 0 && later - earlier > STEP / 2 && later - earlier <= STEP * GENERATIONS;
    }

    public static List<Long> predecessorsOf(long identity) {
        List<Long> all = new ArrayList<>();
        for (int generations = 1; generations <= GENERATIONS; generations++) {
            all.add(identity - generations * STEP);
        }
        return all;
    }
}
