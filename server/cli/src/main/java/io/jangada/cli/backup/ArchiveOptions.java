package io.jangada.cli.backup;

import io.jangada.backup.format.ArchiveKeys;
import io.jangada.backup.read.ArchiveTimeline;
import io.jangada.backup.read.BackupArchive;
import io.jangada.backup.read.ReplayReport;
import io.jangada.backup.read.RestoreGoal;
import io.jangada.backup.store.ArchiveException;
import io.jangada.backup.store.ArchiveUrl;
import io.jangada.server.config.ConfigException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that open an archive and select a timeline. */
public final class ArchiveOptions {
    @Option(names = "--identity", paramLabel = "FILE", description = "File with a secret key of age. Can be repeated.")
    private List<Path> identities = new ArrayList<>();

    @Option(
            names = "--timeline",
            paramLabel = "NAME",
            description = "The history of one cluster, if the archive has several. A unique part of its name suffices."
                    + " NAME@ID selects one branch of a timeline that has forked.")
    private @Nullable String timeline;

    boolean isGiven() {
        return timeline != null || !identities.isEmpty();
    }

    /** Returns the name that the option has, or empty. */
    String timelineName() {
        return timeline == null ? "" : timeline;
    }

    BackupArchive open(String url) throws IOException {
        ArchiveUrl parsed;
        ArchiveKeys keys;
        try {
            parsed = ArchiveUrl.parse(url);
            keys = ArchiveKeys.ofSecretFiles(identities);
        } catch (IllegalArgumentException e) {
            throw new ConfigException("Cannot use the URL of the archive: " + e.getMessage() + ".");
        } catch (ArchiveException e) {
            throw new ConfigException(e.getMessage() + ".");
        }
        return BackupArchive.open(parsed, keys);
    }

    /** Returns the named timeline, or else the one with this moment. Says which it is if there are several. */
    public ArchiveTimeline select(BackupArchive archive, RestoreGoal goal, long cluster, ReplayReport report)
            throws IOException {
        return timeline != null
                ? archive.named(timeline)
                : announce(archive, archive.timelineOf(goal, cluster), report);
    }

    /** Returns the named timeline, or else the last one of each history. */
    List<ArchiveTimeline> selectEnds(BackupArchive archive) throws IOException {
        return timeline != null ? List.of(archive.named(timeline)) : archive.ends();
    }

    private static ArchiveTimeline announce(BackupArchive archive, ArchiveTimeline found, ReplayReport report) {
        if (archive.timelines().size() > 1) {
            report.warn("the archive has " + archive.timelines().size() + " timelines, and this command uses "
                    + found.name() + ". 'jangada backup list' shows them, and --timeline selects another one");
        }
        return found;
    }
}
