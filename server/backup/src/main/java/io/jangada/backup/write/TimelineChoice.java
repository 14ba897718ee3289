package io.jangada.backup.write;

import io.jangada.backup.format.ArchiveObject;
import io.jangada.backup.format.ParentLink;
import io.jangada.backup.format.PrunedTimelines;
import io.jangada.backup.format.TimelineName;
import io.jangada.backup.store.ArchiveUrl;
import io.jangada.backup.store.ObjectContent;
import io.jangada.backup.store.ObjectStore;
import io.jangada.core.membership.Succession;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the timeline of a member among those in an archive, and records how it relates to the others. Not thread-safe.
 */
final class TimelineChoice {
    private static final Logger LOG = LoggerFactory.getLogger(TimelineChoice.class);

    private final ObjectStore objects;
    private final RecordingStore source;
    private final ArchivingMember member;
    private final ArchiveMemory memory;
    private final Map<String, TimelineCursor> cursors = new TreeMap<>();
    private @Nullable ArchiveObject reported;

    TimelineChoice(ObjectStore objects, RecordingStore source, ArchivingMember member, ArchiveUrl url) {
        this.objects = objects;
        this.source = source;
        this.member = member;
        this.memory = new ArchiveMemory(source.disk, url);
    }

    /** Returns the timeline that matches best, and the newest among equal ones; null if none can be this cluster's. */
    @Nullable
    TimelineCursor find(ArchivingMember.Facts facts) throws IOException {
        Map<Integer, Long> secrets = new HashMap<>(Map.of(originOf(secretOf(facts)), secretOf(facts)));
        Succession.predecessorsOf(facts.identity()).forEach(secret -> secrets.put(originOf(secret), secret));
        facts.incarnations().forEach(secret -> secrets.put(originOf(secret), secret));
        List<TimelineCursor> listed = new ArrayList<>();
        for (TimelineName name : TimelineName.list(objects)) {
            Long secret = secrets.get(name.origin());
            if (name.cluster() == facts.cluster() && secret != null) {
                TimelineCursor cursor = cursorOf(name, secret);
                cursor.refresh();
                if (cursor.isAhead() && facts.leads()) {
                    rejectIfStillAhead(cursor);
                }
                listed.add(cursor);
            }
        }
        cursors.values().retainAll(listed);
        if (!facts.leads() && listed.stream().noneMatch(TimelineCursor::canContinue)) {
            for (TimelineCursor cursor : listed) {
                cursor.reconsider();
            }
        }
        return listed.stream()
                .filter(cursor -> cursor.match() != TimelineCursor.Match.FOREIGN)
                .max(Comparator.comparing(
                                (TimelineCursor cursor) -> cursor.secret == facts.identity() && endOf(cursor) > 0)
                        .thenComparing(TimelineCursor::rank)
                        .thenComparingLong(cursor -> cursor.rank() == TimelineCursor.Match.UNKNOWN ? endOf(cursor) : 0)
                        .thenComparing(cursor -> cursor.timeline))
                .orElse(null);
    }

    private static long endOf(@Nullable TimelineCursor cursor) {
        ArchiveObject head = cursor == null ? null : cursor.head();
        return cursor != null && cursor.isAhead()
                ? Long.MAX_VALUE
                : head == null ? 0 : head.to().index();
    }

    /** Returns whether the segment that this member remembers has gone, or a gap follows it. Reports each one once. */
    boolean findsLoss(@Nullable ArchiveObject head) throws IOException {
        ArchiveObject before = memory.newest();
        if (before == null || before.equals(reported)) {
            return false;
        }
        TimelineCursor old = cursors.get(before.timeline());
        boolean lost = old == null
                || old.match() == TimelineCursor.Match.FOREIGN
                || endOf(old) < before.to().index()
                || (head != null
                        && (head.timeline().equals(before.timeline())
                                ? head.chain() > before.chain()
                                : !leadsTo(old, head)));
        if (lost) {
            reported = before;
            LOG.warn("the archive has lost {}, or has a gap after it. See 'jangada backup list'", before.to());
        }
        return lost;
    }

    /** Returns whether the timelines have all changes from the end of this one to the chain of a segment. */
    private boolean leadsTo(TimelineCursor old, ArchiveObject segment) throws IOException {
        long end = endOf(old);
        for (TimelineCursor next : cursors.values()) {
            ArchiveObject head = next.head();
            if (head != null && next.match() != TimelineCursor.Match.FOREIGN && isUnchanged(end, head.chain())) {
                end = Math.max(end, head.to().index());
            }
        }
        return isUnchanged(end, segment.chain());
    }

