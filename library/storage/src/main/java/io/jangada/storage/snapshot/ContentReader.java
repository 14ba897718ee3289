package io.jangada.storage.snapshot;

import io.jangada.storage.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Reads the content of a snapshot as it is sent to another node: one stream, or a manifest and then the state files.
 * Not thread-safe.
 */
public final class ContentReader {
    private final Disk disk;
    private final StoredSnapshot snapshot;

    public ContentReader(Disk disk, StoredSnapshot snapshot) {
        this.disk = disk;
        this.snapshot = snapshot;
    }

    /** Returns this part of the content, which must exist completely. */
    public byte[] read(long offset, int length) throws IOException {
        ByteBuffer piece = ByteBuffer.allocate(length);
        long ownBytes = snapshot.contentBytes();
        if (offset < ownBytes) {
            try (SnapshotReader reader = new SnapshotReader(disk, snapshot)) {
                piece.put(reader.read(offset, (int) Math.min(length, ownBytes - offset)));
            }
        }
        Manifest manifest = snapshot.manifest();
        while (manifest != null && piece.hasRemaining()) {
            long at = offset + piece.position();
            int number = manifest.partAt(at);
            try (PartReader reader = new PartReader(disk, manifest.parts().get(number))) {
                reader.read(at - manifest.startOf(number), piece);
            }
        }
        return piece.array();
    }
}
