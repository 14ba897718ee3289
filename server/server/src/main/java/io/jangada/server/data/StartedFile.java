package io.jangada.server.data;

import static java.util.Objects.requireNonNull;

import io.jangada.api.internal.DurableFiles;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.StartException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An empty file outside the data folder, which shows that this machine has had a member. The mount point of a missing
 * disk looks like a new data folder, so only such a file can prevent the bootstrap of an empty cluster.
 *
 * @param isChosen whether the user has named the file. The default one is only for servers that have had peers, so that
 *     a single server starts again after the deletion of its data
 */
public record StartedFile(Path file, boolean isChosen) {
    public static final String VARIABLE = "JANGADA_STARTED_FILE";

    private static final Logger LOG = LoggerFactory.getLogger(StartedFile.class);

    /** Returns the file in the variable, or else one for this data folder and token in the user's state folder. */
    public static Optional<StartedFile> of(ServerConfig config, Map<String, String> environment) {
        String chosen = environment.get(VARIABLE);
        if (chosen != null) {
            return Optional.of(chosen)
                    .filter(name -> !name.isEmpty())
                    .map(name -> new StartedFile(Path.of(name).toAbsolutePath(), true));
        }
        String member = config.dataDir().toAbsolutePath().normalize() + "\n" + config.clusterToken();
        String name = "started-" + UUID.nameUUIDFromBytes(member.getBytes(StandardCharsets.UTF_8));
        String home = environment.getOrDefault("HOME", System.getProperty("user.home"));
        return Stream.of(Path.of(environment.getOrDefault("XDG_STATE_HOME", "")), Path.of(home, ".local", "state"))
                .filter(folder -> folder.isAbsolute() && !config.joins())
                .findFirst()
                .map(folder -> new StartedFile(folder.resolve("jangada", name), false));
    }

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
                    + " If the data is lost, join the other members with 'jangada member replace' or 'jangada member"
                    + " add', or restore a backup. To start a new cluster, delete " + file);
        }
    }

    /** Creates the file if it is missing. A failure is only logged, because the server already runs. */
    public void create(ServerConfig config) {
        try {
            if (file.normalize().startsWith(config.dataDir().toAbsolutePath().normalize())) {
                LOG.warn("{} would be lost with the data folder. Set {} to a file on another disk", file, VARIABLE);
            } else if (!Files.exists(file)) {
                Files.createDirectories(requireNonNull(file.getParent()));
                DurableFiles.replace(file, new byte[0]);
            }
        } catch (IOException e) {
            LOG.warn("cannot create {} ({}): {}. Give the server access to that folder", file, VARIABLE, e.toString());
        }
    }
}
