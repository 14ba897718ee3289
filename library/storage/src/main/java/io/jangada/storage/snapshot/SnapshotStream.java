package io.jangada.storage.snapshot;

import io.jangada.api.internal.ChunkStream;
import io.jangada.storage.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The whole content of a snapshot file. Returns the last chunk only if the fingerprint of the content is correct. Not
 * thread-safe.
 */
public final class SnapshotStream extends ChunkStream {
    private final SnapshotReader reader;
    private final Runnable onClose;
    private final SnapshotFingerprint fingerprint = new SnapshotFingerprint();
    private final long chunks;
    private long next;
    private boolean closed;

    private SnapshotStream(SnapshotReader reader, Runnable onClose) {
        this.reader = reader;
        this.onClose = onClose;
        StoredSnapshot snapshot = reader.snapshot();
        this.chunks = snapshot.layout().chunks(snapshot.contentBytes());
    }

    /**
     * Opens the file of this snapshot.
     *
     * @param onClose called once when the stream is closed
     */
    public static SnapshotStream open(Disk disk, StoredSnapshot snapshot, Runnable onClose) throws IOException {
        return new SnapshotStream(new SnapshotReader(disk, snapshot), onClose);
    }

    @Override
    protected @Nullable ByteBuffer next() throws IOException {
        if (closed) {
            throw new IOException("the stream is closed");
        }
        if (next == chunks) {
            return null;
        }
        ByteBuffer chunk = reader.chunk(next++);
        fingerprint.update(chunk);
        StoredSnapshot snapshot = reader.snapshot();
        if (next == chunks && fingerprint.value() != snapshot.meta().fingerprint()) {
            throw reader.damaged(
                    snapshot.layout().trailerPosition(snapshot.contentBytes()),
                    "the fingerprint of the content is wrong");
        }
        return chunk;
    }

    @Override
    public void close() throws IOException {
        if (closed) {
            return;
        }
        closed = true;
        try {
            reader.close();
        } finally {
            onClose.run();
        }
    }
}
