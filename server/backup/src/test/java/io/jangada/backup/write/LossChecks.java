package io.jangada.backup.write;

import static java.util.Objects.requireNonNull;

import io.jangada.backup.format.ArchiveKeys;
import io.jangada.backup.format.ArchiveObject;
import io.jangada.backup.format.ArchivePoint;
import io.jangada.backup.format.ParentLink;
import io.jangada.backup.read.ArchiveSpan;
import io.jangada.backup.read.ArchiveTimeline;
import io.jangada.backup.read.BackupArchive;
import io.jangada.testkit.disk.SimDisk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.stream.Stream;

/** The last phase of a simulation: deletes objects of finished chains, and requires that a new leader reports each. */
final class LossChecks {
    private static final long TWO_CHECKS_MILLIS = 80_000;

    private final ArchiveSimulation world;
    private final NavigableMap<String, SimulatedBucket.Stored> objects;

    LossChecks(ArchiveSimulation world) {
        this.world = world;
        this.objects = world.bucket.objects;
    }

    void run() throws IOException {
        boolean keepsAll = world.retention.isZero() || world.retention.toMinutes() > 10;
        loseTimelines();
        if (!keepsAll) {
            return;
        }
        boolean alertOfFaults = world.gapAlert;
        for (int i = 0; i < 3 && world.has(ArchiveSimulation.Trouble.SMALL_BUFFER); i++) {
            causeGap();
        }
        if (!neededObjects().isEmpty()) {
            loseObjects();
        }
        world.gapAlert = alertOfFaults;
    }

    /** Deletes each timeline that the current one names as a parent, first without and then with a prune. */
    private void loseTimelines() throws IOException {
        Map<String, SimulatedBucket.Stored> all = Map.copyOf(objects);
        try (BackupArchive archive = world.checks.open(ArchiveKeys.NONE)) {
            // The report of an earlier fault would hide a missing one.
            List<ParentLink> parents = reports(newLeader())
                    ? List.of()
                    : archive.named(head().timeline()).parents();
            for (ParentLink link : parents) {
                objects.keySet().removeIf(name -> name.startsWith(link.parent()));
                if (!reports(newLeader())) {
                    throw new AssertionError("no member reports the loss of the timeline " + link.parent());
                }
                requireListedAsMissing(link.parent(), true);
                objects.putAll(all);
                archive.named(link.parent()).delete(world.bucket.forOperator(), world.checks);
                if (reports(newLeader())) {
                    throw new AssertionError("a member reports the pruned timeline " + link.parent());
                }
                requireListedAsMissing(link.parent(), false);
                objects.keySet().retainAll(all.keySet());
                objects.putAll(all);
                world.checks.lostTimelines++;
            }
        }
    }

    /** Checks the report of {@code jangada backup list}, also before a leader has recorded the ends of chains. */
    private void requireListedAsMissing(String timeline, boolean expected) throws IOException {
        objects.keySet().removeIf(name -> name.startsWith(ParentLink.endsFolder(name.split("/")[0])));
        try (BackupArchive archive = world.checks.open(ArchiveKeys.NONE)) {
            if (archive.missingTimelines().contains(timeline) != expected) {
                throw new AssertionError(
                        "the list " + (expected ? "omits the lost" : "reports the pruned") + " timeline " + timeline);
            }
        }
    }

    /** Overflows the buffers during an outage. Members that lose their buffers too start an unlinked timeline. */
    private void causeGap() throws IOException {
        world.cluster.hosts.forEach(host -> host.service = SimulatedBucket.Service.UNREACHABLE);
        propose(80);
        if (world.chance.chance(0.3)) {
            for (SimulatedCluster.Host host : world.cluster.hosts) {
                host.flushed = SimulatedCluster.Flushed.of(requireNonNull(host.process).store);
                host.kill();
                host.buffer = new SimDisk("buffer");
            }
            world.cluster.start();
        }
        world.cluster.hosts.forEach(host -> host.service = SimulatedBucket.Service.NORMAL);
        world.pass(15_000);
        propose(8);
    }

    private void propose(int commands) {
        for (int i = 0; i < commands; i++) {
            world.propose(world.cluster);
            world.pass(200);
        }
    }

