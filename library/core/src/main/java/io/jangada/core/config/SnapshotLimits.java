package io.jangada.core.config;

/**
 * Limits for the compaction of the log and the transfer of snapshots.
 *
 * @param trailingEntries the number of entries that stay in the log although a snapshot covers them, so that followers
 *     that lag a little need no snapshot; fewer if they have more than about 256 MiB
 * @param maxChunkBytes the size of the pieces in which a snapshot is sent
 * @param bytesPerSecond the speed at which a snapshot is sent to each follower
 */
public record SnapshotLimits(long trailingEntries, int maxChunkBytes, long bytesPerSecond) {
    /** 10,000 trailing entries, pieces of 1 MiB, 100 MiB/s. */
    public static final SnapshotLimits DEFAULT = new SnapshotLimits(10_000, 1 << 20, 100L << 20);

    public SnapshotLimits {
        atLeast("trailingEntries", trailingEntries, 0);
        atLeast("maxChunkBytes", maxChunkBytes, 64);
        atLeast("bytesPerSecond", bytesPerSecond, 64);
    }

    public SnapshotLimits withTrailingEntries(long value) {
        return new SnapshotLimits(value, maxChunkBytes, bytesPerSecond);
    }

    public SnapshotLimits withMaxChunkBytes(int value) {
        return new SnapshotLimits(trailingEntries, value, bytesPerSecond);
    }

    public SnapshotLimits withBytesPerSecond(long value) {
        return new SnapshotLimits(trailingEntries, maxChunkBytes, value);
    }

    private static void atLeast(String name, long value, long least) {
        if (value < least) {
            throw new IllegalArgumentException(name + " is " + value + "; it must be at least " + least);
        }
    }
}
