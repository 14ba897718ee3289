package io.jangada.backup.write;

import io.jangada.api.spi.Clock;
import io.jangada.backup.format.ArchiveObject;
import io.jangada.backup.format.ArchivePoint;
import io.jangada.backup.format.ParentLink;
import io.jangada.backup.format.PrunedTimelines;
import io.jangada.backup.format.TimelineName;
import io.jangada.backup.store.ObjectContent;
import io.jangada.backup.store.ObjectStore;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that the kept moments of a cluster have their objects, in its timelines and in those from which its data came.
 * One thread at a time uses it.
 */
final class LostObjects {
    private static final Logger LOG = LoggerFactory.getLogger(LostObjects.class);

    /** The number of recent points that a segment can continue. It bounds the memory of a check. */
    private static final int MAX_POINTS = 10_000;

    private final ObjectStore objects;
    private final ArchiveSettings settings;
    private final Clock clock;
    private final AtomicLong losses = new AtomicLong();
    private final Map<String, Contents> previous = new HashMap<>();

    /** The moments of a timeline before this index are reported as lost. */
    private final Map<String, Long> reported = new HashMap<>();

    /** The timelines that are pruned, or reported as lost. */
    private final Set<String> missing = new HashSet<>();

    /** The objects of a timeline. {@code ends} has the last listed segment of each chain. */
    private record Contents(List<ArchiveObject> fulls, NavigableMap<Long, ArchiveObject> ends, long segments) {
        boolean isExpired(long sinceMillis) {
            return !ends.isEmpty() && ends.lastEntry().getValue().to().timeMillis() <= sinceMillis;
        }
    }

    LostObjects(ObjectStore objects, ArchiveSettings settings, Clock clock) {
        this.objects = objects;
        this.settings = settings;
        this.clock = clock;
    }

    long losses() {
        return losses.get();
    }

    /** Reports losses, and records the ends of the finished chains, which no segment names. */
    void check(ArchiveObject head) throws IOException {
        long kept = settings.retention().toMillis();
        long sinceMillis = kept > 0 ? clock.epochMillis() - kept + ArchivePoint.TOLERANCE_MILLIS : Long.MIN_VALUE;
        Set<ParentLink> recorded = new LinkedHashSet<>();
        Set<ParentLink> recordedEnds = new LinkedHashSet<>();
        List<ArchiveObject> ends = new ArrayList<>();
        for (String timeline : history(head.timeline(), recorded, recordedEnds)) {
            List<ArchivePoint> points = recorded.stream()
                    .filter(link ->
                            link.parent().equals(timeline) && link.point().timeMillis() > sinceMillis)
                    .map(ParentLink::point)
                    .toList();
            Contents before = previous.get(timeline);
            if (timeline.equals(head.timeline())) {
                ends.addAll(checkCurrent(head, points, sinceMillis));
            } else if (before == null || !before.isExpired(sinceMillis) || !points.isEmpty()) {
                Contents contents = list(timeline, Long.MAX_VALUE);
                previous.put(timeline, contents);
                // A timeline that has changed since the last check is being deleted, or its own cluster checks it.
                boolean isSettled = contents.equals(before);
                if (isSettled && (contents.segments > 0 || !contents.fulls.isEmpty())) {
                    checkChains(timeline, contents, points, sinceMillis);
                }
                if (isSettled || before == null) {
                    ends.addAll(contents.ends.values());
                }
            }
        }
        checkTimelines(recorded, head.timeline());
        ends.forEach(end -> recordedEnds.remove(new ParentLink(end.timeline(), end.to())));
        for (ParentLink end : recordedEnds) {
            ArchivePoint point = end.point();
            if (point.timeMillis() > sinceMillis && point.index() > reportedIndex(end.parent()) && isReplaced(end)) {
                reportLossBefore(end.parent(), point);
            }
        }
        // Each timeline has its own records, so that they outlast the deletion of another one.
        String folder = ParentLink.endsFolder(head.timeline());
        Set<ParentLink> own = new HashSet<>(ParentLink.list(objects, folder));
        recordedEnds.removeIf(end -> !end.parent().equals(head.timeline()));
        ends.stream()
                .filter(end -> !end.isPoint())
                .forEach(end -> recordedEnds.add(new ParentLink(end.timeline(), end.to())));
        for (ParentLink link : recordedEnds) {
            if (link.point().timeMillis() > sinceMillis && !own.contains(link)) {
                objects.create(folder + link.name(), ObjectContent.EMPTY);
            }
        }
    }

    /** Returns the timelines of this cluster and their ancestors, and adds the points that they have recorded. */
    private Set<String> history(String own, Set<ParentLink> recorded, Set<ParentLink> recordedEnds) throws IOException {
        Map<String, Long> clusters = new TreeMap<>();
        TimelineName.list(objects).forEach(name -> clusters.put(name.toString(), name.cluster()));
        Set<String> found = new TreeSet<>();
        Queue<String> open = new ArrayDeque<>(List.of(own));
        for (String next = open.poll(); next != null; next = open.poll()) {
            Long cluster = clusters.get(next);
            if (cluster != null && found.add(next)) {
                clusters.keySet().stream()
                        .filter(name -> cluster.equals(clusters.get(name)))
                        .forEach(open::add);
                List<ParentLink> parents = ParentLink.list(objects, ParentLink.folder(next));
                List<ParentLink> ends = ParentLink.list(objects, ParentLink.endsFolder(next));
                recordedEnds.addAll(ends);
                for (List<ParentLink> links : List.of(parents, ends)) {
                    recorded.addAll(links);
                    links.forEach(link -> open.add(link.parent()));
                }
            }
        }
        return found;
    }

