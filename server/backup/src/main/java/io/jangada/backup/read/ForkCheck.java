package io.jangada.backup.read;

import io.jangada.backup.format.ArchiveObject;
import io.jangada.backup.format.ArchivedChange;
import io.jangada.backup.store.ArchiveException;
import io.jangada.backup.store.StoreUnreachableException;
import java.io.IOException;
import java.util.List;

/**
 * Finds a fork inside a timeline. Two members that write at once leave overlapping segments with the same changes. An
 * old disk image that has not seen the last uploads of its cluster leaves some with different changes.
 */
record ForkCheck(BackupArchive archive, ReplayReport report) {
    /** Warns of the first fork in each timeline of this cluster, and in each one that this timeline continues. */
    void warn(ArchiveTimeline timeline) throws IOException {
        ArchiveTimeline listed = archive.named(timeline.name().toString());
        for (ArchiveTimeline each : archive.timelines()) {
            if (each.name().cluster() == listed.name().cluster() || archive.includes(listed, each)) {
                compare(each.allSegments());
            }
        }
    }

    private void compare(List<ArchiveObject> segments) throws IOException {
        ArchiveObject furthest = null;
        for (ArchiveObject segment : segments) {
            if (furthest != null && differ(furthest, segment)) {
                report.warn("the timeline " + segment.timeline() + " has forked, because a cluster has started from"
                        + " old disk images. One branch has " + furthest.to() + ", and the other " + segment.to()
                        + ". A restore omits one of them, so check the keys that have changed since "
                        + furthest.from());
                return;
            }
            furthest = furthest == null || segment.to().index() > furthest.to().index() ? segment : furthest;
        }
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
