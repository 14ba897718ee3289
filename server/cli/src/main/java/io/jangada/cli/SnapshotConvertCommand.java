package io.jangada.cli;

import io.jangada.cli.client.ClientException;
import io.jangada.cli.output.BackupTarget;
import io.jangada.cli.output.ProgressLines;
import io.jangada.server.auth.PasswordHash;
import io.jangada.server.command.ExitCode;
import io.jangada.server.command.VersionText;
import io.jangada.server.config.ConfigException;
import io.jangada.server.data.BackupFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code jangada snapshot convert}: writes a backup in the format of etcd. */
@Command(
        name = "convert",
        mixinStandardHelpOptions = true,
        versionProvider = VersionText.class,
        sortOptions = false,
        description = {
            "Converts a backup to a file that the tools of etcd verify and restore. Needs no server.",
            "%nThe file has the keys with their history, the leases, the users and the roles, but no alarms. etcd"
                    + " cannot check passwords that have PBKDF2 hashes; set new ones with --passwords. The folder of"
                    + " OUTPUT needs space for twice its size.%n"
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:OUTPUT is complete and on the disk",
            "1:there is no OUTPUT: the backup is damaged, or the file cannot be written",
            "2:the command line is wrong"
        })
final class SnapshotConvertCommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "FILE", description = "A backup of Jangada or etcd, or - for standard input.")
    private Path file = Path.of("");

    @Parameters(index = "1", paramLabel = "OUTPUT", description = "The file to create, or - for standard output.")
    private Path output = Path.of("");

    @Option(names = "--to", paramLabel = "FORMAT", required = true, description = "The format of OUTPUT: etcd.")
    private String format = "";

    @Option(
            names = "--passwords",
            paramLabel = "FILE",
            description = "New passwords for users, with one NAME:PASSWORD on each line.")
    private @Nullable Path passwords;

    @Option(names = "--overwrite", description = "Replace OUTPUT if it exists.")
    private boolean overwrite;

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    @Override
    public Integer call() {
        if (!format.equals("etcd")) {
            throw new ConfigException("--to is '" + format + "', but the only format is etcd. To move from etcd to"
                    + " Jangada, pass its file to 'jangada snapshot restore'");
        }
        PrintWriter err = spec.commandLine().getErr();
        PrintWriter report =
                BackupTarget.reportWriter(output, spec.commandLine().getOut(), err);
        String target = BackupTarget.outputName(output);
        ProgressLines progress = new ProgressLines(err);
        Map<String, String> newPasswords = passwords == null ? Map.of() : read(passwords, progress);
        try {
            BackupFile.Converted done = new BackupFile(output, progress, System.out)
                    .saveForEtcd(new BackupFile(file, progress), newPasswords, overwrite);
            progress.warn(done.notes());
            report.println("Converted revision " + done.source().state().revision() + " with "
                    + done.source().state().keys() + " keys, " + done.fileBytes() + " bytes, to " + target);
            return ExitCode.OK;
        } catch (IOException e) {
            throw new ClientException(
                    ClientException.Kind.FAILED, "Cannot convert to " + target + ": " + e.getMessage());
        }
    }

    private static Map<String, String> read(Path file, ProgressLines progress) {
        List<String> lines;
        try {
            lines = PasswordInput.withoutMarks(Files.readString(file)).lines().toList();
        } catch (IOException e) {
            throw new ConfigException("cannot read " + file + " (--passwords). Check that it exists, that this user"
                    + " may read it, and that it is UTF-8 text");
        }
        Map<String, String> byName = new HashMap<>();
        for (int i = 0; i < lines.size(); i++) {
            String[] parts = lines.get(i).split(":", 2);
            int bytes = parts.length == 2 ? parts[1].getBytes(StandardCharsets.UTF_8).length : 0;
            if (bytes > 0 && bytes <= PasswordHash.MAX_BCRYPT_BYTES) {
                byName.put(parts[0], parts[1]);
                if (!parts[1].equals(parts[1].stripTrailing())) {
                    progress.warn(List.of("line " + (i + 1) + " of " + file + " (--passwords) ends with a blank, which"
                            + " becomes part of the password of " + parts[0] + ". If that is a mistake, remove it and"
                            + " convert again."));
                }
            } else if (!lines.get(i).isBlank()) {
                throw new ConfigException("line " + (i + 1) + " of " + file + " (--passwords) is invalid. Write"
                        + " NAME:PASSWORD, with a password of 1 to " + PasswordHash.MAX_BCRYPT_BYTES + " bytes");
            }
        }
        return byName;
    }
}
