package io.jangada.backup.store;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A failure of work on an archive. The message is complete and has no secrets. */
public class ArchiveException extends IOException {
    private static final long serialVersionUID = 1L;

    public ArchiveException(String message) {
        super(message);
    }

    public ArchiveException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
