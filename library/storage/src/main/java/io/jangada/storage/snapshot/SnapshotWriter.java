package io.jangada.storage.snapshot;

import io.jangada.core.model.SnapshotMeta;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/**
 * Writes a snapshot to a temporary file. Not thread-safe. After an exception, the file must be deleted.
 *
 * <p>Syncs the file every few megabytes. A large sync at the end would delay those of the log.
 */
public final class SnapshotWriter implements Closeable {
    private static final int SYNC_EVERY_BYTES = 8 << 20;

    private final DiskFile file;
    private final SnapshotHeader header;
    private final SnapshotLayout layout;
    private final SnapshotFingerprint fingerprint = new SnapshotFingerprint();
    /** The checksum and the content of the chunk that is not full yet. */
    private final ByteBuffer chunk;

    private long chunks;
    private long unsynced;

    private SnapshotWriter(Disk disk, DiskFile file, SnapshotHeader header, SnapshotLayout layout) {
        this.file = file;
        this.header = header;
        this.layout = layout;
        this.chunk = disk.allocate(SnapshotLayout.CHECKSUM_BYTES + layout.chunkBytes())
                .position(SnapshotLayout.CHECKSUM_BYTES);
    }

    /** Creates a file with this name, which must not exist. */
    public static SnapshotWriter create(Disk disk, String name, SnapshotHeader header) throws IOException {
        ByteBuffer encoded = header.encode();
        DiskFile file = disk.create(name);
        try {
            SnapshotWriter writer =
                    new SnapshotWriter(disk, file, header, SnapshotHeader.layoutOf(encoded, header.chunkBytes()));
            file.write(encoded, 0);
            return writer;
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    /**
     * Continues a file from before a restart after its last intact chunk.
     *
     * <p>Writes the intact chunks again. After a failed sync, the operating system can keep unwritten data in memory
     * and treat it as written.
     */
    static SnapshotWriter resume(Disk disk, String name) throws IOException {
        DiskFile file = disk.open(name);
        try {
            SnapshotHeader.Loaded loaded = SnapshotHeader.read(file);
            SnapshotWriter writer = new SnapshotWriter(disk, file, loaded.header(), loaded.layout());
            file.write(loaded.header().encode(), 0);
            writer.rewriteIntactChunks(loaded.header().announcedContentBytes());
            return writer;
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    private void rewriteIntactChunks(long announced) throws IOException {
        long fullChunks = announced / layout.chunkBytes();
        while (chunks < fullChunks && readChunk(layout.chunkBytes())) {
            fingerprint.update(chunk);
            writeChunk();
        }
        int rest = (int) (announced % layout.chunkBytes());
        boolean complete = chunks == fullChunks && rest > 0 && readChunk(rest);
        file.truncate(layout.position(chunks));
        // A shorter last chunk stays in memory until finish() writes it.
        chunk.clear().position(SnapshotLayout.CHECKSUM_BYTES + (complete ? rest : 0));
    }

    /** Reads the next chunk with content of this length. Returns whether it exists and is intact. */
    private boolean readChunk(int length) throws IOException {
        chunk.clear().limit(SnapshotLayout.CHECKSUM_BYTES + length);
        boolean complete = isReadable(layout.position(chunks)) && chunk.position() == chunk.limit();
        chunk.flip().position(Math.min(chunk.limit(), SnapshotLayout.CHECKSUM_BYTES));
        return complete && chunk.getInt(0) == layout.checksum(chunks, chunk);
    }

    private boolean isReadable(long position) {
        try {
            file.read(chunk, position);
            return true;
        } catch (IOException e) {
            return false; // the other node sends it again
        }
    }

    /** Returns the size of the content so far. */
    long size() {
        return chunks * layout.chunkBytes() + chunk.position() - SnapshotLayout.CHECKSUM_BYTES;
    }

    SnapshotHeader header() {
        return header;
    }

    public SnapshotLayout layout() {
        return layout;
    }

    void append(byte[] bytes, int from, int length) throws IOException {
        int at = from;
        int left = length;
        while (left > 0) {
            int count = Math.min(left, chunk.remaining());
            chunk.put(bytes, at, count);
            at += count;
            left -= count;
            if (!chunk.hasRemaining()) {
                endChunk();
            }
        }
    }

    private void endChunk() throws IOException {
        chunk.flip().position(SnapshotLayout.CHECKSUM_BYTES);
        fingerprint.update(chunk);
        chunk.putInt(0, layout.checksum(chunks, chunk));
        writeChunk();
        chunk.clear().position(SnapshotLayout.CHECKSUM_BYTES);
        if (unsynced >= SYNC_EVERY_BYTES) {
            file.force(false);
            unsynced = 0;
        }
    }

    private void writeChunk() throws IOException {
        unsynced += chunk.limit();
        file.write(chunk.position(0), layout.position(chunks));
        chunks++;
    }

    /** Writes the last chunk and the trailer, and makes the file durable. Do not append anything afterwards. */
    public SnapshotMeta finish() throws IOException {
        long size = size();
        if (chunk.position() > SnapshotLayout.CHECKSUM_BYTES) {
            endChunk();
        }
        ByteBuffer trailer = ByteBuffer.allocate(SnapshotLayout.TRAILER_BYTES);
        layout.encodeTrailer(trailer, size, fingerprint.value());
        file.write(trailer, layout.trailerPosition(size));
        file.force(true);
        return header.meta(size, fingerprint.value());
    }

    /** Returns a stream that appends to the content. Closing it has no effect. */
    public OutputStream stream() {
        return new OutputStream() {
            private final byte[] single = new byte[1];

            @Override
            public void write(int value) throws IOException {
                single[0] = (byte) value;
                append(single, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int from, int length) throws IOException {
                append(bytes, from, length);
            }
        };
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
