package io.jangada.server.data;

import io.jangada.api.internal.PrivateFiles;
import io.jangada.storage.device.RealDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;

/**
 * The empty file {@code RESTORED} in a data folder. A restore or a recovery writes it, because the cluster may use
 * revisions again that clients have seen. That includes a raised revision: an earlier attempt can have had it too.
 */
record RestoreMark(Path folder) {
    static final String NAME = "RESTORED";

    Path file() {
        return folder.resolve(NAME);
    }

    /** Creates the file durably, with the current time. */
    void write() throws IOException {

        PrivateFiles.write(file(), new byte[0]);
        RealDisk.open(folder).sync();
    }

    /** Returns the time of the file, or the epoch if there is none. */
    Instant time() throws IOException {
        try {
            return Files.getLastModifiedTime(file()).toInstant();
        } catch (NoSuchFileException e) {
            return Instant.EPOCH;
        }
    }
}
