package io.jangada.core.internal;

/**
 * The incarnations of replicas that have returned to a host. A <i>replica</i> is the node of one group on one host,
 * from its creation to the deletion of its data.
 *
 * <p>The first replica has the incarnation of its host. Each later one has a number that consists of a fixed mark (28
 * bits), the lowest 16 bits of the host's incarnation, and the <i>generation</i> (20 bits): the number of earlier
 * replicas. The mark is necessary because a membership does not contain the incarnations of hosts.
 */
public final class ReplicaIncarnation {
    /** Stands for the first replica on a host, whatever its incarnation is. */
    public static final long FIRST = 0;

    public static final int MAX_GENERATION = (1 << 20) - 1;

    private static final int HOST_SHIFT = 20;
    private static final long HOST_MASK = 0xffff;
    private static final int MARK_SHIFT = 36;
    private static final long MARK = 0x5245504;

    private ReplicaIncarnation() {}

    /**
     * Returns the incarnation of a replica.
     *
     * @param generation from 0 to {@link #MAX_GENERATION}
     */
    public static long of(long hostIncarnation, int generation) {
        if (generation < 0 || generation > MAX_GENERATION) {
            throw new IllegalArgumentException(
                    "generation is " + generation + "; it must be from 0 to " + MAX_GENERATION);
        }
        return generation == 0
                ? hostIncarnation
                : MARK << MARK_SHIFT | (hostIncarnation & HOST_MASK) << HOST_SHIFT | generation;
    }

    /** Returns the number of earlier replicas. It is 0 for the incarnation of a data folder, and for an unknown one. */
    public static int generationOf(long incarnation) {
        return incarnation >>> MARK_SHIFT == MARK ? (int) (incarnation & MAX_GENERATION) : 0;
    }

    /** Returns whether this is the incarnation of a replica that is not the first on its host. */
    public static boolean hasReturned(long incarnation) {
        return generationOf(incarnation) > 0;
    }

    /** Returns whether a replica belongs to the host, or the single node, with this incarnation. */
    public static boolean isOn(long incarnation, long hostIncarnation) {
        return incarnation == hostIncarnation || incarnation == of(hostIncarnation, generationOf(incarnation));
    }
}