    /**
     * Returns whether the segment of a recorded end is missing, and another one has its index. Without that end, the
     * timeline can match an old disk image, which then continues it with another history.
     */
    private boolean isReplaced(ParentLink end) throws IOException {
        ArchivePoint point = end.point().link();
        List<ArchiveObject> next = new ArrayList<>();
        ArchiveObject.list(
                objects,
                end.parent(),
                ArchiveObject.Kind.CHANGES,
                point.index(),
                segment -> next.add(segment) && segment.to().index() == point.index());
        return next.stream().noneMatch(segment -> segment.to().link().equals(point))
                && next.stream().anyMatch(segment -> segment.from().index() < point.index());
    }

    /** Reports each other timeline in these links that has no data, unless an operator has pruned it. */
    private void checkTimelines(Set<ParentLink> links, String own) throws IOException {
        for (String timeline : links.stream().map(ParentLink::parent).distinct().toList()) {
            // A prune writes its record before it deletes the last object, so this order sees one of them.
            if (!timeline.equals(own)
                    && !missing.contains(timeline)
                    && isEmpty(timeline, ArchiveObject.Kind.CHANGES)
                    && isEmpty(timeline, ArchiveObject.Kind.FULL)) {
                if (!PrunedTimelines.list(objects).contains(timeline)) {
                    LOG.warn("{}", PrunedTimelines.describeLoss(timeline));
                    losses.incrementAndGet();
                }
                missing.add(timeline);
            }
        }
    }

    private boolean isEmpty(String timeline, ArchiveObject.Kind kind) throws IOException {
        List<ArchiveObject> first = new ArrayList<>();
        ArchiveObject.list(objects, timeline, kind, 0, object -> !first.add(object));
        return first.isEmpty();
    }

    private Contents list(String timeline, long beforeChain) throws IOException {
        List<ArchiveObject> fulls = ArchiveObject.fullBackups(objects, timeline);
        NavigableMap<Long, ArchiveObject> ends = new TreeMap<>();
        AtomicLong segments = new AtomicLong();
        ArchiveObject.list(objects, timeline, ArchiveObject.Kind.CHANGES, 0, segment -> {
            if (segment.chain() < beforeChain) {
                ends.put(segment.chain(), segment);
                segments.incrementAndGet();
            }
            return segment.to().index() <= beforeChain;
        });
        return new Contents(fulls, ends, segments.get());
    }

    /** Checks the timeline that this cluster writes, and returns the last segment before each of its gaps. */
    private Collection<ArchiveObject> checkCurrent(ArchiveObject head, List<ArchivePoint> points, long sinceMillis)
            throws IOException {
        Contents contents = list(head.timeline(), head.chain());
        List<ArchivePoint> earlier =
                points.stream().filter(point -> point.index() < head.chain()).toList();
        checkChains(head.timeline(), contents, earlier, sinceMillis);
        // The first full backup of the current chain can still be in progress.
        List<ArchiveObject> bases = basesOf(head, contents.fulls);
        if (!bases.isEmpty() && !hasMoments(bases, sinceMillis, head)) {
            reportLossBefore(head.timeline(), bases.get(bases.size() - 1).to());
        }
        return contents.ends.values();
    }

    private void checkChains(String timeline, Contents contents, List<ArchivePoint> points, long sinceMillis)
            throws IOException {
        for (ArchiveObject end : contents.ends.values()) {
            boolean isNeeded = !end.isPoint()
                    && end.to().index() > reportedIndex(timeline)
                    && end.to().timeMillis() > sinceMillis;
            if (isNeeded && !hasMoments(basesOf(end, contents.fulls), sinceMillis, end)) {
                reportLossBefore(timeline, end.to());
            }
        }
        for (ArchivePoint point : points) {
            if (point.index() > reportedIndex(timeline)
                    && contents.ends.headMap(point.index(), true).values().stream()
                            .noneMatch(end -> end.to().index() >= point.index())) {
                reportLossBefore(timeline, point);
            }
        }
    }

    private static List<ArchiveObject> basesOf(ArchiveObject end, List<ArchiveObject> fulls) {
        return fulls.stream()
                .filter(full -> full.chain() == end.chain()
                        && full.to().index() <= end.to().index())
                .toList();
    }

    /** Returns whether a chain has all its moments from this time to its end, except those reported as lost. */
    private boolean hasMoments(List<ArchiveObject> bases, long sinceMillis, ArchiveObject end) throws IOException {
        // A wrong clock can have dated a later backup in the past.
        List<ArchiveObject> early = bases.stream()
                .takeWhile(full -> full.to().index() <= Math.max(end.chain(), reportedIndex(end.timeline()))
                        || full.to().timeMillis() <= sinceMillis)
                .toList();
        return leadsTo(early, end, false);
    }

    private long reportedIndex(String timeline) {
        return reported.getOrDefault(timeline, 0L);
    }

    private void reportLossBefore(String timeline, ArchivePoint point) {
        LOG.warn(
                "the archive lacks objects for moments within backup-retention, in the timeline {} up to {}."
                        + " See 'jangada backup list'",
                timeline,
                point);
        losses.incrementAndGet();
        reported.put(timeline, point.index());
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
}
