package io.jangada.api.spi;

import io.jangada.core.model.SnapshotMeta;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A state to restore, read in pieces: one stream, or several files one after the other.
 * {@code io.jangada.storage.PortableSnapshot.asBackup} reads an exported snapshot in this way.
 */
public interface Backup {

    /**
     * Returns the next piece, or null after the last one. Can block. One thread at a time calls this.
     *
     * <p>The stream and each file have at least one piece, which may be empty.
     *
     * @throws IOException if the state is damaged or cannot be read. All checks precede the result null
     */
    @Nullable
    Piece next(int maxBytes) throws IOException;

    /** Returns the log index at which the state was saved, or 0 if it is unknown. Valid after the first piece. */
    default long index() {
        return 0;
    }

    /**
     * Saves the state that this backup replaces. The leader calls this after the last piece, while it rejects commands.
     * Can block.
     *
     * @param replaced a snapshot of the leader with every acknowledged command
     * @throws IOException if the state cannot be saved. It is then not replaced
     */
    default void saveReplaced(SnapshotMeta replaced) throws IOException {}

    /** Consecutive bytes of the stream or of one file. */
    final class Piece {
        /** The length of the longest {@linkplain io.jangada.api.StateFile#name name of a file}. */
        public static final int MAX_NAME_LENGTH = 128;

        private final String file;
        private final byte[] bytes;

        /**
         * Creates a piece.
         *
         * @param file the name of the file; empty if the state is a stream
         * @param bytes not copied: do not modify the array after this call
         */
        public Piece(String file, byte[] bytes) {
            if (file.length() > MAX_NAME_LENGTH) {
                throw new IllegalArgumentException(
                        "file is '" + file + "'; a name can have at most " + MAX_NAME_LENGTH + " characters");
            }
            this.file = file;
            this.bytes = bytes;
        }

        /** Returns the name of the file; empty if the state is a stream. */
        public String file() {
            return file;
        }

        /** Returns the bytes without copying them. */
        public byte[] bytes() {
            return bytes;
        }
    }
}
