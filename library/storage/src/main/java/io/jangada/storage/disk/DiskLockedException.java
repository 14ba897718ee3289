package io.jangada.storage.disk;

import java.io.IOException;
import java.io.Serial;

/** Thrown if the lock of a folder is held already. The message contains the process id if it is known. */
public final class DiskLockedException extends IOException {
    @Serial
    private static final long serialVersionUID = 1L;

    public DiskLockedException(String message) {
        super(message);
    }
}
