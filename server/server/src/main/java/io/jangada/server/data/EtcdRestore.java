package io.jangada.server.data;

import io.jangada.api.internal.DurableFiles;
import io.jangada.api.internal.FolderTree;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.ConfigReader;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.Setting;
import io.jangada.server.config.Settings;
import io.jangada.server.config.StartException;
import io.jangada.server.etcdfile.EtcdFolder;
import io.jangada.server.etcdfile.EtcdImport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Imports a data folder that {@code etcdutl snapshot restore} has created. As in etcd, the members are those of that
 * command, and not those of the settings.
 *
 * <ol>
 *   <li>A {@link Restoration} fills a subfolder. After a crash, this step is repeated.
 *   <li>etcd's folder {@code member} is renamed. This commits the import, and keeps later starts from repeating it.
 *   <li>The files of the subfolder move up, the identity last. After a crash, this step is continued.
 * </ol>
 */
final class EtcdRestore {
    private static final Logger LOG = LoggerFactory.getLogger(EtcdRestore.class);
    private static final String ETCDS = "member";

    private final ServerConfig config;
    private final Path folder;
    private final Path staging;

    EtcdRestore(ServerConfig config) {
        this.config = config;
        this.folder = config.dataDir();
        this.staging = folder.resolve(ServerConfig.RESTORING);
    }

    /** Returns the cluster if the folder can be imported. Changes nothing. */
    Optional<EtcdFolder.Restore> find() {
        if (!Files.isRegularFile(database()) || DataFolder.hasOwnData(folder)) {
            return Optional.empty();
        }
        Path walDir = config.storage().walDir();
        Path log = folder.resolve("member/wal");
        try {
            return new EtcdFolder(database(), walDir == null || Files.exists(log) ? log : walDir).unusedRestore();
        } catch (IOException e) {
            throw StartException.of("cannot read the data of etcd in " + folder + " (--data-dir)", e);
        }
    }

    private Path database() {
        return folder.resolve(ServerConfig.ETCD_DATABASE);
    }

    /** Starts or continues the import, if there is one. The folder must be locked. */
    void run() throws IOException {
        Optional<EtcdFolder.Restore> found = find();
        if (found.isPresent()) {
            FolderTree.delete(staging);
            RestoreSource source = new BackupFile(database())::restoreAsItIs;
            BackupInfo info = Restoration.run(source, configOf(found.get())).info();
            info.notes().stream()
                    .filter(note -> !note.contains(EtcdImport.DATABASE_NOTE))
                    .forEach(note -> LOG.warn("{}", note));
            Path kept = folder.resolve(ETCDS + ".imported");
            for (int number = 2; Files.exists(kept); number++) {
                kept = folder.resolve(ETCDS + ".imported-" + number);
            }
            DurableFiles.rename(folder.resolve(ETCDS), kept);
            LOG.info(
                    "imported revision {} with {} keys from a restore of etcd. Its files are in {}, and can be deleted",
                    info.header().revision(),
                    info.state().keys(),
                    kept);
        }
        Path identity = staging.resolve(ServerConfig.IDENTITY_FILE);
        if (Files.exists(identity)) {
            for (Path content : FolderTree.list(staging)) {
                if (!content.equals(identity) && !content.endsWith("LOCK")) {
                    DurableFiles.rename(content, folder.resolve(staging.relativize(content)));
                }
            }
            DurableFiles.syncFolder(staging);
            DurableFiles.rename(identity, folder.resolve(ServerConfig.IDENTITY_FILE));
        }
        if (Files.isRegularFile(folder.resolve(ServerConfig.IDENTITY_FILE))) {
            FolderTree.delete(staging);
        }
    }

    private ServerConfig configOf(EtcdFolder.Restore restore) {
        String name = restore.name();
        List<String> members = restore.members();
        // Without flags, etcd's tool creates default=http://localhost:2380, which no later member could reach.
        if (members.stream().allMatch(member -> member.startsWith(restore.name() + "="))) {
            name = config.name();
            members = List.of(name + "=" + config.advertisePeerUrl());
        }
        String prefix = name + "=";
        String ownUrls = members.stream()
                .filter(member -> member.startsWith(prefix))
                .map(member -> member.substring(prefix.length()))
                .collect(Collectors.joining(","));
        Settings settings = new Settings();
        Map.of(
                        Setting.NAME,
                        name,
                        Setting.DATA_DIR,
                        staging.toString(),
                        Setting.INITIAL_ADVERTISE_PEER_URLS,
                        ownUrls,
                        Setting.INITIAL_CLUSTER,
                        String.join(",", members),
                        Setting.INITIAL_CLUSTER_TOKEN,
                        "etcd-" + Long.toHexString(restore.clusterId()))
                .forEach((setting, value) -> settings.put(setting, value, "etcd's restore"));
        try {
            return ConfigReader.readForRestore(null, settings, Map.of());
        } catch (ConfigException e) {
            throw StartException.of("cannot import " + database() + ". Restore it with another --initial-cluster", e);
        }
    }
}
