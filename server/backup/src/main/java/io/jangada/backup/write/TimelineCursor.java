package io.jangada.backup.write;

import static java.util.Objects.requireNonNull;

import io.jangada.backup.format.ArchiveObject;
import io.jangada.backup.format.ArchivePoint;
import io.jangada.backup.format.ArchivedChange;
import io.jangada.backup.store.ObjectStore;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The end of a timeline, as one member has seen it. The member compares each new segment with its own changes, and
 * continues a timeline only after a match. So a copy of a cluster never writes to the history of the original.
 */
final class TimelineCursor {
    /** The relation between a timeline and the member's history, from the worst to the best. */
    enum Match {
        /** The histories differ. */
        FOREIGN,
        /** The member lacks the changes to compare. */
        UNKNOWN,
        /** The member has the changes after the end. */
        PLAUSIBLE,
        /** As {@link #PLAUSIBLE}, and the member has compared changes. */
        PROVEN
    }

    final String timeline;
    final long secret;

    private final ObjectStore objects;
    private final RecordingStore source;
    private final ArchiveMemory memory;
    private @Nullable ArchiveObject shared;
    private boolean clocksDiffer;
    private @Nullable ArchiveObject head;
    private Match match = Match.UNKNOWN;
    private boolean ahead;
    private boolean headIsListed;

    TimelineCursor(String timeline, long secret, ObjectStore objects, RecordingStore source, ArchiveMemory memory) {
        this.memory = memory;
        this.timeline = timeline;
        this.secret = secret;
        this.objects = objects;
        this.source = source;
    }

    /** Returns the newest segment that this member has applied; null if there is none. */
    @Nullable
    ArchiveObject head() {
        return head;
    }

    /** Returns the newest segment that is a part of this member's history; null if it knows none. */
    @Nullable
    ArchiveObject shared() {
        return shared;
    }

    /** Returns whether the times of the newest segment contradict the time of the cluster. */
    boolean clocksDiffer() {
        return clocksDiffer;
    }

    Match match() {
        return match;
    }

    /** Returns how well this member can use the timeline: as {@link #match}, unless it lacks the next changes. */
    Match rank() {
        return match == Match.FOREIGN
                        || (head != null && source.buffer.covers(head.to().index()))
                ? match
                : Match.UNKNOWN;
    }

    /** Returns whether the timeline has entries that this member has not applied. */
    boolean isAhead() {
        return ahead;
    }

    /** Returns whether this member can write the next segment. */
    boolean canContinue() {
        return !ahead && rank().compareTo(Match.PLAUSIBLE) >= 0;
    }

    /** Reads the names of new segments. Notices if the newest one was deleted. */
    void refresh() throws IOException {
        ahead = false;
        if (match == Match.FOREIGN) {
            return;
        }
        headIsListed = false;
        if (head != null) {
            list(head.to().index());
        }
        if (!headIsListed) {
            head = null;
            List<ArchiveObject> fulls = ArchiveObject.fullBackups(objects, timeline);
            long start = fulls.isEmpty() ? 0 : fulls.get(fulls.size() - 1).to().index();
            ArchiveObject known = memory.newest();
            list(
                    known != null && known.timeline().equals(timeline)
                            ? Math.min(start, known.to().index())
                            : start);
        }
    }

    /**
     * Accepts a foreign timeline again if its newest segment is on this member's branch. The leader can have passed a
     * late upload of another history without seeing it.
     */
    void reconsider() throws IOException {
        if (match != Match.FOREIGN || head == null) {
            return;
        }
        Set<ArchivePoint> foreign = new HashSet<>(Set.of(head.to().link()));
        AtomicReference<ArchiveObject> newest = new AtomicReference<>(head);
        ArchiveObject.list(
                objects, timeline, ArchiveObject.Kind.CHANGES, head.to().index(), segment -> {
                    if (segment.isPoint() || foreign.contains(segment.from().link())) {
                        foreign.add(segment.to().link());
                    }
                    newest.set(segment);
                    return segment.to().index() <= source.lastApplied();
                });
        ArchiveObject last = requireNonNull(newest.get());
        if (!foreign.contains(last.to().link())
                && last.to().index() <= source.lastApplied()
                && compare(last) == Match.PROVEN) {
            written(last);
        }
    }

    private void list(long index) throws IOException {
        ArchiveObject.list(objects, timeline, ArchiveObject.Kind.CHANGES, index, segment -> {
            ahead = segment.to().index() > source.lastApplied();
            if (!ahead && (head == null || segment.name().compareTo(head.name()) > 0)) {
                match = compare(segment);
                // A compacted start has only its revision to compare, which is too little for a link.
                boolean compared = !segment.isPoint()
                        || segment.equals(memory.newest())
                        || segment.to().revision() >= source.store.compactRevision();
                shared = compared && match.compareTo(Match.PLAUSIBLE) >= 0 ? segment : shared;
                head = segment;
            }
            headIsListed |= segment.equals(head);
            return !ahead && match != Match.FOREIGN;
        });
    }

    private Match compare(ArchiveObject segment) throws IOException {
        ArchivePoint to = segment.to();
        clocksDiffer =
                source.clock.isKnown() && to.timeMillis() > source.clock.epochMillis() + ArchivePoint.TOLERANCE_MILLIS;
        Match withoutEvidence = segment.equals(memory.newest()) ? Match.PLAUSIBLE : Match.UNKNOWN;
        if (!source.buffer.covers(segment.from().index())) {
            return withoutEvidence;
        }
        if (segment.isPoint()) {
            Long id = PointIds.ofStart(secret, source.store, to.index(), to.revision());
            if (id != null && id != to.id()) {
                return Match.FOREIGN;
            }
            return fitsRevision(to) ? Match.PLAUSIBLE : withoutEvidence;
        }
        PointIds id = new PointIds(secret, segment.from().id());
        AtomicBoolean proven = new AtomicBoolean(match == Match.PROVEN);
        source.buffer.read(segment.from().index(), to.index(), (change, before) -> {
            clocksDiffer |= before.sinceMillis() < before.untilMillis()
                    && change.timeMillis() > to.timeMillis() + 2 * ArchivePoint.TOLERANCE_MILLIS;
            id.add(change.checksum());
            proven.set(true);
            return true;
        });
        id.add(to.index());
        if (id.finish() != to.id()) {
            return Match.FOREIGN;
        }
        return proven.get() ? Match.PROVEN : fitsRevision(to) ? Match.PLAUSIBLE : withoutEvidence;
    }

    /** Returns whether the next change of this member, or else its state, can follow a point. */
    private boolean fitsRevision(ArchivePoint point) throws IOException {
        long revision = source.store.revision();
        ArchivedChange next = source.buffer.firstChange(point.index(), source.lastApplied());
        long step = (next == null ? revision : next.revision()) - point.revision();
        return step == 0 || (step > 0 && next != null && step <= next.maxRevisionStep());
    }

    /** Records a segment with the changes of this member. */
    void written(ArchiveObject segment) {
        head = segment;
        shared = segment;
        clocksDiffer = false;
        match = segment.isPoint() ? Match.PLAUSIBLE : Match.PROVEN;
    }

    /** Records that the timeline has entries which the cluster has lost, or never had. */
    void reject() {
        match = Match.FOREIGN;
    }
}
