package io.jangada.core.config;

/**
 * Optional parts of the protocol.
 *
 * @param forwardProposals whether a follower forwards proposals and membership changes to the leader; otherwise it
 *     rejects them
 * @param leaseReads whether a leader may answer reads without a round of messages while no other node can lead. Must be
 *     the same on every node
 * @param clockDriftPercent the largest difference between the speeds of two nodes' clocks, in percent, from 0 to 50.
 *     The default is 10. A lease is shorter than the shortest election timeout by this share
 * @param promotionRounds the number of rounds in which a new voter must catch up (thesis §4.2.1)
 * @param incarnation the random number of this node's data folder, which reveals that a node has lost its data; 0 turns
 *     the check off
 * @param earlyStart whether a starting node may stand for election before a full election timeout has passed. Do not
 *     use it if connections are made only after the start: commands that are forwarded to such an early leader may get
 *     lost, so that their outcome is unknown
 */
public record Options(
        boolean forwardProposals,
        boolean leaseReads,
        int clockDriftPercent,
        int promotionRounds,
        long incarnation,
        boolean earlyStart) {
    public static final Options DEFAULT = new Options(true, false, 10, 10, 0, false);

    public Options {
        if (clockDriftPercent < 0 || clockDriftPercent > 50) {
            throw new IllegalArgumentException(
                    "clockDriftPercent is " + clockDriftPercent + "; it must be from 0 to 50");
        }
        if (promotionRounds < 1) {
            throw new IllegalArgumentException("promotionRounds is " + promotionRounds + "; it must be at least 1");
        }
    }

    public Options withForwarding(boolean forward) {
        return new Options(forward, leaseReads, clockDriftPercent, promotionRounds, incarnation, earlyStart);
    }

    public Options withLeaseReads(boolean allowed) {
        return new Options(forwardProposals, allowed, clockDriftPercent, promotionRounds, incarnation, earlyStart);
    }

    /** Returns a copy with another {@link #clockDriftPercent}, from 0 to 50. */
    public Options withClockDriftPercent(int percent) {
        return new Options(forwardProposals, leaseReads, percent, promotionRounds, incarnation, earlyStart);
    }

    public Options withIncarnation(long number) {
        return new Options(forwardProposals, leaseReads, clockDriftPercent, promotionRounds, number, earlyStart);
    }

    public Options withEarlyStart(boolean early) {
        return new Options(forwardProposals, leaseReads, clockDriftPercent, promotionRounds, incarnation, early);
    }
}