    private void loseObjects() throws IOException {
        world.pass(TWO_CHECKS_MILLIS);
        List<ArchiveObject> needed = neededObjects();
        world.cluster.hosts.forEach(SimulatedCluster.Host::kill);
        // The report of an earlier fault would hide a missing one.
        if (!needed.isEmpty() && !reports(newLeader())) {
            for (ArchiveObject object : needed) {
                loseInTurn(object, needed);
            }
            ArchiveObject lost = world.chance.pick(needed);
            objects.remove(lost.path());
            world.gapAlert = false;
            world.cluster.start();
            world.pass(TWO_CHECKS_MILLIS);
            require(world.gapAlert, lost);
        }
    }

    /** Deletes an object and then one of a later chain, and puts both back. */
    private void loseInTurn(ArchiveObject first, List<ArchiveObject> needed) throws IOException {
        Map<String, SimulatedBucket.Stored> all = Map.copyOf(objects);
        Stream<ArchiveObject> later = needed.stream()
                .filter(other -> other.timeline().equals(first.timeline())
                        && other.chain() > first.to().index());
        LostObjects leader = newLeader();
        for (ArchiveObject lost :
                Stream.concat(Stream.of(first), later.limit(1)).toList()) {
            objects.remove(lost.path());
            require(reports(leader), lost);
        }
        objects.putAll(all);
    }

    private LostObjects newLeader() {
        return new LostObjects(world.bucket.withoutWrites(), world.settings(false), world);
    }

    private ArchiveObject head() {
        String[] path = objects.entrySet().stream()
                .filter(entry -> entry.getKey().contains("/changes/")
                        && entry.getValue().writer().equals(world.cluster))
                .max(Comparator.comparingLong(entry -> entry.getValue().millis()))
                .orElseThrow()
                .getKey()
                .split("/");
        return requireNonNull(ArchiveObject.parse(path[0], ArchiveObject.Kind.CHANGES, path[2]));
    }

    private boolean reports(LostObjects leader) throws IOException {
        ArchiveObject head = head();
        long before = leader.losses();
        leader.check(head);
        leader.check(head);
        return leader.losses() > before;
    }

    /** Returns the first and last objects of the finished chains of this cluster and its ancestors. */
    private List<ArchiveObject> neededObjects() throws IOException {
        SimulatedHistory.Step last = world.cluster.leader().orElseThrow().step;
        List<ArchiveObject> needed = new ArrayList<>();
        try (BackupArchive archive = world.checks.open(ArchiveKeys.NONE)) {
            for (ArchiveTimeline timeline : archive.timelines()) {
                for (ArchiveSpan span : timeline.spans()) {
                    List<ArchiveObject> segments = span.segments();
                    if (!segments.isEmpty() && span.last().revision() != last.revision && !looksExpired(timeline)) {
                        needed.addAll(List.of(span.fulls().get(0), segments.get(0), segments.get(segments.size() - 1)));
                    }
                }
            }
        }
        needed.removeIf(object -> {
            SimulatedBucket.Stored stored = requireNonNull(objects.get(object.path()));
            boolean isOfAncestor = !stored.writer().isDrill && last.includes(stored.step());
            return (stored.writer().id != world.cluster.id && !isOfAncestor) || hasTwin(object);
        });
        return needed;
    }

    /** Returns whether a wrong clock has dated objects before the retention. No member can know their true age. */
    private boolean looksExpired(ArchiveTimeline timeline) {
        return !world.retention.isZero()
                && Stream.concat(
                                timeline.spans().stream()
                                        .flatMap(ArchiveSpan::objects)
                                        .map(ArchiveObject::to),
                                Stream.ofNullable(timeline.end()))
                        .anyMatch(point -> point.timeMillis() < ArchiveSimulation.START_MILLIS);
    }

    /** Returns whether a second member has written an object that ends at the same entry. */
    private boolean hasTwin(ArchiveObject object) {
        String prefix = object.kind().folder(object.timeline())
                + ArchivePoint.namesAt(object.to().index());
        return objects.keySet().stream().filter(name -> name.startsWith(prefix)).count() > 1;
    }

    private static void require(boolean isReported, ArchiveObject lost) {
        if (!isReported) {
            throw new AssertionError("no member reports the loss of " + lost.path());
        }
    }
}
