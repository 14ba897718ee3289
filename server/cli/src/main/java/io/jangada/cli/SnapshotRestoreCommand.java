package io.jangada.cli;

import io.jangada.backup.store.ArchiveUrl;
import io.jangada.cli.backup.ArchiveRestore;
import io.jangada.cli.output.ProgressLines;
import io.jangada.server.command.ExitCode;
import io.jangada.server.command.SettingFlags;
import io.jangada.server.command.VersionText;
import io.jangada.server.config.ConfigReader;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.Setting;
import io.jangada.server.config.Settings;
import io.jangada.server.data.BackupFile;
import io.jangada.server.data.MemoryNeed;
import io.jangada.server.data.Restoration;
import io.jangada.server.data.RestoreSource;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code jangada snapshot restore}: creates the data folder of a member of a new cluster from a backup. */
@Command(
        name = "restore",
        mixinStandardHelpOptions = true,
        versionProvider = VersionText.class,
        sortOptions = false,
        description = {
            "Creates the data folder of a member of a new cluster from a backup. Offline.",
            "%nRun the command for each member, with the same backup, --initial-cluster and --initial-cluster-token."
                    + " Then start the servers with the same settings. The cluster and its members get new IDs, so"
                    + " members of the old cluster are rejected. To restore the same backup again with"
                    + " the same names, choose another --initial-cluster-token.%n"
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:the server can be started",
            "2:the command line, configuration file or environment is wrong",
            "5:nothing was restored: the folder is not empty, or the backup is damaged or from a newer version"
        })
final class SnapshotRestoreCommand implements Callable<Integer> {
    static final String RAISE = "At its start, the cluster raises its revision and compacts all history, so old watches"
            + " end. It grants no leases until the earlier ones have expired; 'jangada status' shows that wait.";

    /** The command accepts all flags of the server, so that users can copy its command line, but uses only these. */
    private static final Set<Setting> USED = EnumSet.of(
            Setting.NAME,
            Setting.DATA_DIR,
            Setting.INITIAL_CLUSTER,
            Setting.INITIAL_CLUSTER_TOKEN,
            Setting.LISTEN_PEER_URLS,
            Setting.INITIAL_ADVERTISE_PEER_URLS);

    @Parameters(
            paramLabel = "FILE",
            description = "A backup of Jangada or etcd, member/snap/db of a stopped etcd, - for standard input, or the"
                    + " URL of an archive. The default moment of an archive is the latest.")
    private String source = "";

    @Option(names = "--config", paramLabel = "FILE", description = "YAML file with the settings of the server.")
    private @Nullable Path configuration;

    @CommandLine.Mixin
    private ArchiveRestore archive = new ArchiveRestore();

    @Option(
            names = "--skip-hash-check",
            description = "Accept a copy of etcd's member/snap/db, which can lack writes. A wrong hash is rejected.")
    private boolean skipsHashCheck;

    @CommandLine.Spec
    private CommandSpec spec = CommandSpec.create();

    static CommandLine commandLine() {
        return SettingFlags.addTo(new CommandLine(new SnapshotRestoreCommand()), USED);
    }

    @Override
    public Integer call() {
        Settings flags = SettingFlags.of(spec.commandLine());
        ServerConfig config = ConfigReader.readForRestore(configuration, flags, System.getenv());
        ProgressLines progress = new ProgressLines(spec.commandLine().getErr());
        archive.check(ArchiveUrl.isUrl(source));
        Restoration.Choices choices = new Restoration.Choices(
                archive.keepsRevision(), flags.get(Setting.INITIAL_CLUSTER).isPresent());
        if (ArchiveUrl.isUrl(source)) {
            ArchiveRestore.Result result = archive.run(source, config, choices, progress);
            print(result.restored(), config, progress);
            result.moment().lines().forEach(spec.commandLine().getOut()::println);
        } else {
            BackupFile file = new BackupFile(Path.of(source), progress);
            RestoreSource backup = skipsHashCheck ? file::restoreWithoutHash : file;
            print(Restoration.run(backup, config, choices), config, progress);
        }
        return ExitCode.OK;
    }

    private void print(Restoration.Restored restored, ServerConfig config, ProgressLines progress) {
        long revision = restored.info().header().revision();
        MemoryNeed memory = archive.keepsRevision()
                ? restored.info().memory()
                : restored.info().memory().withoutHistory();
        progress.warn(restored.info().notes());
        progress.warn(memory.warnings());
        progress.warn(restored.warnings());
        spec.commandLine()
                .getOut()
                .println("Restored revision "
                        + revision + " with "
                        + restored.info().state().keys() + " keys into " + config.dataDir() + ": member "
                        + config.name() + " (" + restored.identity().self() + ") of the new cluster "
                        + restored.identity().cluster() + ".");
        if (!archive.keepsRevision()) {
            spec.commandLine().getOut().println(RAISE);
        }
        spec.commandLine()
                .getOut()
                .println("The data needs a memory of " + memory.text() + ". Start the server with --data-dir "
                        + config.dataDir().toAbsolutePath());
    }
}
