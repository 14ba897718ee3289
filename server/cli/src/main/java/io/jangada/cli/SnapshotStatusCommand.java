package io.jangada.cli;

import io.jangada.backup.store.ArchiveUrl;
import io.jangada.cli.client.ClientException;
import io.jangada.cli.output.BackupReport;
import io.jangada.cli.output.OutputFormat;
import io.jangada.cli.output.ProgressLines;
import io.jangada.server.command.ExitCode;
import io.jangada.server.command.VersionText;
import io.jangada.server.data.BackupFile;
import io.jangada.server.data.BackupInfo;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code jangada snapshot status}: verifies and describes a backup. */
@Command(
        name = "status",
        mixinStandardHelpOptions = true,
        versionProvider = VersionText.class,
        description = "Verifies all checksums of a backup and describes its content. Needs no server.",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:the backup is intact",
            "1:the file is damaged, not a backup, or from a newer version",
            "2:the command line is wrong"
        })
final class SnapshotStatusCommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "FILE",
            description = "A backup of Jangada or etcd, member/snap/db of a stopped etcd, or - for standard input.")
    private Path file = Path.of("");

    @Option(
            names = {"-w", "--write-out"},
            paramLabel = "FORMAT",
            defaultValue = "simple",
            description = "Output format: simple or json (default: ${DEFAULT-VALUE}).")
    private OutputFormat format = OutputFormat.SIMPLE;

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    @Override
    public Integer call() {
        if (ArchiveUrl.isUrl(file.toString()) && !Files.exists(file)) {
            throw new ClientException(
                    ClientException.Kind.FAILED,
                    "This command needs a file, not a URL. For an archive, use 'jangada backup verify URL'.");
        }
        PrintWriter out = spec.commandLine().getOut();
        try {
            ProgressLines progress = new ProgressLines(spec.commandLine().getErr());
            BackupInfo info = new BackupFile(file, progress).verify();
            progress.warn(info.notes());
            progress.warn(info.memory().warnings());
            if (format == OutputFormat.JSON) {
                out.println(BackupReport.json(info));
            } else {
                BackupReport.table(info).lines().forEach(out::println);
            }
            return ExitCode.OK;
        } catch (IOException e) {
            throw new ClientException(ClientException.Kind.FAILED, String.valueOf(e.getMessage()));
        }
    }
}