    private boolean isUnchanged(long after, long upTo) throws IOException {
        return upTo <= after || (source.buffer.covers(after) && source.buffer.firstChange(after, upTo) == null);
    }

    /** Records the points of other timelines that the history of this one includes, and then remembers its end. */
    void record(TimelineCursor current, boolean checksLinks) throws IOException {
        ArchiveObject head = current.shared();
        ArchiveObject before = memory.newest();
        if (head == null || current.isAhead()) {
            return;
        }
        if (checksLinks || before == null || !before.timeline().equals(current.timeline)) {
            link(current, head.to().index());
        }
        memory.remember(head);
    }

    private void link(TimelineCursor current, long index) throws IOException {
        Set<String> missing = new TreeSet<>();
        ParentLink parent = memory.parent;
        // The cluster can have been restored from another archive. A link would report its parent as lost.
        if (parent != null
                && TimelineName.list(objects).stream()
                        .anyMatch(name -> name.toString().equals(parent.parent()))) {
            missing.add(parent.name());
        }
        for (TimelineCursor other : cursors.values()) {
            ArchiveObject shared = other.shared();
            if (!other.equals(current) && shared != null && shared.to().index() <= index) {
                missing.add(new ParentLink(other.timeline, shared.to()).name());
            }
        }
        String folder = ParentLink.folder(current.timeline);
        if (!missing.isEmpty()) {
            objects.list(folder, "", (name, bytes) -> !missing.remove(name) || !missing.isEmpty());
        }
        for (String name : missing) {
            objects.create(folder + name, ObjectContent.EMPTY);
        }
    }

    /** Returns whether the end of the own timeline is encrypted; without one, a newest full backup of any other. */
    boolean isEncrypted(@Nullable ArchiveObject head) throws IOException {
        ArchiveObject own = head == null ? memory.newest() : head;
        boolean found = own != null && own.keys() != 0;
        for (TimelineName name : head == null ? TimelineName.list(objects) : List.<TimelineName>of()) {
            List<ArchiveObject> fulls = ArchiveObject.fullBackups(objects, name.toString());
            found |= !fulls.isEmpty() && fulls.get(fulls.size() - 1).keys() != 0;
        }
        return found;
    }

    /** Only applied entries are archived, so a current member lacks one only if the cluster has gone back in time. */
    private void rejectIfStillAhead(TimelineCursor cursor) throws IOException {
        AtomicLong newest = new AtomicLong();
        ArchiveObject.list(objects, cursor.timeline, ArchiveObject.Kind.CHANGES, source.lastApplied(), segment -> {
            newest.set(segment.to().index());
            return true;
        });
        member.awaitCurrent();
        if (source.lastApplied() < newest.get()) {
            LOG.warn("the timeline {} has changes that this cluster lacks, so it is not continued", cursor.timeline);
            cursor.reject();
        } else {
            cursor.refresh();
        }
    }

    /** Creates a timeline without segments, or returns such a one. */
    TimelineCursor create(ArchivingMember.Facts facts) throws IOException {
        long secret = secretOf(facts);
        // A pruned timeline can leave empty folders. Its record would hide the loss of new objects there.
        Set<String> pruned = PrunedTimelines.list(objects);
        TimelineCursor created = cursors.values().stream()
                .filter(each -> !pruned.contains(each.timeline))
                .filter(each ->
                        each.secret == secret && endOf(each) == 0 && each.match() != TimelineCursor.Match.FOREIGN)
                .findFirst()
                .orElseGet(() -> cursorOf(
                        new TimelineName(source.clock.epochMillis(), facts.cluster(), originOf(secret)), secret));
        FirstUse.writeNote(objects);
        objects.create(ParentLink.folder(created.timeline) + ParentLink.MARKER, ObjectContent.EMPTY);
        link(created, source.lastApplied());
        LOG.info("the archive has the new timeline {}", created.timeline);
        return created;
    }

    private TimelineCursor cursorOf(TimelineName name, long secret) {
        return cursors.computeIfAbsent(
                name.toString(), text -> new TimelineCursor(text, secret, objects, source, memory));
    }

    /** A cluster has no identity until all its first members have met. Meanwhile it has a provisional timeline. */
    private static long secretOf(ArchivingMember.Facts facts) {
        return facts.identity() == 0 ? facts.incarnations().get(0) : facts.identity();
    }

    private static int originOf(long secret) {
        return (int) new PointIds(secret).finish();
    }
}
