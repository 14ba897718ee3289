package io.jangada.kv;

/**
 * Decides which program versions can read the snapshots of a store. Results, hashes and backups do not depend on it.
 */
public final class StoreFormat {
    private volatile boolean files;

    StoreFormat() {}

    /**
     * Lets the snapshots of a store on disk consist of links to its files, so that they copy no data. Until this call,
     * they are streams, which every program version can read. Thread-safe.
     *
     * <p>Program versions without this method reject such snapshots. Call it after each start, when all members have a
     * version with this method. The store keeps the choice from its next snapshot on.
     */
    public void useFiles() {
        files = true;
    }

    boolean usesFiles() {
        return files;
    }

    /**
     * Has no effect.
     *
     * @deprecated the store has no periods; see {@link #useFiles}
     */
    @Deprecated
    public void usePeriods() {}
}
