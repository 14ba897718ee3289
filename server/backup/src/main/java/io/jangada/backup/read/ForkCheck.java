package io.jangada.backup.read;

import io.jangada.backup.format.ArchiveObject;
import io.jangada.backup.format.ArchivePoint;
import io.jangada.backup.format.ArchivedChange;
import io.jangada.backup.store.ArchiveException;
import io.jangada.backup.store.StoreUnreachableException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the forks inside timelines. Two members that write at once leave overlapping segments with the same changes. A
 * cluster from old disk images that has not seen the last uploads leaves another history. Not thread-safe.
 */
final class ForkCheck {
    private final BackupArchive archive;
    private final Map<ArchiveTimeline, List<Fork>> forks = new HashMap<>();

    /** Two points of different histories, which are equal at most up to the point {@code shared}. */
    private record Fork(ArchivePoint shared, ArchivePoint one, ArchivePoint other) {
        static Fork of(ArchiveObject first, ArchiveObject other) {
            long millis = Math.min(first.from().timeMillis(), other.from().timeMillis());
            return new Fork(first.from().at(millis), first.to(), other.to());
        }

        String describe(ArchiveTimeline timeline) {
            return "the timeline " + timeline.name() + " has forked, as when a cluster starts from old disk images."
                    + " One branch has " + one + ", and the other " + other;
        }
    }

    ForkCheck(BackupArchive archive) {
        this.archive = archive;
    }

    /** Rejects a moment after a fork inside this timeline, unless the operator has chosen a branch. */
    void requireOneBranch(ArchiveTimeline timeline, RestoreGoal goal) throws IOException {
        if (!timeline.isBranch()) {
            reject(archive.listed(timeline), archive.listed(timeline), goal);
        }
    }

    /** Also rejects a moment after a fork in a related timeline, because this one has only one of its branches. */
    void requireOneHistory(ArchiveTimeline timeline, RestoreGoal goal) throws IOException {
        for (ArchiveTimeline each : related(timeline)) {
            reject(each, timeline, goal);
        }
    }

    private void reject(ArchiveTimeline forked, ArchiveTimeline selected, RestoreGoal goal) throws IOException {
        for (Fork fork : forksOf(forked)) {
            if (!goal.isReachedAt(fork.shared())) {
                Stream<ArchiveTimeline> branches = forked.branchesAfter(fork.shared());
                throw BackupArchive.ambiguous(
                        fork.describe(forked) + ", so " + goal + " does not select one history",
                        Stream.concat(branches, Stream.of(selected).filter(each -> !each.equals(forked)))
                                .toList());
            }
        }
    }

    /** Warns of the first fork in each related timeline, and of the lost ends of this one. */
    void warn(ArchiveTimeline timeline, ReplayReport report) throws IOException {
        ArchiveTimeline listed = archive.listed(timeline);
        for (ArchivePoint end : lostEnds(listed)) {
            report.warn("the timeline " + timeline.name() + " has lost the segment that ends at " + end
                    + ", and possibly earlier ones. A restore can omit their changes, so check your keys and users");
        }
        for (ArchiveTimeline each : related(listed)) {
            // The id of a chain's start covers only a sample of the keys, so both branches can accept that start.
            forksOf(each).stream()
                    .limit(1)
                    .forEach(fork -> report.warn(fork.describe(each) + ". A restore omits one branch, and can mix"
                            + " both if a gap or a new timeline follows. Check the keys and users that have changed"
                            + " since " + fork.shared()));
        }
    }

    private List<ArchiveTimeline> related(ArchiveTimeline timeline) {
        return archive.timelines().stream()
                .filter(each -> each.name().cluster() == timeline.name().cluster() || archive.includes(timeline, each))
                .toList();
    }

    private List<ArchivePoint> lostEnds(ArchiveTimeline timeline) {
        List<ArchivePoint> points = timeline.allSegments().stream()
                .map(segment -> segment.to().link())
                .toList();
        // The retention deletes the oldest segments first.
        return archive.recordedEndsOf(timeline).stream()
                .filter(end ->
                        !points.contains(end.link()) && points.stream().anyMatch(point -> point.index() < end.index()))
                .sorted(Comparator.comparing(ArchivePoint::text))
                .toList();
    }

    /** Returns the forks of a timeline, the earliest first. */
    private List<Fork> forksOf(ArchiveTimeline timeline) throws IOException {
        List<Fork> found = forks.get(timeline);
        if (found == null) {
            List<ArchiveObject> segments = timeline.allSegments();
            found = firstContradiction(segments);
            for (ArchivePoint end : lostEnds(timeline)) {
                // An image has continued the timeline without an overlap. The start of the lost branch is unknown.
                for (ArchiveObject segment : segments) {
                    if (segment.from().index() < end.index()
                            && end.index() <= segment.to().index()) {
                        found.add(0, new Fork(segments.get(0).from(), end, segment.to()));
                    }
                }
            }
            forks.put(timeline, found);
        }
        return found;
    }

    /** Compares each segment with the furthest one before it, which agrees with all others that overlap it. */
    private List<Fork> firstContradiction(List<ArchiveObject> segments) throws IOException {
        Set<ArchivePoint> continued = segments.stream()
                .filter(segment -> !segment.isPoint())
                .map(segment -> segment.from().link())
                .collect(Collectors.toSet());
        List<Fork> found = new ArrayList<>();
        ArchiveObject furthest = null;
        for (ArchiveObject segment : segments) {
            if (furthest != null
                    && (segment.isPoint()
                            ? contradictsStart(
                                    furthest,
                                    segment.to(),
                                    continued.contains(segment.to().link()))
                            : differ(furthest, segment))) {
                found.add(Fork.of(furthest, segment));
                break;
            }
            furthest = furthest == null || segment.to().index() > furthest.to().index() ? segment : furthest;
        }
        return found;
    }

    /**
     * Returns whether the start of a chain can have another history than a segment before it. A start inside that
     * segment has no changes to compare until it is continued. A start after it cannot be older in one history.
     */
    private static boolean contradictsStart(ArchiveObject earlier, ArchivePoint start, boolean isContinued) {
        return start.index() < earlier.to().index()
                ? !isContinued
                : start.timeMillis() < earlier.to().timeMillis() - ArchivePoint.TOLERANCE_MILLIS;
    }

    private boolean differ(ArchiveObject one, ArchiveObject other) throws IOException {
        long after = Math.max(one.from().index(), other.from().index());
        long last = Math.min(one.to().index(), other.to().index());
        try {
            return after < last && hashOf(one, after, last) != hashOf(other, after, last);
        } catch (StoreUnreachableException e) {
            throw e;
        } catch (ArchiveException e) {
            // A restore must not fail because of an object that it does not need, such as one with a lost key.
            return false;
        }
    }

    private long hashOf(ArchiveObject segment, long after, long last) throws IOException {
        return archive.reader().read(segment, _ -> {}, data -> {
            long hash = 0;
            long revision = segment.from().revision();
            ArchivedChange change = ArchivedChange.read(data);
            while (change != null && !change.command().isEmpty() && change.index() <= last) {
                hash = change.index() > after ? 31 * hash + change.checksum() : hash;
                revision = change.revision();
                change = ArchivedChange.read(data);
            }
            return 31 * hash + revision;
        });
    }
}
