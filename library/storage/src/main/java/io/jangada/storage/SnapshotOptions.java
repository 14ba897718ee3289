package io.jangada.storage;

import io.jangada.storage.snapshot.SnapshotLayout;

/**
 * Options for the snapshots of a node.
 *
 * @param retained the number of newest snapshots to keep, at least 1; a snapshot that is being read is also kept
 * @param chunkBytes the amount of content for each checksum, from 64 bytes to 1 MiB; files with another size remain
 *     readable
 */
public record SnapshotOptions(int retained, int chunkBytes) {
    /** Keeps two snapshots, with chunks of 64 KiB. */
    public static final SnapshotOptions DEFAULT = new SnapshotOptions(2, 64 << 10);

    public SnapshotOptions {
        if (retained < 1) {
            throw new IllegalArgumentException("retained is " + retained + "; it must be at least 1");
        }
        if (chunkBytes < SnapshotLayout.MIN_CHUNK_BYTES || chunkBytes > SnapshotLayout.MAX_CHUNK_BYTES) {
            throw new IllegalArgumentException("chunkBytes is " + chunkBytes + "; it must be from "
                    + SnapshotLayout.MIN_CHUNK_BYTES + " to " + SnapshotLayout.MAX_CHUNK_BYTES);
        }
    }

    public SnapshotOptions withRetained(int number) {
        return new SnapshotOptions(number, chunkBytes);
    }

    public SnapshotOptions withChunkBytes(int bytes) {
        return new SnapshotOptions(retained, bytes);
    }
}
