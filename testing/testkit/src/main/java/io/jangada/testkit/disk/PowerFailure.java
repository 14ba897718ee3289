package io.jangada.testkit.disk;

import java.io.IOException;

/** Ends an operation because the power fails. Unlike an error of the disk, it leaves unsynced bytes as they are. */
final class PowerFailure extends IOException {
    private static final long serialVersionUID = 1L;

    PowerFailure(String message) {
        super(message);
    }
}
