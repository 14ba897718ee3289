package io.jangada.storage.snapshot;

import io.jangada.storage.disk.Disk;
import io.jangada.storage.file.FileNames;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Receives the state files of a snapshot in the order of its manifest, and skips those that exist already. Not
 * thread-safe.
 */
final class IncomingParts implements Closeable {
    private final Disk disk;
    private final PartStore store;
    private final Manifest manifest;
    private final ByteBuffer chunk;
    /** The files in the folder. A listing for each file would need quadratic time. */
    private final Set<String> names = new HashSet<>();
    /** The position in the manifest of the file that is arriving, or the number of files at the end. */
    private int next;

    private @Nullable PartWriter arriving;
    private long skippedBytes;

    IncomingParts(Disk disk, PartStore store, Manifest manifest) throws IOException {
        this.disk = disk;
        this.store = store;
        this.manifest = manifest;
        this.chunk = disk.allocate(manifest.parts().get(0).chunkBytes());
        store.hold(manifest);
        try {
            names.addAll(disk.list());
            skipPresent();
        } catch (IOException | RuntimeException | Error e) {
            store.release(manifest);
            throw e;
        }
    }

    Manifest manifest() {
        return manifest;
    }

    /** Returns the total size of the files that existed already. */
    long skippedBytes() {
        return skippedBytes;
    }

    /** Returns the offset in the content of the first missing byte. */
    long position() {
        PartWriter present = arriving;
        return manifest.startOf(next) + (present == null ? 0 : present.size());
    }

    /**
     * Stores the missing bytes of a piece of the content.
     *
     * @param offset the offset in the content at which the piece starts
     */
    void append(long offset, ByteBuffer piece) throws IOException {
        int start = piece.position();
        for (PartWriter present = arriving; present != null && position() - offset < piece.limit() - start; ) {
            piece.position((int) (start + position() - offset));
            present.append(piece);
            if (present.isComplete()) {
                finish(present);
                skipPresent();
            }
            present = arriving;
        }
    }

    private void finish(PartWriter complete) throws IOException {
        arriving = null;
        try (complete) {
            complete.finish();
        }
        store.adopt(FileNames.PART_INCOMING, manifest.parts().get(next));
        names.add(manifest.parts().get(next++).fileName());
    }

    /** Moves to the next file that does not exist yet. */
    private void skipPresent() throws IOException {
        while (next < manifest.parts().size() && arriving == null) {
            SnapshotPart part = manifest.parts().get(next);
            if (names.contains(part.fileName()) && store.isIntact(part)) {
                skippedBytes += part.sizeBytes();
                next++;
                continue;
            }
            PartWriter writer = new PartWriter(disk, names.remove(FileNames.PART_INCOMING), part, chunk);
            arriving = writer;
            if (writer.isComplete()) {
                finish(writer); // an empty file, or one that had arrived completely before a restart
            }
        }
    }

    @Override
    public void close() throws IOException {
        PartWriter left = arriving;
        arriving = null;
        try {
            if (left != null) {
                left.close();
            }
        } finally {
            store.release(manifest);
        }
    }
}
