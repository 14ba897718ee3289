package io.jangada.backup.write;

import io.jangada.backup.format.ArchiveObject;
import io.jangada.backup.format.ArchivePoint;
import io.jangada.backup.store.ObjectStore;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Deletes the objects of a timeline that no kept moment needs. Other files and other timelines stay. */
record Retention(ObjectStore objects, String timeline) {
    /** The number of segments after a full backup that show whether the chain passes through it. */
    private static final int NEIGHBORS = 16;

    /** Keeps the moments of this time; all of them if it is zero. */
    void apply(Duration kept, long now) throws IOException {
        if (!kept.isZero()) {
            deleteBefore(Instant.ofEpochMilli(now).minus(kept));
        }
    }

    /** Deletes the objects that only moments before this time need. */
    void deleteBefore(Instant oldest) throws IOException {
        List<ArchiveObject> fulls = ArchiveObject.fullBackups(objects, timeline);
        int old = (int) fulls.stream()
                .takeWhile(full -> !full.to().time().isAfter(oldest))
                .count();
        for (int base = old - 1; base >= 0; base--) {
            if (isInChain(fulls.get(base).to())) {
                delete(fulls.subList(0, base), fulls.get(base).to().index());
                return;
            }
        }
    }

    /** If two members wrote at the same time, the chain can continue from the segment of the other one. */
    private boolean isInChain(ArchivePoint full) throws IOException {
        List<ArchiveObject> next = new ArrayList<>();
        ArchiveObject.list(
                objects,
                timeline,
                ArchiveObject.Kind.CHANGES,
                full.index() + 1,
                segment -> next.add(segment) && next.size() < NEIGHBORS);
        return next.stream()
                .map(ArchiveObject::from)
                .allMatch(from -> from.index() > full.index() || from.link().equals(full.link()));
    }

    /** Deletes in an order in which an interruption leaves nothing that looks like damage. */
    private void delete(List<ArchiveObject> fulls, long index) throws IOException {
        for (ArchiveObject full : fulls) {
            objects.delete(full.path());
        }
        ArchiveObject.list(objects, timeline, ArchiveObject.Kind.CHANGES, 0, segment -> {
            if (segment.to().index() >= index) {
                return false;
            }
            objects.delete(segment.path());
            return true;
        });
    }
}
