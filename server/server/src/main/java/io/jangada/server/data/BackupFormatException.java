package io.jangada.server.data;

import java.io.IOException;
import java.io.Serial;

/**
 * Thrown if a file is not a backup, is damaged, or was saved by a newer release. The message contains the file and, if
 * known, the offset.
 */
final class BackupFormatException extends IOException {
    @Serial
    private static final long serialVersionUID = 1L;

    BackupFormatException(String message) {
        super(message);
    }

    static BackupFormatException damaged(String file, long offset, String found) {
        return new BackupFormatException(
                "the backup " + file + " is damaged at offset " + offset + ": " + found + ". Use another copy of it");
    }
}
