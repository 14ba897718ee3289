package io.jangada.core.repair;

import io.jangada.core.model.LogBase;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.LogState;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.Salvage;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.core.model.TermStart;
import io.jangada.core.step.WriteBatch.SalvageFate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The intact entries after the gaps of a damaged log. Each part of them ends at the next gap or at the end of the log.
 *
 * <p>They are not part of the log until the gap before them is filled.
 */
final class EntriesAfterGaps {

    /**
     * The changes on the disk when a snapshot replaces the start of the log.
     *
     * @param base the new base, or null if the log on the disk already starts there
     */
    record Reset(@Nullable LogBase base, SalvageFate fate) {}

    private final Deque<Salvage> parts;

    /**
     * True if the snapshot before the log is missing. Then the disk treats the first part as its log, but this node
     * cannot use it.
     */
    private boolean snapshotMissing;

    private EntriesAfterGaps(Deque<Salvage> parts, boolean snapshotMissing) {
        this.parts = parts;
        this.snapshotMissing = snapshotMissing;
    }

    static EntriesAfterGaps of(LogState log) {
        return new EntriesAfterGaps(new ArrayDeque<>(log.salvage()), false);
    }

    /** Returns the entries of a log whose snapshot is missing: all of them follow a gap. */
    static EntriesAfterGaps withoutSnapshot(LogState log) {
        Deque<Salvage> parts = new ArrayDeque<>();
        if (log.lastIndex() >= log.firstIndex()) {
            parts.add(new Salvage(log.firstIndex(), log.lastIndex(), log.terms(), log.memberships()));
            parts.addAll(log.salvage());
        }
        return new EntriesAfterGaps(parts, true);
    }

    boolean isSnapshotMissing() {
        return snapshotMissing;
    }

    boolean isEmpty() {
        return parts.isEmpty();
    }

    @Nullable
    Salvage first() {
        return parts.peekFirst();
    }

    List<Salvage> all() {
        return List.copyOf(parts);
    }

    /** Returns the last entry of all parts, or index 0 if there is none. */
    LogPosition last() {
        Salvage last = parts.peekLast();
        return last == null ? new LogPosition(0, 0) : last.last();
    }

    /** Returns the part that contains this index, or null. */
    @Nullable
    Salvage partWith(long index) {
        for (Salvage part : parts) {
            if (part.firstIndex() <= index && index <= part.lastIndex()) {
                return part;
            }
        }
        return null;
    }

    /** Returns the last index, at most that of {@code entry}, with the same term; 0 if there is none. */
    long lastSharedWith(LogPosition entry) {
        long shared = 0;
        for (Salvage part : parts) {
            long end = part.lastIndex();
            for (int i = part.terms().size() - 1; i >= 0; i--) {
                TermStart run = part.terms().get(i);
                if (run.term() == entry.term() && run.index() <= entry.index()) {
                    shared = Math.min(end, entry.index());
                }
                end = run.index() - 1;
            }
        }
        return shared;
    }

    static long termAt(Salvage part, long index) {
        long term = 0;
        for (TermStart run : part.terms()) {
            if (run.index() <= index) {
                term = run.term();
            }
        }
        return term;
    }

    /** Removes and returns the first part, which has become part of the log. */
    Salvage removeFirst() {
        snapshotMissing = false;
        return parts.removeFirst();
    }

    void clear() {
        parts.clear();
        snapshotMissing = false;
    }

    /**
     * Keeps only the entries that can continue this new snapshot. Afterwards the first part may follow it directly.
     *
     * <p>In a gap, nothing shows whether the later entries have the same history as the snapshot. If they do not, the
     * snapshot comes from a later term. Then no leader will have these entries, they cannot win an election, and the
     * first append of a leader removes them.
     */
    Reset resetTo(SnapshotMeta snapshot) {
        Salvage first = parts.peekFirst();
        if (first == null || !canContinue(snapshot)) {
            SalvageFate fate = first == null && !snapshotMissing ? SalvageFate.KEEP : SalvageFate.DROP;
            clear();
            return new Reset(new LogBase(snapshot.index(), snapshot.term(), true), fate);
        }
        boolean diskStartsLater = snapshotMissing && first.firstIndex() > snapshot.index();
        removeTo(snapshot.index());
        LogBase base = diskStartsLater ? null : new LogBase(snapshot.index(), snapshot.term(), false);
        boolean follows = parts.getFirst().firstIndex() == snapshot.index() + 1;
        return new Reset(base, follows && !snapshotMissing ? SalvageFate.ADOPT : SalvageFate.KEEP);
    }

    private boolean canContinue(SnapshotMeta snapshot) {
        if (parts.isEmpty() || last().index() <= snapshot.index()) {
            return false;
        }
        Salvage around = partWith(snapshot.index());
        if (around != null) {
            return termAt(around, snapshot.index()) == snapshot.term();
        }
        // The snapshot ends in a gap. Terms never fall along a log.
        for (Salvage part : parts) {
            if (part.firstIndex() > snapshot.index()) {
                return part.first().term() >= snapshot.term();
            }
        }
        return false;
    }

    private void removeTo(long index) {
        while (!parts.isEmpty() && parts.getFirst().lastIndex() <= index) {
            parts.removeFirst();
            snapshotMissing = false;
        }
        Salvage first = parts.peekFirst();
        if (first != null && first.firstIndex() <= index) {
            parts.removeFirst();
            parts.addFirst(startingAt(index + 1, first));
        }
    }

    private static Salvage startingAt(long index, Salvage part) {
        List<TermStart> terms = new ArrayList<>();
        terms.add(new TermStart(index, termAt(part, index)));
        for (TermStart run : part.terms()) {
            if (run.index() > index) {
                terms.add(run);
            }
        }
        List<MembershipAt> memberships = new ArrayList<>(part.memberships());
        memberships.removeIf(at -> at.index() < index);
        return new Salvage(index, part.lastIndex(), terms, memberships);
    }
}
