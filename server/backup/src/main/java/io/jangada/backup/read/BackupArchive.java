package io.jangada.backup.read;

import io.jangada.backup.format.ArchiveKeys;
import io.jangada.backup.format.ArchivePoint;
import io.jangada.backup.format.ObjectReader;
import io.jangada.backup.format.TimelineName;
import io.jangada.backup.store.ArchiveException;
import io.jangada.backup.store.ArchiveUrl;
import io.jangada.backup.store.DiskRoom;
import io.jangada.backup.store.ObjectDownloads;
import io.jangada.backup.store.ObjectStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** An archive that is open for reading, with the timelines that it had then. */
public final class BackupArchive implements AutoCloseable {
    private final ArchiveUrl url;
    private final ObjectReader reader;
    private final List<ArchiveTimeline> timelines;

    private BackupArchive(ArchiveUrl url, ObjectReader reader, List<ArchiveTimeline> timelines) {
        this.url = url;
        this.reader = reader;
        this.timelines = timelines;
    }

    /** Lists the archive. Throws {@link ArchiveException} if there is none at this URL. */
    public static BackupArchive open(ArchiveUrl url, ArchiveKeys keys) throws IOException {
        ObjectStore objects = url.open(DiskRoom.ANY);
        try {
            List<ArchiveTimeline> timelines = new ArrayList<>();
            for (TimelineName name : TimelineName.list(objects)) {
                timelines.add(ArchiveTimeline.read(objects, name));
            }
            if (timelines.isEmpty()) {
                throw new ArchiveException("there are no backups at " + url + ". Name the backup-url of the servers");
            }
            return new BackupArchive(url, new ObjectReader(ObjectDownloads.parallel(objects), keys), timelines);
        } catch (Throwable e) {
            objects.close();
            throw e;
        }
    }

    public ArchiveUrl url() {
        return url;
    }

    ObjectReader reader() {
        return reader;
    }

    /** Returns all timelines, the oldest first. */
    public List<ArchiveTimeline> timelines() {
        return timelines;
    }

    /** Returns the only timeline whose name contains this text. */
    public ArchiveTimeline named(String text) throws ArchiveException {
        List<ArchiveTimeline> found = timelines.stream()
                .filter(timeline -> timeline.name().toString().contains(text))
                .toList();
        if (found.size() != 1) {
            throw ambiguous("'" + text + "' (--timeline) does not name exactly one timeline", timelines);
        }
        return found.get(0);
    }

    /**
     * Returns the timeline with this moment. It never chooses between two clusters, because the newer one can be a
     * trial, or empty by mistake.
     *
     * @param cluster the id of the cluster to prefer; 0 for none
     * @throws ArchiveException if the choice is not clear, or the moment is between two timelines of a cluster
     */
    public ArchiveTimeline timelineOf(RestoreGoal goal, long cluster) throws ArchiveException {
        List<ArchiveTimeline> usable =
                where(timelines, timeline -> !timeline.spans().isEmpty());
        List<ArchiveTimeline> started = where(
                where(usable, timeline -> hasStarted(timeline, goal)),
                timeline -> timeline.name().cluster() == cluster);
        List<ArchiveTimeline> found = goal.hasRevision()
                ? where(started, timeline -> endOf(timeline).revision() >= goal.revision())
                : where(started, timeline -> started.stream().noneMatch(other -> follows(other, timeline)));
        if (found.size() > 1) {
            throw ambiguous(url + " has several timelines, and " + goal + " does not select one", found);
        }
        ArchiveTimeline only = found.get(0);
        if (!goal.hasRevision() && goal.timeMillis() > endOf(only).timeMillis() && isContinued(only)) {
            throw new ArchiveException("cannot restore " + goal + ": the archive has a gap after the timeline "
                    + only.name() + ". " + ArchiveTimeline.latestRestorable(endOf(only)));
        }
        return only;
    }

    /** Returns the timeline with the newest moment. */
    public ArchiveTimeline newest() {
        return Collections.max(
                timelines, Comparator.comparingLong(each -> endOf(each).timeMillis()));
    }

    /** Returns whether the cluster of this timeline has left it for another one. */
    public boolean isContinued(ArchiveTimeline timeline) {
        return timelines.stream().anyMatch(other -> follows(other, timeline));
    }

    private static boolean follows(ArchiveTimeline later, ArchiveTimeline earlier) {
        TimelineName name = later.name();
        return name.cluster() == earlier.name().cluster()
                && name.origin() == earlier.name().origin()
                && name.createdMillis()
                        > Math.max(
                                earlier.name().createdMillis(), endOf(earlier).timeMillis());
    }

    /** Returns the timelines that pass the test, or all if none does. */
    private static List<ArchiveTimeline> where(List<ArchiveTimeline> all, Predicate<ArchiveTimeline> test) {
        return all.stream().anyMatch(test) ? all.stream().filter(test).toList() : all;
    }

    private static boolean hasStarted(ArchiveTimeline timeline, RestoreGoal goal) {
        return timeline.name().createdMillis() <= goal.timeMillis()
                && timeline.spans().stream().anyMatch(span -> span.first().revision() <= goal.revision());
    }

    private static ArchivePoint endOf(ArchiveTimeline timeline) {
        return Objects.requireNonNullElse(timeline.end(), new ArchivePoint(0, 0, 0, 0));
    }

    private static ArchiveException ambiguous(String problem, List<ArchiveTimeline> candidates) {
        return new ArchiveException(problem + ". See 'jangada backup list', and use --timeline with one of: "
                + candidates.stream().map(each -> each.name().toString()).collect(Collectors.joining(", ")));
    }

    /** Returns the highest revision that a client of any of these clusters is known to have seen. */
    long highestRevision() {
        return timelines.stream()
                .mapToLong(each -> endOf(each).revision())
                .max()
                .orElse(0);
    }

    @Override
    public void close() {
        reader.downloads().close();
    }
}
