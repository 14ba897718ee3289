package io.jangada.cli.output;

import io.jangada.server.config.ConfigException;
import io.jangada.server.data.BackupFile;
import java.io.PrintWriter;
import java.nio.file.Path;

/** The file or the standard output to which a command writes a backup. */
public final class BackupTarget {
    private BackupTarget() {}

    /**
     * Returns the writer for the report of a command that writes a backup to this file.
     *
     * @throws ConfigException if the backup would go to a terminal
     */
    public static PrintWriter reportWriter(Path file, PrintWriter out, PrintWriter err) {
        if (!BackupFile.isStandardStream(file)) {
            return out;
        }
        if (StandardOutput.isTerminal()) {
            throw new ConfigException(
                    "Cannot write a backup to a terminal. Redirect the standard output, or name a file instead of -.");
        }
        return err;
    }

    public static String outputName(Path file) {
        return BackupFile.isStandardStream(file) ? "standard output" : file.toString();
    }
}
