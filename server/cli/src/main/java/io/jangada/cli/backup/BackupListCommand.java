package io.jangada.cli.backup;

import io.jangada.backup.format.ArchivePoint;
import io.jangada.backup.format.ParentLink;
import io.jangada.backup.format.PrunedTimelines;
import io.jangada.backup.read.ArchiveSpan;
import io.jangada.backup.read.ArchiveTimeline;
import io.jangada.backup.read.BackupArchive;
import io.jangada.cli.output.StatusTable;
import io.jangada.cli.output.TextTable;
import io.jangada.server.command.ExitCode;
import io.jangada.server.command.VersionText;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code jangada backup list}. */
@Command(
        name = "list",
        mixinStandardHelpOptions = true,
        versionProvider = VersionText.class,
        description =
                "Prints the spans of time and revisions that can be restored. It reads only names, and needs no key.",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:success",
            "1:the archive cannot be read, or an object is missing",
            "2:the command line is wrong"
        })
public final class BackupListCommand implements Callable<Integer> {
    @Parameters(paramLabel = "URL", description = "The backup-url of the servers.")
    private String url = "";

    @Mixin
    private ArchiveOptions options = new ArchiveOptions();

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    @Override
    public Integer call() {
        try (BackupArchive archive = options.open(url)) {
            List<ArchiveTimeline> shown = options.timelineName().isEmpty()
                    ? archive.timelines()
                    : List.of(archive.named(options.timelineName()));
            shown.forEach(timeline -> print(
                    timeline, archive.isContinued(timeline), spec.commandLine().getOut()));
            Set<String> missing = options.timelineName().isEmpty() ? archive.missingTimelines() : Set.of();
            for (String name : missing) {
                spec.commandLine().getOut().println("Damage: " + PrunedTimelines.describeLoss(name) + ".");
            }
            boolean intact =
                    shown.stream().allMatch(timeline -> timeline.damage().isEmpty());
            return intact && missing.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
        } catch (IOException e) {
            throw ArchiveSession.failure(e);
        }
    }

    private static void print(ArchiveTimeline timeline, boolean isContinued, PrintWriter out) {
        out.println("Timeline " + timeline.choice() + ":");
        TextTable table = new TextTable("", "from", "to", "revisions", "full backups", "size", "encrypted");
        ArchivePoint before = null;
        for (ArchiveSpan span : timeline.spans()) {
            if (before != null) {
                table.row("GAP", before.time().toString(), span.first().time().toString(), "-", "-", "-", "-");
            }
            before = timeline.endOf(span);
            long plain = span.objects().filter(object -> object.keys() == 0).count();
            table.row(
                    "restorable",
                    span.first().time().toString(),
                    before.time().toString(),
                    span.first().revision() + " to " + span.last().revision(),
                    Integer.toString(span.fulls().size()),
                    StatusTable.size(timeline.bytesOf(span)),
                    plain == 0 ? "yes" : plain == span.objects().count() ? "no" : "partly");
        }
        if (before != null && !timeline.isComplete()) {
            table.row(
                    "GAP",
                    before.time().toString(),
                    isContinued ? "the next timeline" : "the next full backup",
                    "-",
                    "-",
                    "-",
                    "-");
        }
        table.lines().forEach(out::println);
        timeline.parents().stream()
                .collect(Collectors.toMap(ParentLink::parent, ParentLink::point, (older, newer) -> newer, TreeMap::new))
                .forEach((parent, point) -> out.println("  Parent: " + parent + " at " + point + "."));
        if (isContinued) {
            out.println("  Another timeline continues it.");
        }
        timeline.damage().forEach(problem -> out.println("  Damage: " + problem + "."));
        timeline.notes().forEach(note -> out.println("  Note: " + note + "."));
        out.println();
    }
}
