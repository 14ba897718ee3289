package io.jangada.backup.write;

import java.io.IOException;

/** The facts about its cluster that the writer of an archive needs. Thread-safe. */
public interface ArchivingMember {
    /**
     * The current facts.
     *
     * @param identity the random number that only the members of this cluster know; 0 while it has none
     * @param incarnation the random number of this member's data folder; 0 until it is in the membership
     */
    record Facts(long cluster, long identity, long incarnation, boolean leads, boolean hasLeader, boolean isAlone) {}

    Facts facts();

    /** Waits until the store has all committed changes. */
    void awaitCurrent() throws IOException;
}
