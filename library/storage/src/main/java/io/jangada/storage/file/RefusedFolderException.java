package io.jangada.storage.file;

import java.io.IOException;
import java.io.Serial;

/**
 * Thrown if a node must not use a folder.
 *
 * <p>Callers of this module see {@code StorageRefusedException}.
 */
public final class RefusedFolderException extends IOException {
    @Serial
    private static final long serialVersionUID = 1L;

    public RefusedFolderException(String folder, String found, String expected, String advice) {
        super("log folder " + folder + " refused: found " + found + "; expected " + expected + ". " + advice);
    }
}
