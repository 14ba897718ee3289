package io.jangada.backup.read;

import io.jangada.backup.format.ArchiveObject;
import io.jangada.backup.format.ArchivePoint;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Moments that can all be restored: a full backup and the uninterrupted changes after it.
 *
 * @param fulls the full backups, the oldest first; at least one
 * @param segments the segments after the first full backup, in order
 */
public record ArchiveSpan(List<ArchiveObject> fulls, List<ArchiveObject> segments) {
    public ArchivePoint first() {
        return fulls.get(0).to();
    }

    public ArchivePoint last() {
        ArchivePoint full = fulls.get(fulls.size() - 1).to();
        ArchivePoint changed =
                segments.isEmpty() ? full : segments.get(segments.size() - 1).to();
        return full.index() >= changed.index() ? full : changed;
    }

    /** Returns the segments, and then the full backups. */
    public Stream<ArchiveObject> objects() {
        return Stream.concat(segments.stream(), fulls.stream());
    }

    /** Returns the full backups from which a replay reaches the goal, the newest first. */
    List<ArchiveObject> basesOf(RestoreGoal goal) {
        List<ArchiveObject> bases = new ArrayList<>();
        for (ArchiveObject full : fulls) {
            ArchivePoint at = full.to();
            boolean isBefore = at.index() <= goal.index()
                    && at.timeMillis() <= goal.timeMillis()
                    && at.revision() < goal.revision();
            if (isBefore || bases.isEmpty()) {
                bases.add(0, full);
            }
        }
        return bases;
    }

    List<ArchiveObject> segmentsAfter(ArchivePoint point) {
        return segments.stream()
                .filter(segment -> segment.to().index() > point.index())
                .toList();
    }
}
