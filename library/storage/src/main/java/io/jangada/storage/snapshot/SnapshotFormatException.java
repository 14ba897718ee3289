package io.jangada.storage.snapshot;

import io.jangada.storage.CorruptSnapshotException;
import io.jangada.storage.disk.DiskFile;
import java.io.IOException;
import java.io.Serial;
import java.nio.ByteBuffer;

/**
 * Thrown if the content of a snapshot file is invalid. Callers that know the name of the file convert it to a
 * {@link CorruptSnapshotException}.
 */
public final class SnapshotFormatException extends IOException {
    @Serial
    private static final long serialVersionUID = 1L;

    private final long offset;

    SnapshotFormatException(long offset, String problem) {
        super(problem);
        this.offset = offset;
    }

    /** Reads like {@link DiskFile#read}, but reports an unreadable block as damage of the file. */
    static int read(DiskFile file, ByteBuffer target, long position) throws SnapshotFormatException {
        try {
            return file.read(target, position);
        } catch (IOException e) {
            SnapshotFormatException unreadable =
                    new SnapshotFormatException(position, "the file is unreadable: " + e.getMessage());
            unreadable.initCause(e);
            throw unreadable;
        }
    }

    /** Reads like the other method, for a file whose folder and name are known. */
    static int read(DiskFile file, ByteBuffer target, long position, String folder, String name)
            throws CorruptSnapshotException {
        try {
            return read(file, target, position);
        } catch (SnapshotFormatException e) {
            throw e.in(folder, name);
        }
    }

    CorruptSnapshotException in(String folder, String file) {
        CorruptSnapshotException damaged =
                new CorruptSnapshotException(folder, file, offset, String.valueOf(getMessage()));
        damaged.initCause(this);
        return damaged;
    }
}
