package io.jangada.testkit.disk;

/** An operation that changes a disk. It can fail or hang, and a crash can follow it. */
public enum DiskOperation {
    CREATE,
    WRITE,
    FORCE,
    TRUNCATE,
    RENAME,
    DELETE,
    SYNC_DIRECTORY;

    /**
     * Returns whether this operation fails on a full disk. Overwriting may need space too: some file systems never
     * write in place.
     */
    public boolean needsSpace() {
        return this == CREATE || this == WRITE || this == RENAME;
    }
}
