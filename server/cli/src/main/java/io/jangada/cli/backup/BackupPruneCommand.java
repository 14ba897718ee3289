package io.jangada.cli.backup;

import io.jangada.backup.format.PrunedTimelines;
import io.jangada.backup.read.ArchiveTimeline;
import io.jangada.backup.read.BackupArchive;
import io.jangada.backup.store.ArchiveException;
import io.jangada.backup.store.DiskRoom;
import io.jangada.backup.store.ObjectStore;
import io.jangada.cli.output.ProgressLines;
import io.jangada.server.command.ExitCode;
import io.jangada.server.command.VersionText;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.GoDuration;
import io.jangada.server.config.Setting;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code jangada backup prune}. */
@Command(
        name = "prune",
        mixinStandardHelpOptions = true,
        versionProvider = VersionText.class,
        description = "Deletes the old timeline that --timeline names, or accepts its loss. It needs no key.",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:success",
            "1:the timeline is needed, --yes is missing, or the store has failed",
            "2:the command line is wrong"
        })
public final class BackupPruneCommand implements Callable<Integer> {
    @Parameters(paramLabel = "URL", description = "The backup-url of the servers.")
    private String url = "";

    @Mixin
    private ArchiveOptions options = new ArchiveOptions();

    @Option(names = "--yes", description = "Delete it. Without this option, the command only describes the timeline.")
    private boolean confirmed;

    @Option(
            names = "--backup-interval",
            paramLabel = "TIME",
            description = "That of the timeline's cluster, which must write nothing for three intervals. Default: 10s.")
    private String interval = Setting.BACKUP_INTERVAL.defaultText();

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    @Override
    public Integer call() {
        if (options.timelineName().isEmpty()) {
            throw new ConfigException(
                    "The timeline is missing. Add --timeline; 'jangada backup list' shows the names.");
        }
        Duration pause = GoDuration.withDays(interval)
                .filter(time -> time.toMillis() > 0)
                .orElseThrow(() ->
                        new ConfigException("Cannot use --backup-interval " + interval + ". Use a time such as 10s."));
        try (BackupArchive archive = options.open(url);
                ObjectStore objects = archive.url().open(DiskRoom.ANY)) {
            if (archive.missingTimelines().contains(options.timelineName())) {
                return acceptLoss(objects, options.timelineName());
            }
            ArchiveTimeline timeline = archive.named(options.timelineName());
            if (timeline.isBranch()) {
                throw new ConfigException("Cannot delete one branch. Name a whole timeline, without '@'.");
            }
            String text = "the timeline " + timeline.name() + ", which ends at " + timeline.end();
            if (!timeline.spans().isEmpty()
                    && archive.timelines().stream()
                            .noneMatch(other ->
                                    !other.equals(timeline) && other.isComplete() && !archive.isContinued(other))) {
                throw new ArchiveException("cannot delete " + text + ": no other one has a latest moment that can be"
                        + " restored. Name another timeline, or delete its folder yourself");
            }
            if (!timeline.spans().isEmpty() && timeline.equals(archive.newest())) {
                throw new ArchiveException("cannot delete " + text + ": it has the newest moment, so its cluster can be"
                        + " in use. Wait until another cluster has written a later one, or delete its folder yourself");
            }
            if (!confirmed) {
                throw new ArchiveException("nothing was deleted. Add --yes to delete " + text);
            }
            requireStopped(timeline, pause);
            timeline.delete(objects, new ProgressLines(spec.commandLine().getErr()));
            spec.commandLine().getOut().println("Deleted " + text + ".");
            return ExitCode.OK;
        } catch (IOException e) {
            throw ArchiveSession.failure(e);
        }
    }

    private int acceptLoss(ObjectStore objects, String timeline) throws IOException {
        if (!confirmed) {
            throw new ArchiveException("the timeline " + timeline + " is missing. Add --yes to accept its loss");
        }
        PrunedTimelines.add(objects, timeline);
        spec.commandLine().getOut().println("Recorded the deletion of the timeline " + timeline + ".");
        return ExitCode.OK;
    }

    /** A running cluster moves the end of its timeline in each interval, even if it is idle or its clock is wrong. */
    private void requireStopped(ArchiveTimeline timeline, Duration pause) throws IOException {
        spec.commandLine()
                .getErr()
                .println("Checking for 3 times " + interval + " (--backup-interval) that its cluster has stopped.");
        for (int i = 0; i < 3; i++) {
            long endNanos = System.nanoTime() + pause.toNanos();
            while (endNanos - System.nanoTime() > 0) {
                LockSupport.parkNanos(this, endNanos - System.nanoTime());
            }
            try (BackupArchive later = options.open(url)) {
                if (!Objects.equals(
                        timeline.end(), later.named(timeline.name().toString()).end())) {
                    throw new ArchiveException("cannot delete the timeline " + timeline.name()
                            + ": its cluster still writes to it. Stop that cluster, or name another timeline");
                }
            }
        }
    }
}
