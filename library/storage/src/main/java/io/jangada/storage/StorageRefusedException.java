package io.jangada.storage;

import java.io.IOException;
import java.io.Serial;

/**
 * Thrown if a node must not use a folder: it belongs to another node or cluster, was written by another version,
 * contains other files, or is in use.
 *
 * <p>Nothing in the folder was changed. The message says what was found, what was expected and what to do. Opening the
 * folder again has the same result, unless it was in use.
 */
public final class StorageRefusedException extends IOException {
    @Serial
    private static final long serialVersionUID = 1L;

    /** Creates an exception that says what the folder contains, what it should contain, and what to do. */
    public StorageRefusedException(String folder, String found, String expected, String advice) {
        super("log folder " + folder + " refused: found " + found + "; expected " + expected + ". " + advice);
    }
}
