package io.jangada.backup.write;

import io.jangada.api.spi.Clock;
import io.jangada.backup.format.ArchiveObject;
import io.jangada.backup.format.ArchivePoint;
import io.jangada.backup.store.ObjectStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that the kept moments of a timeline have their objects, and deletes the other objects. Other files and other
 * timelines stay. One thread at a time uses it.
 */
final class Retention {
    private static final Logger LOG = LoggerFactory.getLogger(Retention.class);

    /** The number of segments after a full backup that show whether the chain passes through it. */
    private static final int NEIGHBORS = 16;

    /** The number of recent points that a segment can continue. It bounds the memory of a check. */
    private static final int MAX_POINTS = 10_000;

    /** The number of forward jumps of the clocks that cannot cause an early deletion. */
    private static final int JUMPS = 2;

    private final ObjectStore objects;
    private final ArchiveSettings settings;
    private final Clock clock;
    private final Map<ArchiveObject, Long> firstSeenNanos = new HashMap<>();
    private final AtomicLong losses = new AtomicLong();

    /** The moments before this index are reported as lost. */
    private long reportedIndex;

    Retention(ObjectStore objects, ArchiveSettings settings, Clock clock) {
        this.objects = objects;
        this.settings = settings;
        this.clock = clock;
    }

    long losses() {
        return losses.get();
    }

    void apply(ArchiveObject head) throws IOException {
        List<ArchiveObject> fulls = ArchiveObject.fullBackups(objects, head.timeline());
        long kept = settings.retention().toMillis();
        long sinceMillis = kept > 0 ? clock.epochMillis() - kept + ArchivePoint.TOLERANCE_MILLIS : Long.MIN_VALUE;
        for (ArchiveObject end : endsOfEarlierChains(head)) {
            boolean isNeeded = !end.isPoint()
                    && end.to().index() > reportedIndex
                    && end.to().timeMillis() > sinceMillis;
            if (isNeeded && !hasMoments(basesOf(end, fulls), sinceMillis, end)) {
                reportLossBefore(end);
            }
        }
        // The first full backup of the current chain can still be in progress.
        List<ArchiveObject> bases = basesOf(head, fulls);
        if (!bases.isEmpty() && !hasMoments(bases, sinceMillis, head)) {
            reportLossBefore(bases.get(bases.size() - 1));
        }
        if (kept > 0) {
            keepLast(fulls.subList(0, countOlder(fulls, kept)));
        }
    }

    /** Returns the last listed segment before each gap. No object records whether further ones have existed. */
    private Collection<ArchiveObject> endsOfEarlierChains(ArchiveObject head) throws IOException {
        Map<Long, ArchiveObject> ends = new TreeMap<>();
        ArchiveObject.list(objects, head.timeline(), ArchiveObject.Kind.CHANGES, 0, segment -> {
            if (segment.chain() < head.chain()) {
                ends.put(segment.chain(), segment);
            }
            return segment.to().index() <= head.chain();
        });
        return ends.values();
    }

    private static List<ArchiveObject> basesOf(ArchiveObject end, List<ArchiveObject> fulls) {
        return fulls.stream()
                .filter(full -> full.chain() == end.chain()
                        && full.to().index() <= end.to().index())
                .toList();
    }

    /** Returns whether a chain has all its moments from this time to its end, except those reported as lost. */
    private boolean hasMoments(List<ArchiveObject> bases, long sinceMillis, ArchiveObject end) throws IOException {
        List<ArchiveObject> early = bases.stream()
                .filter(full -> full.to().index() <= Math.max(end.chain(), reportedIndex)
                        || full.to().timeMillis() <= sinceMillis)
                .toList();
        return leadsTo(early, end, false);
    }

    private void reportLossBefore(ArchiveObject object) {
        LOG.warn("the archive lacks objects for moments within backup-retention. See 'jangada backup list'");
        losses.incrementAndGet();
        reportedIndex = object.to().index();
    }

    /** Returns whether segments lead from one of these full backups to the head, if required with the same keys. */
    boolean leadsTo(List<ArchiveObject> fulls, ArchiveObject head, boolean sameKeys) throws IOException {
        if (fulls.isEmpty()) {
            return false;
        }
        Set<ArchivePoint> starts = fulls.stream().map(full -> full.to().link()).collect(Collectors.toSet());
        Set<ArchivePoint> reached = new LinkedHashSet<>();
        ArchiveObject.list(
                objects, head.timeline(), head.kind(), fulls.get(0).to().index(), segment -> {
                    ArchivePoint from = segment.from().link();
                    if (sameKeys && segment.keys() != fulls.get(0).keys()) {
                        reached.remove(segment.to().link());
                    } else if ((starts.contains(from) || reached.contains(from))
                            && reached.add(segment.to().link())
                            && reached.size() > MAX_POINTS) {
                        reached.remove(reached.iterator().next());
                    }
                    return segment.to().index() <= head.to().index();
                });
        return starts.contains(head.to().link()) || reached.contains(head.to().link());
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
            long seen = firstSeenNanos.computeIfAbsent(full, unused -> clock.nanoTime());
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
