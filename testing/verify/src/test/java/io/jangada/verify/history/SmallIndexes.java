package io.jangada.verify.history;

import io.jangada.kv.mvcc.IndexMemory;
import io.jangada.testkit.sim.Fault;
import io.jangada.testkit.sim.SimRandom;

/** Draws whether the members have so little memory that the history exceeds their indexes. Their limits differ. */
final class SmallIndexes {
    /** The smallest limit of a member. The live data of all clients fits into it. */
    static final long LEAST_BYTES = 16 << 10;

    private static final long EMPTY_HEAP_BYTES = 16 << 20;

    private final SimRandom chance;
    private final boolean drawn;

    /** A quota and a full disk reject writes with the same error as a full index, so these runs have neither. */
    SmallIndexes(KvCluster cluster) {
        this.chance = cluster.chance().fork("small indexes");
        this.drawn = cluster.config().limits().quotaBytes() == 0
                && !cluster.plan().has(Fault.FULL_DISK)
                && chance.chance(0.6);
    }

    boolean areDrawn() {
        return drawn;
    }

    /** Returns the memory for the next process of a member. */
    IndexMemory memory() {
        return drawn ? withLimit(chance.between(LEAST_BYTES + 20, 2 * LEAST_BYTES)) : IndexMemory.ofThisProcess();
    }

    static IndexMemory withLimit(long bytes) {
        return new IndexMemory(EMPTY_HEAP_BYTES + bytes * 20 / 9);
    }
}
