package io.jangada.cli;

import io.jangada.cli.output.LogReport;
import io.jangada.server.command.ExitCode;
import io.jangada.server.config.StartException;
import io.jangada.storage.LogInspection;
import io.jangada.storage.LogInspection.SegmentLine;
import io.jangada.storage.LogInspection.SnapshotLine;
import io.jangada.storage.LogInspection.Verdict;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code jangada log}: inspects or repairs the log of a stopped server. */
@Command(
        name = "log",
        description = {
            "Inspects or repairs the log of a stopped server.",
            "%nA damaged log needs no manual repair: at its next start, the server keeps the intact entries and"
                    + " fetches the missing ones from other members. These commands show the result in advance.%n"
        },
        exitCodeList = {LogCommand.EXIT_INTACT, LogCommand.EXIT_DAMAGED, LogCommand.EXIT_USAGE, LogCommand.EXIT_REFUSED
        })
final class LogCommand extends CommandGroup {
    static final String EXIT_INTACT = "0:the log is intact";
    static final String EXIT_DAMAGED =
            "1:the log is damaged; the server can start and fetches missing entries from other members";
    static final String EXIT_USAGE = "2:the command line is wrong";
    static final String EXIT_REFUSED =
            "5:the folder is in use or contains no log, or the server would refuse to start with it";
    private static final String FOLDER = "Data folder of a stopped server, or the folder 'raft' in it.";

    @Command(
            name = "verify",
            mixinStandardHelpOptions = true,
            description = "Reads the whole log and all snapshots, and reports all damage. Changes nothing.",
            exitCodeListHeading = "%nExit codes:%n",
            exitCodeList = {EXIT_INTACT, EXIT_DAMAGED, EXIT_USAGE, EXIT_REFUSED})
    int verify(@Parameters(paramLabel = "FOLDER", description = FOLDER) Path folder) {
        return inspect(folder, inspection -> {
            List<SegmentLine> segments = inspection.segments();
            List<SnapshotLine> snapshots = inspection.snapshots();
            Verdict verdict = inspection.verdict();
            out().println("Log of node " + inspection.owner().node() + " of cluster "
                    + inspection.owner().cluster() + " in " + inspection.location() + ", format version "
                    + inspection.version());
            LogReport.files(segments, snapshots).forEach(out()::println);
            LogReport.nextStart(verdict).forEach(out()::println);
            boolean intact = segments.stream()
                            .allMatch(line ->
                                    line.header().isEmpty() && line.holes().isEmpty())
                    && snapshots.stream().allMatch(line -> line.defect().isEmpty());
            return exitCode(verdict, intact);
        });
    }

    @Command(
            name = "dump",
            mixinStandardHelpOptions = true,
            description = "Prints a line for each intact record, including obsolete ones. Changes nothing.",
            exitCodeListHeading = "%nExit codes:%n",
            exitCodeList = {"0:success", EXIT_USAGE, EXIT_REFUSED})
    int dump(
            @Parameters(paramLabel = "FOLDER", description = FOLDER) Path folder,
            @Option(
                            names = "--from",
                            paramLabel = "INDEX",
                            defaultValue = "0",
                            description = "Print only records with entries from this index on.")
                    long from) {
        return inspect(folder, inspection -> {
            inspection.records(record -> {
                if (from == 0 || record.firstIndex() + record.count() > from) {
                    out().println(LogReport.record(record));
                }
            });
            return ExitCode.OK;
        });
    }

    @Command(
            name = "repair",
            mixinStandardHelpOptions = true,
            description = {
                "Repairs the log as the next start of the server would, and loses no more data than that start.",
                "%nThe repair restores damaged headers from their copies, truncates a record that was not written"
                        + " completely, and marks missing entries, which the server then fetches from other members.%n"
            },
            exitCodeListHeading = "%nExit codes:%n",
            exitCodeList = {EXIT_INTACT, EXIT_DAMAGED, EXIT_USAGE, EXIT_REFUSED})
    int repair(
            @Parameters(paramLabel = "FOLDER", description = FOLDER) Path folder,
            @Option(names = "--dry-run", description = "Only print the repair, and change nothing.") boolean dryRun) {
        int code = inspect(folder, inspection -> {
            List<SegmentLine> segments = inspection.segments();
            Verdict verdict = inspection.verdict();
            LogReport.repairs(segments, verdict).forEach(out()::println);
            LogReport.nextStart(verdict).forEach(out()::println);
            return exitCode(verdict, true);
        });
        if (dryRun) {
            out().println("This was a dry run: nothing was changed.");
        } else if (code != ExitCode.CANNOT_START) {
            repair(folder);
        }
        return code;
    }

    private static int exitCode(Verdict verdict, boolean intact) {
        if (verdict.log() == null) {
            return ExitCode.CANNOT_START;
        }
        return intact && verdict.isWhole() ? ExitCode.OK : ExitCode.FAILED;
    }

    /** Reads an open log and returns the exit code. */
    private interface Reader {
        int read(LogInspection inspection) throws IOException;
    }

    private static int inspect(Path folder, Reader reader) {
        try (LogInspection inspection = LogInspection.open(folder)) {
            return reader.read(inspection);
        } catch (IOException e) {
            throw new StartException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Opening a log repairs it. */
    private void repair(Path folder) {
        try {
            out().println("Done: the log ends with entry "
                    + LogInspection.repair(folder).lastIndex() + ".");
        } catch (IOException e) {
            throw new StartException(String.valueOf(e.getMessage()), e);
        }
    }
}
