package io.jangada.backup.write;

import io.jangada.api.spi.Clock;
import io.jangada.backup.format.ArchiveObject;
import io.jangada.backup.format.ArchivePoint;
import io.jangada.backup.store.ObjectStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;

/**
 * Deletes the objects of a timeline that no kept moment needs. Other files and other timelines stay. One thread at a
 * time uses it.
 */
final class Retention {
    /** The number of segments after a full backup that show whether the chain passes through it. */
    private static final int NEIGHBORS = 16;

    /** The number of forward jumps of the clocks that cannot cause an early deletion. */
    private static final int JUMPS = 2;

    private final ObjectStore objects;
    private final ArchiveSettings settings;
    private final Clock clock;
    private final Map<ArchiveObject, Long> firstSeenNanos = new HashMap<>();

    Retention(ObjectStore objects, ArchiveSettings settings, Clock clock) {
        this.objects = objects;
        this.settings = settings;
        this.clock = clock;
    }

    void apply(ArchiveObject head) throws IOException {
        long kept = settings.retention().toMillis();
        if (kept > 0) {
            List<ArchiveObject> fulls = ArchiveObject.fullBackups(objects, head.timeline());
            keepLast(fulls.subList(0, countOlder(fulls, kept)));
        }
    }

    /**
     * Returns the number of full backups that are certainly older than this. Either this process has seen them for so
     * long, or enough others have followed: each counts for one interval at most, however far a clock has jumped.
     */
    private int countOlder(List<ArchiveObject> fulls, long ageMillis) {
        firstSeenNanos.keySet().retainAll(new HashSet<>(fulls));
        long interval = settings.fullInterval().toMillis();
        long later = clock.epochMillis();
        long age = -JUMPS * interval;
        for (int i = fulls.size() - 1; i >= 0; i--) {
            ArchiveObject full = fulls.get(i);
            age += Math.min(interval, later - full.to().timeMillis());
            later = full.to().timeMillis();
            long seen = firstSeenNanos.computeIfAbsent(full, _ -> clock.nanoTime());
            if (Math.max(age, (clock.nanoTime() - seen) / 1_000_000) >= ageMillis) {
                return i + 1;
            }
        }
        return 0;
    }

    /** Deletes the objects that only the moments before the last usable one of these full backups need. */
    void keepLast(List<ArchiveObject> fulls) throws IOException {
        for (int base = fulls.size() - 1; base >= 0; base--) {
            ArchiveObject full = fulls.get(base);
            if (isInChain(full.timeline(), full.to())) {
                delete(full.timeline(), fulls.subList(0, base), full.to().index());
                return;
            }
        }
    }

    /** If two members wrote at the same time, the chain can continue from the segment of the other one. */
    private boolean isInChain(String timeline, ArchivePoint full) throws IOException {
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
    private void delete(String timeline, List<ArchiveObject> fulls, long index) throws IOException {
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
