package io.jangada.cli.pod;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.backup.store.ArchiveUrl;
import io.jangada.cli.backup.ArchiveRestore;
import io.jangada.cli.output.ProgressLines;
import io.jangada.server.cluster.Identity;
import io.jangada.server.config.ConfigReader;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.Setting;
import io.jangada.server.config.Settings;
import io.jangada.server.data.BackupFile;
import io.jangada.server.data.Restoration;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The backup with whose state pod 0 founds a cluster.
 *
 * @param source a file, or the URL of an archive
 * @param name the source with the chosen moment and timeline
 */
public record FirstBackup(String source, String name, ArchiveRestore archive) {
    private static final Logger LOG = LoggerFactory.getLogger(FirstBackup.class);

    /** Restores the backup into a folder, for a cluster whose only member is this server. Returns its identity. */
    Identity restore(Path folder, ServerConfig server) {
        String url = server.advertisePeerUrl().toString();
        Settings settings = new Settings();
        Map.of(
                        Setting.NAME, server.name(),
                        Setting.DATA_DIR, folder.toString(),
                        Setting.INITIAL_ADVERTISE_PEER_URLS, url,
                        Setting.INITIAL_CLUSTER, server.name() + "=" + url,
                        // The IDs depend on the token, and must differ from those of an earlier restore.
                        Setting.INITIAL_CLUSTER_TOKEN, UUID.randomUUID().toString())
                .forEach((setting, value) -> settings.put(setting, value, "jangada pod"));
        ServerConfig alone = ConfigReader.readForRestore(null, settings, Map.of());
        Restoration.Choices choices = new Restoration.Choices(archive.keepsRevision(), true);
        Restoration.Restored restored = ArchiveUrl.isUrl(source)
                ? archive.run(source, alone, choices, new ProgressLines(new PrintWriter(System.err, true, UTF_8)))
                        .restored()
                : Restoration.run(new BackupFile(Path.of(source)), alone, choices);
        restored.info().notes().forEach(note -> LOG.warn("{}", note));
        LOG.info(
                "restored revision {} with {} keys from the backup",
                restored.info().header().revision(),
                restored.info().state().keys());
        Identity made = restored.identity();
        return new Identity(made.cluster(), made.self(), made.name(), server.clusterToken(), made.initial());
    }
}
