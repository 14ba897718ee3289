package io.jangada.backup.read;

import io.jangada.backup.format.ArchiveObject;
import io.jangada.backup.format.ArchivePoint;
import io.jangada.backup.format.ArchivedChange;
import io.jangada.backup.store.ArchiveException;
import io.jangada.backup.store.StoreUnreachableException;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds a fork inside a timeline. Two members that write at once leave overlapping segments with the same changes. An
 * old disk image that has not seen the last uploads of its cluster leaves some with different changes.
 */
record ForkCheck(BackupArchive archive) {
    /** Two overlapping segments with different changes. The first one does not start after the other. */
    private record ForkedSegments(ArchiveObject first, ArchiveObject other) {
        String describe() {
            return "the timeline " + first.timeline() + " has forked, because a cluster has started from old disk"
                    + " images. One branch has " + first.to() + ", and the other " + other.to();
        }
    }

    /** Warns of the first fork in each timeline of this cluster, and in each one that this timeline continues. */
    void warn(ArchiveTimeline timeline, ReplayReport report) throws IOException {
        ArchiveTimeline listed = archive.named(timeline.name().toString());
        warnOfLostEnds(listed, report);
        for (ArchiveTimeline each : archive.timelines()) {
            boolean related = each.name().cluster() == listed.name().cluster() || archive.includes(listed, each);
            ForkedSegments fork = related ? firstFork(each) : null;
            if (fork != null) {
                report.warn(fork.describe() + ". A restore omits changes, so check the keys and users that have"
                        + " changed since " + fork.first().from());
            }
        }
    }

    /** If the last segments of a branch are deleted, an old disk image can continue the timeline without an overlap. */
    private void warnOfLostEnds(ArchiveTimeline timeline, ReplayReport report) {
        List<ArchivePoint> points = timeline.allSegments().stream()
                .map(segment -> segment.to().link())
                .toList();
        for (ArchivePoint end : archive.recordedEndsOf(timeline)) {
            // The retention deletes the oldest segments first.
            if (!points.contains(end.link()) && points.stream().anyMatch(point -> point.index() < end.index())) {
                report.warn("the timeline " + timeline.name() + " has lost the segment that ends at " + end
                        + ", and possibly earlier ones. A restore can omit their changes,"
                        + " so check your keys and users");
            }
        }
    }

    /**
     * Rejects a moment whose chain has started after a fork. The id of a start covers only a sample of the keys, so one
     * branch can have continued the full backup of the other.
     */
    void requireOneBranch(ArchiveTimeline timeline, RestoreGoal goal) throws IOException {
        List<ArchiveSpan> spans = timeline.has(goal) ? List.of(timeline.spanOf(goal)) : timeline.spans();
        long chain =
                spans.isEmpty() ? 0 : spans.get(spans.size() - 1).fulls().get(0).chain();
        for (ArchiveTimeline each : archive.timelines()) {
            ForkedSegments fork = each.name().cluster() == timeline.name().cluster() ? firstFork(each) : null;
            if (fork != null && fork.first().from().index() < chain) {
                throw new ArchiveException(fork.describe() + ". A restore of " + goal + " can mix both branches."
                        + " Restore a moment up to " + fork.first().from() + ", or accept the risk with --timeline "
                        + timeline.name());
            }
        }
    }

    private @Nullable ForkedSegments firstFork(ArchiveTimeline timeline) throws IOException {
        ArchiveObject furthest = null;
        for (ArchiveObject segment : timeline.allSegments()) {
            if (furthest != null && differ(furthest, segment)) {
                return new ForkedSegments(furthest, segment);
            }
            furthest = furthest == null || segment.to().index() > furthest.to().index() ? segment : furthest;
        }
        return null;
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
        return archive.reader().read(segment, unused -> {}, data -> {
            long hash = 0;
            ArchivedChange change = ArchivedChange.read(data);
            while (change != null && !change.command().isEmpty() && change.index() <= last) {
                hash = change.index() > after ? 31 * hash + change.checksum() : hash;
                change = ArchivedChange.read(data);
            }
            return hash;
        });
    }
}
