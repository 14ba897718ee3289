package io.jangada.storage.snapshot;

import io.jangada.storage.file.DamagedLogException;
import java.io.IOException;
import java.io.Serial;

/**
 * Thrown if a snapshot, or a state file that it needs, is damaged.
 *
 * <p>Callers of this module see {@code CorruptSnapshotException}.
 */
public final class DamagedSnapshotException extends IOException {
    @Serial
    private static final long serialVersionUID = 1L;

    private final String file;

    public DamagedSnapshotException(String folder, String file, long offset, String problem) {
        this("snapshot file " + file + " in " + folder + " is damaged at offset " + offset + ": " + problem, file);
    }

    private DamagedSnapshotException(String message, String file) {
        super(message);
        this.file = file;
    }

    /** Returns an exception for the same damage that explains how to replace the node. */
    DamagedSnapshotException withoutReplacement(String reason) {
        DamagedSnapshotException refused = new DamagedSnapshotException(
                getMessage() + ". " + reason + " Keep the folder, check the disk, " + DamagedLogException.REPLACE_NODE,
                file);
        refused.initCause(this);
        return refused;
    }

    /** Returns the name of the damaged file in the folder. */
    public String file() {
        return file;
    }
}
