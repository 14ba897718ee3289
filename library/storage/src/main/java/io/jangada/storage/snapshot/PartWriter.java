package io.jangada.storage.snapshot;

import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import io.jangada.storage.file.FileNames;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Writes a state file that is arriving from another node to a temporary file. Checks each chunk against the manifest
 * first. Not thread-safe. After an exception, the file must be deleted.
 *
 * <p>Syncs the file every few megabytes. A large sync at the end would delay those of the log.
 */
final class PartWriter implements Closeable {
    private static final int SYNC_EVERY_BYTES = 8 << 20;

    private final DiskFile file;
    private final SnapshotPart part;
    private final ByteBuffer chunk;
    private int chunks;
    private long unsynced;

    /**
     * Opens the temporary file, and keeps the intact chunks that arrived before a restart.
     *
     * <p>Writes these chunks again. After a failed sync, the operating system can keep unwritten data in memory and
     * treat it as written.
     */
    PartWriter(Disk disk, boolean exists, SnapshotPart part, ByteBuffer chunk) throws IOException {
        this.part = part;
        this.chunk = chunk.clear();
        this.file = exists ? disk.open(FileNames.PART_INCOMING) : disk.create(FileNames.PART_INCOMING);
        if (exists) {
            try {
                rewriteIntactChunks();
            } catch (IOException | RuntimeException e) {
                file.close();
                throw e;
            }
        }
    }

    private void rewriteIntactChunks() throws IOException {
        boolean intact = true;
        while (intact && chunks < part.chunks() && part.lengthOf(chunks) == part.chunkBytes()) {
            intact = isReadable() && part.isChunk(chunks, chunk.flip());
            if (intact) {
                writeChunk();
            }
        }
        chunk.clear();
        file.truncate(part.positionOf(chunks));
    }

    private boolean isReadable() {
        try {
            file.read(chunk.clear(), part.positionOf(chunks));
            return true;
        } catch (IOException e) {
            return false; // the other node sends it again
        }
    }

    /** Returns the number of bytes that have arrived. */
    long size() {
        return chunks == part.chunks() ? part.sizeBytes() : part.positionOf(chunks) + chunk.position();
    }

    boolean isComplete() {
        return chunks == part.chunks();
    }

    /**
     * Consumes bytes of the source until the file is complete or the source is empty.
     *
     * @throws SnapshotFormatException if a chunk does not match the manifest
     */
    void append(ByteBuffer source) throws IOException {
        while (source.hasRemaining() && !isComplete()) {
            int wanted = part.lengthOf(chunks) - chunk.position();
            int count = Math.min(wanted, source.remaining());
            chunk.put(source.slice(source.position(), count));
            source.position(source.position() + count);
            if (count == wanted) {
                if (!part.isChunk(chunks, chunk.flip())) {
                    throw new SnapshotFormatException(
                            part.positionOf(chunks),
                            "a chunk of the file " + part.name() + " does not match the manifest");
                }
                writeChunk();
                chunk.clear();
            }
        }
    }

    private void writeChunk() throws IOException {
        unsynced += chunk.remaining();
        file.write(chunk, part.positionOf(chunks));
        chunks++;
        if (unsynced >= SYNC_EVERY_BYTES) {
            file.force(false);
            unsynced = 0;
        }
    }

    /** Makes the complete file durable. */
    void finish() throws IOException {
        file.force(true);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
