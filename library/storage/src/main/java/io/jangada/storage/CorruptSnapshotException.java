package io.jangada.storage;

import io.jangada.storage.snapshot.DamagedSnapshotException;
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

    CorruptSnapshotException(DamagedSnapshotException damage) {
        super(damage.getMessage());
        this.file = damage.file();
    }

    /** Returns the name of the damaged file in the folder. */
    public String file() {
        return file;
    }
}
