package io.jangada.api.error;

import java.io.Serial;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if no snapshot was taken, or no backup was restored. The message gives the reason. The node continues with its
 * state and its whole log, and it is safe to retry.
 */
public final class SnapshotFailedException extends RaftException {
    @Serial
    private static final long serialVersionUID = 1L;

    public SnapshotFailedException(String message, @Nullable Throwable cause) {
        super(message, true, cause);
    }
}
