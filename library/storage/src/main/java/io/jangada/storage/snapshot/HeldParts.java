package io.jangada.storage.snapshot;

import io.jangada.api.StateFile;
import io.jangada.api.internal.ChunkStream;
import io.jangada.api.spi.SnapshotStore;
import io.jangada.storage.disk.Disk;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The state files of a snapshot, for a state machine that restores its state from them. */
public final class HeldParts implements SnapshotStore.HeldFiles {
    private final List<StateFile> files;
    private final Runnable onClose;
    private boolean closed;

    /**
     * Creates the list of files.
     *
     * @param onClose called once by {@link #close}
     */
    public HeldParts(Disk disk, Manifest manifest, Runnable onClose) {
        this.files = manifest.parts().stream()
                .map(part -> (StateFile) new PartFile(disk, part))
                .toList();
        this.onClose = onClose;
    }

    @Override
    public List<StateFile> files() {
        return files;
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            onClose.run();
        }
    }

    private record PartFile(Disk disk, SnapshotPart part) implements StateFile {
        @Override
        public String name() {
            return part.name();
        }

        @Override
        public long sizeBytes() {
            return part.sizeBytes();
        }

        @Override
        public InputStream open() throws IOException {
            return new PartStream(new PartReader(disk, part), part.chunks());
        }

        @Override
        public Optional<Path> path() {
            return disk.path(part.fileName());
        }
    }

    /** The content of one file. Not thread-safe. */
    private static final class PartStream extends ChunkStream {
        private final PartReader reader;
        private final int chunks;
        private int next;

        PartStream(PartReader reader, int chunks) {
            this.reader = reader;
            this.chunks = chunks;
        }

        @Override
        protected @Nullable ByteBuffer next() throws IOException {
            return next == chunks ? null : reader.chunk(next++);
        }

        @Override
        public void close() throws IOException {
            reader.close();
        }
    }
}
