package io.jangada.server.data;

import io.jangada.api.internal.DurableFiles;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An empty file outside the data folder, which shows that this machine has had a member. The mount point of a missing
 * disk looks like a new data folder, so only such a file can prevent the bootstrap of an empty cluster.
 */
public record StartedFile(Path file) {
    public static final String VARIABLE = "JANGADA_STARTED_FILE";

    private static final Logger LOG = LoggerFactory.getLogger(StartedFile.class);

    /** Throws a {@link StartException} if the server has started before, and would bootstrap a cluster. */
    public void check(ServerConfig config) {
        Path folder = config.dataDir();
        // DataFolder reports a folder that this user cannot read.
        boolean isEmpty = (Files.notExists(folder) || Files.isReadable(folder))
                && !DataFolder.hasOwnData(folder)
                && !Files.exists(folder.resolve(ServerConfig.ETCD_DATABASE));
        if (isEmpty && !config.joins() && Files.exists(file)) {
            throw new StartException("member '" + config.name() + "' does not bootstrap an empty cluster, because it"
                    + " has run on this machine before, and " + folder + " (--data-dir) has no data. Mount its disk."
                    + " If the data is lost, use 'jangada member replace' or restore a backup. To start a new"
                    + " cluster, delete " + file);
        }
    }

    /** Creates the file if it is missing. A failure is only logged, because the server already runs. */
    public void create() {
        try {
            if (!Files.exists(file)) {
                DurableFiles.replace(file, new byte[0]);
            }
        } catch (IOException e) {
            LOG.warn("cannot create {} ({}): {}. Give the server access to that folder", file, VARIABLE, e.toString());
        }
    }
}
