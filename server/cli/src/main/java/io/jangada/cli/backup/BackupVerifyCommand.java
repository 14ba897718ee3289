package io.jangada.cli.backup;

import io.jangada.backup.format.ArchivePoint;
import io.jangada.backup.read.ArchiveCheck;
import io.jangada.backup.read.ArchiveTimeline;
import io.jangada.cli.output.ProgressLines;
import io.jangada.server.command.ExitCode;
import io.jangada.server.command.VersionText;
import io.jangada.server.config.ConfigException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code jangada backup verify}. */
@Command(
        name = "verify",
        mixinStandardHelpOptions = true,
        versionProvider = VersionText.class,
        description =
                "Restores all moments into a temporary folder, and compares the hashes that the cluster has recorded.",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:all objects are intact",
            "1:the archive is damaged or cannot be read",
            "2:the command line is wrong"
        })
public final class BackupVerifyCommand implements Callable<Integer> {
    @Parameters(paramLabel = "URL", description = "The backup-url of the servers.")
    private String url = "";

    @Option(names = "--newest", description = "Start at the newest full backup.")
    private boolean newestOnly;

    @Option(names = "--all", description = "Check all timelines. Default: the last one of each history.")
    private boolean all;

    @Mixin
    private ArchiveSession session = new ArchiveSession();

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        ProgressLines progress = new ProgressLines(spec.commandLine().getErr());
        return session.run(url, (archive, options, folder) -> {
            if (all && !options.timelineName().isEmpty()) {
                throw new ConfigException("--all and --timeline exclude each other. Give only one of them.");
            }
            boolean intact = true;
            for (ArchiveTimeline timeline : all ? archive.timelines() : options.selectEnds(archive)) {
                if (all || archive.timelines().size() > 1) {
                    out.println("Timeline " + timeline.name() + ":");
                }
                progress.warn(timeline.notes());
                ArchiveCheck.Result result = ArchiveCheck.run(archive, timeline, folder, progress, newestOnly);
                print(result, out);
                intact &= result.problems().isEmpty();
            }
            return intact ? ExitCode.OK : ExitCode.FAILED;
        });
    }

    private static void print(ArchiveCheck.Result result, PrintWriter out) {
        result.problems().forEach(problem -> out.println("Damage: " + problem + "."));
        if (result.problems().isEmpty()) {
            out.println("Verified " + result.objects() + " objects: the restored states have the recorded hashes.");
        }
        ArchivePoint latest = result.restorable();
        out.println(
                latest == null
                        ? "No moment can be restored."
                        : "The latest moment that can be restored is " + latest + ".");
    }
}
