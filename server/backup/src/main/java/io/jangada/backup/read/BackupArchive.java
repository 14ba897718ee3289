package io.jangada.backup.read;

import static java.util.Objects.requireNonNull;

import io.jangada.api.spi.Clock;
import io.jangada.backup.format.ArchiveKeys;
import io.jangada.backup.format.ArchiveObject;
import io.jangada.backup.format.ArchivePoint;
import io.jangada.backup.format.ObjectReader;
import io.jangada.backup.format.ParentLink;
import io.jangada.backup.format.PrunedTimelines;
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
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** An archive that is open for reading, with the timelines that it had then. */
public final class BackupArchive implements AutoCloseable {
    private final ArchiveUrl url;
    private final ObjectReader reader;
    private final List<ArchiveTimeline> timelines;
    private final List<ParentLink> recordedEnds;
    private final Set<String> missing = new TreeSet<>();
    private final ForkCheck forks = new ForkCheck(this);

    /** Each timeline with all those that it continues, and itself. */
    private final Map<ArchiveTimeline, Set<ArchiveTimeline>> histories = new HashMap<>();

    private BackupArchive(
            ArchiveUrl url, ObjectReader reader, List<ArchiveTimeline> timelines, List<ParentLink> recordedEnds) {
        this.url = url;
        this.reader = reader;
        this.timelines = timelines;
        this.recordedEnds = recordedEnds;
        timelines.forEach(timeline -> histories.put(timeline, addHistory(timeline, new HashSet<>())));
    }

    /** Lists the archive. Throws {@link ArchiveException} if there is none at this URL. */
    public static BackupArchive open(ArchiveUrl url, ArchiveKeys keys) throws IOException {
        return open(url, ObjectDownloads.parallel(url.open(DiskRoom.ANY)), keys, Clock.SYSTEM);
    }

