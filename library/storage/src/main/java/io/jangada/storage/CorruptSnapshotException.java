package io.jangada.storage;

import java.io.IOException;
import java.io.Serial;

/**
 * Thrown if a snapshot, or a state file that it needs, is damaged.
 *
 * <p>The message contains the file and the offset. Reading it again has the same result. Another snapshot, of this node
 * or from the leader, replaces it.
 */
public final class CorruptSnapshotException extends IOException {
    @Serial
    private static final long serialVersionUID = 1L;

    private final String file;

    /** Creates an exception for a problem at this offset of a file in the folder. */
    public CorruptSnapshotException(String folder, String file, long offset, String problem) {
        super("snapshot file " + file + " in " + folder + " is damaged at offset " + offset + ": " + problem);
        this.file = file;
    }

    /** Creates an exception for the same damage, whose message continues with advice. */
    public CorruptSnapshotException(CorruptSnapshotException cause, String advice) {
        super(cause.getMessage() + ". " + advice, cause);
        this.file = cause.file;
    }

    /** Returns the name of the damaged file in the folder. */
    public String file() {
        return file;
    }
}
