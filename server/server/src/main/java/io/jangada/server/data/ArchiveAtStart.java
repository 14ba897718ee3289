package io.jangada.server.data;

import static java.util.Objects.requireNonNull;

import io.jangada.backup.write.ArchiveSettings;
import io.jangada.backup.write.FirstUse;
import io.jangada.server.config.HttpUrl;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The check of the archive before a start. Erased data folders look like new ones, so only the archive shows that an
 * empty cluster would replace one with data. The check changes no local file, so each further attempt repeats it.
 */
public record ArchiveAtStart(ServerConfig config) {

    /**
     * Checks the archive at the first start. A member with a log starts whatever state the archive is in.
     *
     * @throws StartException if the archive fails, or if this member would bootstrap a cluster beside its data
     */
    public void check() {
        boolean restored = Files.exists(config.dataDir().resolve(ServerConfig.ETCD_DATABASE))
                || Files.exists(config.dataDir().resolve(ServerConfig.RESTORING));
        if (findsData(!Files.exists(config.dataDir().resolve("raft"))) && !config.joins() && !restored) {
            throw refusal("If other members still have their data, use 'jangada member replace' for this one."
                    + " Otherwise run this for each member, with its name, folder and peer URL: " + restoreCommand());
        }
    }

    /**
     * Checks that an empty cluster may start.
     *
     * @param remedy the sentence that says how to restore the archive
     * @throws StartException if the archive fails or has data
     */
    public void requireEmpty(String remedy) {
        if (findsData(true)) {
            throw refusal(remedy);
        }
    }

    private boolean findsData(boolean lists) {
        ArchiveSettings settings = config.archive();
        if (settings == null) {
            return false;
        }
        try {
            FirstUse archive = new FirstUse(settings);
            archive.checkCompression();
            return lists && archive.findsData();
        } catch (IOException e) {
            throw new StartException("cannot start with this backup-url: " + e.getMessage(), e);
        }
    }

    private StartException refusal(String remedy) {
        return new StartException("member '" + config.name() + "' does not bootstrap an empty cluster, because the"
                + " archive " + url() + " (backup-url) has the data of an earlier one. To start without that data,"
                + " choose another backup-url. " + remedy);
    }

    private String url() {
        return String.valueOf(requireNonNull(config.archive()).url());
    }

    private String restoreCommand() {
        String members = config.members().stream()
                .flatMap(member -> member.peerUrls().stream().map(url -> member.name() + "=" + url))
                .collect(Collectors.joining(","));
        String ownUrls = config.members().stream()
                .filter(member -> member.name().equals(config.name()))
                .flatMap(member -> member.peerUrls().stream().map(HttpUrl::toString))
                .collect(Collectors.joining(","));
        return Stream.of(
                        url(),
                        "--name=" + config.name(),
                        "--data-dir=" + config.dataDir().toAbsolutePath(),
                        "--initial-advertise-peer-urls=" + ownUrls,
                        "--initial-cluster=" + members,
                        "--initial-cluster-token=" + config.clusterToken())
                .map(word -> word.matches("[\\w=,:/.@+-]+") ? word : "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" ", "jangada snapshot restore ", ""));
    }
}