    /** Lists the archive in the store of these downloads, which it closes. */
    public static BackupArchive open(ArchiveUrl url, ObjectDownloads downloads, ArchiveKeys keys, Clock clock)
            throws IOException {
        ObjectStore objects = downloads.store();
        try {
            List<TimelineName> names = TimelineName.list(objects);
            // An end is recorded after its segment, so this order sees both.
            List<ParentLink> recordedEnds = new ArrayList<>();
            for (TimelineName name : names) {
                recordedEnds.addAll(ParentLink.list(objects, ParentLink.endsFolder(name.toString())));
            }
            List<ArchiveTimeline> timelines = new ArrayList<>();
            for (TimelineName name : names) {
                timelines.add(ArchiveTimeline.read(objects, name, clock));
            }
            List<ParentLink> links = new ArrayList<>(recordedEnds);
            timelines.forEach(timeline -> links.addAll(timeline.parents()));
            timelines.removeIf(timeline -> timeline.end() == null);
            if (timelines.isEmpty()) {
                throw new ArchiveException("there are no backups at " + url + ". Name the backup-url of the servers");
            }
            BackupArchive archive = new BackupArchive(url, new ObjectReader(downloads, keys), timelines, recordedEnds);
            links.forEach(link -> archive.missing.add(link.parent()));
            timelines.forEach(timeline -> archive.missing.remove(timeline.name().toString()));
            if (!archive.missing.isEmpty()) {
                archive.missing.removeAll(PrunedTimelines.list(objects));
            }
            return archive;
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

    /** Returns the ends of chains that any cluster has seen in this timeline. */
    Set<ArchivePoint> recordedEndsOf(ArchiveTimeline timeline) {
        return recordedEnds.stream()
                .filter(link -> link.parent().equals(timeline.name().toString()))
                .map(ParentLink::point)
                .collect(Collectors.toSet());
    }

    /** Returns all timelines, the oldest first. */
    public List<ArchiveTimeline> timelines() {
        return timelines;
    }

    /** Returns the names of the timelines that others refer to, and that have no objects and were not pruned. */
    public Set<String> missingTimelines() {
        return missing;
    }

    ForkCheck forks() {
        return forks;
    }

    /** Returns the whole timeline with the name of this one. */
    ArchiveTimeline listed(ArchiveTimeline timeline) {
        return timelines.stream()
                .filter(each -> each.name().equals(timeline.name()))
                .findFirst()
                .orElse(timeline);
    }

    /** Returns the only timeline whose name contains this text. {@code NAME@ID} selects one of its branches. */
    public ArchiveTimeline named(String text) throws ArchiveException {
        int at = text.indexOf('@');
        if (at >= 0) {
            ArchiveTimeline whole = named(text.substring(0, at));
            return whole.allSegments().stream()
                    .filter(segment -> ArchiveTimeline.branchOf(segment).equals(text.substring(at)))
                    .findFirst()
                    .map(whole::branchTo)
                    .orElseThrow(() -> new ArchiveException("'" + text + "' (--timeline) names no branch. Repeat the"
                            + " command with --timeline " + whole.name() + ", which shows them"));
        }
        List<ArchiveTimeline> found = timelines.stream()
                .filter(timeline -> timeline.name().toString().contains(text))
                .toList();
        if (found.size() != 1) {
            throw ambiguous("'" + text + "' (--timeline) does not name exactly one timeline", timelines);
        }
        return found.get(0);
    }

    /**
     * Returns the timeline with this moment. It never chooses between two histories, because the newer one can be a
     * trial, an old disk image, or empty by mistake.
     *
     * @param cluster the id of the cluster to prefer; 0 for none
     * @throws ArchiveException if the choice is not clear; the message shows the choices
     */
    public ArchiveTimeline timelineOf(RestoreGoal goal, long cluster) throws IOException {
        ArchiveTimeline timeline = choose(goal, cluster);
        forks.requireOneHistory(timeline, goal);
        return timeline;
    }

    private ArchiveTimeline choose(RestoreGoal goal, long cluster) throws ArchiveException {
        List<ArchiveTimeline> possible = where(
                where(timelines, timeline -> timeline.mayHave(goal, cluster)),
                timeline -> timeline.name().cluster() == cluster);
        List<ArchiveTimeline> ends = ends(possible);
        if (histories.values().stream().noneMatch(history -> history.containsAll(possible))) {
            throw ambiguous(url + " has several histories, and " + goal + " does not select one", ends);
        }
        List<ArchiveTimeline> found =
                possible.stream().filter(timeline -> timeline.has(goal)).toList();
        for (int i = 1; goal.hasTime() && i < found.size(); i++) {
            ArchiveObject one = found.get(0).periodOf(goal);
            ArchiveObject other = found.get(i).periodOf(goal);
            if (one.to().index() < other.from().index()
                    || other.to().index() < one.from().index()) {
                throw ArchiveTimeline.wrongClock(goal, List.of(one, other));
            }
        }
        if (!found.isEmpty()) {
            return found.get(0);
        }
        ArchiveTimeline last = where(ends, ArchiveTimeline::isComplete).get(0);
        if (timelines.size() == 1
                || (goal.equals(RestoreGoal.LATEST)
                        ? last.isComplete()
                        : last.endsBefore(goal) && !isContinued(last))) {
            return last;
        }
        throw ambiguous(last.whyNot(goal), timelines);
    }

    /** Returns the timeline with the newest moment among those that no other one continues. */
    public ArchiveTimeline newest() {
        return Collections.max(
                ends(), Comparator.comparingLong(each -> endOf(each).timeMillis()));
    }

    /** Returns the timelines that no other one continues: the last one of each history. */
    public List<ArchiveTimeline> ends() {
        return ends(timelines);
    }

    /** Returns whether another timeline continues this one. */
    public boolean isContinued(ArchiveTimeline timeline) {
        return !ends().contains(listed(timeline));
    }

    private List<ArchiveTimeline> ends(List<ArchiveTimeline> all) {
        return where(all, one -> all.stream().noneMatch(other -> includes(other, one) && !includes(one, other)));
    }

    boolean includes(ArchiveTimeline later, ArchiveTimeline earlier) {
        return requireNonNull(histories.get(later)).contains(earlier);
    }

    private Set<ArchiveTimeline> addHistory(ArchiveTimeline timeline, Set<ArchiveTimeline> history) {
        if (history.add(timeline)) {
            timelines.stream().filter(timeline::continues).forEach(parent -> addHistory(parent, history));
        }
        return history;
    }

    /** Returns the timelines that pass the test, or all if none does. */
    private static List<ArchiveTimeline> where(List<ArchiveTimeline> all, Predicate<ArchiveTimeline> test) {
        return all.stream().anyMatch(test) ? all.stream().filter(test).toList() : all;
    }

    private static ArchivePoint endOf(ArchiveTimeline timeline) {
        return requireNonNull(timeline.end());
    }

    static ArchiveException ambiguous(String problem, List<ArchiveTimeline> candidates) {
        return new ArchiveException(problem + ". See 'jangada backup list', and use --timeline with one of: "
                + candidates.stream()
                        .map(each -> each.choice() + " up to " + each.end() + (each.isComplete() ? "" : ", incomplete"))
                        .collect(Collectors.joining("; ")));
    }

    @Override
    public void close() {
        reader.downloads().close();
    }
}
