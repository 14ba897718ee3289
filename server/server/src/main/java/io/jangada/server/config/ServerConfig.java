package io.jangada.server.config;

import io.jangada.backup.write.ArchiveSettings;
import io.jangada.core.config.Timing;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The checked configuration of one server.
 *
 * @param listeners the addresses at which it listens for clients
 * @param advertiseClientUrls the client addresses in member lists
 * @param listenPeerUrls the addresses at which it listens for other members
 * @param advertisePeerUrl the address at which other members connect
 * @param members the first members of the cluster, including this one; or the members that a new one asks
 * @param history the history that automatic compaction keeps
 * @param given the settings from which this configuration was read
 */
public record ServerConfig(
        String name,
        Path dataDir,
        ClientListeners listeners,
        List<HttpUrl> advertiseClientUrls,
        List<HttpUrl> listenPeerUrls,
        HttpUrl advertisePeerUrl,
        StartMode mode,
        List<InitialMember> members,
        String clusterToken,
        Timing timing,
        ServerLimits limits,
        SecuritySettings security,
        StorageSettings storage,
        HistoryLimit history,
        Map<Setting, Settings.Given> given) {
    /** The file in the data folder that the first start creates. */
    public static final String IDENTITY_FILE = "MEMBER";

    /** The subfolder of a data folder while a restore fills it. */
    public static final String RESTORING = "restoring.tmp";

    /** The database in a data folder of etcd. */
    public static final String ETCD_DATABASE = "member/snap/db";

    /** The subfolder of a data folder with the changes that wait for the archive. */
    public static final String ARCHIVE_BUFFER = "backup-buffer";

    /** The settings that say what the list of {@code members} means. */
    public record StartMode(boolean joins, boolean membersMoved) {}

    /** Returns whether a data folder determines the members: after the first start, or after a restore. */
    public static boolean namesMembers(Path dataDir) {
        return Stream.of(IDENTITY_FILE, RESTORING, ETCD_DATABASE).anyMatch(name -> Files.exists(dataDir.resolve(name)));
    }

    /** Returns whether this member joins a running cluster if its data folder is empty. */
    public boolean joins() {
        return mode.joins();
    }

    /** Returns whether the URLs in {@code members} replace those in the membership. */
    public boolean membersMoved() {
        return mode.membersMoved();
    }

    /** Returns the given settings without a needless {@code insecure}, which would hide a mistake in a copy. */
    public Map<Setting, Settings.Given> worthCopying() {
        Map<Setting, Settings.Given> copy = new HashMap<>(given);
        copy.keySet().removeIf(setting -> setting == Setting.INSECURE && !OpenPorts.existIn(this));
        return copy;
    }

    /** Returns the settings of continuous backups; null if they are off. */
    public @Nullable ArchiveSettings archive() {
        return storage.archive();
    }

    /** Returns the addresses of {@code listen-client-urls}. */
    public List<HttpUrl> listenClientUrls() {
        return listeners.clientUrls();
    }

    /** Returns the first address at which the server listens for other members. */
    public HttpUrl listenPeerUrl() {
        return listenPeerUrls.get(0);
    }
}
