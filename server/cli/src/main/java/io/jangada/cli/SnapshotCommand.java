package io.jangada.cli;

import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code jangada snapshot}: saves, verifies, converts and restores backups. */
@Command(
        name = "snapshot",
        description = {
            "Saves a backup of a running cluster, verifies it, and creates a new cluster from it.",
            "%nTo restore a cluster, run 'snapshot restore' for each member of the new cluster, with the same backup"
                    + " and a new data folder. Then start the servers with the same settings. Keys keep their"
                    + " revisions. The commands also read the backups of etcd, and files that are compressed"
                    + " with gzip. The file name - stands for standard input or output.%n"
        },
        exitCodeList = {
            "0:success",
            "1:the backup was not saved, or it is damaged",
            "2:the command line is wrong",
            "3:no server can be reached",
            "5:the backup cannot be restored into this folder"
        })
final class SnapshotCommand extends CommandGroup {

    static CommandLine commandLine() {
        return new CommandLine(new SnapshotCommand())
                .addSubcommand("save", new SnapshotSaveCommand())
                .addSubcommand("status", new SnapshotStatusCommand())
                .addSubcommand("convert", new SnapshotConvertCommand())
                .addSubcommand("restore", SnapshotRestoreCommand.commandLine());
    }
}
