package io.jangada.api.internal;

import java.io.IOException;
import java.nio.file.Path;

/** A node that can keep a backup beside its data. Each node of the builder {@code Jangada} implements it. */
public interface FolderBackups {
    /**
     * Writes a backup into the data folder, as a rollback does before it replaces the state, and returns the file.
     *
     * @param name identifies the state. The files of an earlier call with this name are deleted first
     */
    Path backUpBeforeReplacing(String name) throws IOException;
}
