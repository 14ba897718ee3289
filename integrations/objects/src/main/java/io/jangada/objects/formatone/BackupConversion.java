package io.jangada.objects.formatone;

import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.api.internal.ChunkStream;
import io.jangada.api.internal.DurableFiles;
import io.jangada.api.spi.Backup;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.objects.json.UnstorableException;
import io.jangada.storage.PortableSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Converts a backup of format 1 to one of format 2. */
public final class BackupConversion {
    private static final int PIECE_BYTES = 256 << 10;

    private BackupConversion() {}

    /** Writes the converted backup, at the index and the term of the original. */
    public static void run(Path backup, Path converted, NewClasses classes) throws IOException {
        try {
            OldLog old = new OldLog();
            SnapshotMeta meta = restore(backup, old.sessions);
            if (!old.exists) {
                throw new IOException("it was not written with Replicated.builder. Pass a backup of the old group");
            }
            TailReplay replay = new TailReplay(classes, old);
            publish(replay.run(List.of()), new LogPosition(meta.index(), meta.term()), converted);
            replay.notes.forEach(LoggerFactory.getLogger(BackupConversion.class)::warn);
        } catch (IOException | UnstorableException e) {
            // The message of the file system is often only a path.
            String cause = e instanceof FileSystemException ? e + ". Check the path" : e.getMessage();
            throw new IOException("Cannot convert the backup " + backup + ": " + cause, e);
        }
    }

    /** Restores a backup into a state machine. Verifies the whole file first, because its checksum is at its end. */
    public static SnapshotMeta restore(Path backup, StateMachine<?> target) throws IOException {
        SnapshotMeta meta = PortableSnapshot.verify(backup);
        try (InputStream in = Files.newInputStream(backup)) {
            restore(in, target);
            return meta;
        }
    }

    /** Restores a verified backup into a state machine. */
    static void restore(InputStream in, StateMachine<?> target) throws IOException {
        PortableSnapshot backup = PortableSnapshot.open(in);
        Backup pieces = backup.content();
        target.restore(backup.meta().index(), backup.meta().term(), new ChunkStream() {
            @Override
            protected @Nullable ByteBuffer next() throws IOException {
                Backup.Piece piece = pieces.next(PIECE_BYTES);
                while (piece != null && piece.bytes().length == 0) {
                    piece = pieces.next(PIECE_BYTES);
                }
                return piece == null ? null : ByteBuffer.wrap(piece.bytes());
            }
        });
    }

    /** Gives the file its name only when it is complete and durable. */
    public static void publish(StateSnapshot snapshot, LogPosition position, Path file) throws IOException {
        Path partial = Files.createTempFile(file.toAbsolutePath().getParent(), file.getFileName() + "-", ".tmp");
        try {
            PortableSnapshot.write(snapshot, position, partial);
            DurableFiles.syncFile(partial);
            if (!Files.exists(file)) {
                Files.move(partial, file);
                DurableFiles.syncFolder(Objects.requireNonNull(partial.getParent()));
            } else if (Files.mismatch(partial, file) >= 0) {
                throw new IOException(file + " exists with other content. Choose another name");
            }
        } finally {
            Files.deleteIfExists(partial);
        }
    }
}
