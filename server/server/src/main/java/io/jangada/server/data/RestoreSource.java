package io.jangada.server.data;

import java.io.IOException;
import java.nio.file.Path;

/** The state with which a restored cluster starts. */
public interface RestoreSource {
    /**
     * Passes the state to the target, and describes it.
     *
     * @param scratch a folder for temporary files
     */
    BackupInfo restore(Path scratch, BackupInfo.Target target) throws IOException;

    /** Records in a restored data folder where its state has come from, if the server needs that. */
    default void recordOrigin(Path folder) throws IOException {}
}
