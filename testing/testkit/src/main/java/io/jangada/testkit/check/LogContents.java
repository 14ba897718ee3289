package io.jangada.testkit.check;

import io.jangada.core.model.Entry;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogBase;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.LogState;
import io.jangada.core.model.Salvage;
import io.jangada.core.step.WriteBatch;
import io.jangada.core.step.WriteBatch.SalvageFate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The hard state and the log of a node at one moment, with the intact entries after log gaps. */
final class LogContents {
    /** Intact entries between two gaps, or after the last one. */
    private record IntactRange(long firstIndex, List<Slot> slots) {
        long lastIndex() {
            return firstIndex + slots.size() - 1;
        }
    }

    private HardState hardState = HardState.INITIAL;
    private long baseIndex;
    private long baseTerm;
    private final List<Slot> slots = new ArrayList<>();
    private final Deque<IntactRange> rangesAfterGaps = new ArrayDeque<>();
    /** True if the base of the current batch has closed the first gap. */
    private boolean adopted;

    /**
     * Returns the contents of a recovered log. {@code salvage} has the entries of {@link LogState#salvage}, in the same
     * order.
     */
    static LogContents of(LogState state, List<Entry> log, List<Entry> salvage) {
        LogContents image = new LogContents();
        image.hardState = state.hardState();
        image.baseIndex = state.firstIndex() - 1;
        image.baseTerm = state.prevTerm();
        log.forEach(entry -> image.slots.add(Slot.of(entry)));
        int at = 0;
        for (Salvage part : state.salvage()) {
            int length = (int) (part.lastIndex() - part.firstIndex() + 1);
            List<Slot> intact =
                    salvage.subList(at, at + length).stream().map(Slot::of).toList();
            image.rangesAfterGaps.add(new IntactRange(part.firstIndex(), intact));
            at += length;
        }
        return image;
    }

    HardState hardState() {
        return hardState;
    }

    long base() {
        return baseIndex;
    }

    long baseTerm() {
        return baseTerm;
    }

    long last() {
        return baseIndex + slots.size();
    }

    LogPosition lastPosition() {
        return position(last());
    }

    /** Returns the index and term of this entry, from the base to the last one. */
    LogPosition position(long index) {
        return new LogPosition(
                index, index == baseIndex ? baseTerm : slot(index).term());
    }

    boolean holds(long index) {
        return index > baseIndex && index <= last();
    }

    Slot slot(long index) {
        return slots.get((int) (index - baseIndex) - 1);
    }

    /** Returns whether the log may begin after this entry: the log has it, or it may lie in or after a gap. */
    boolean canBeginAfter(long index) {
        return index <= last() || !rangesAfterGaps.isEmpty();
    }

    void apply(WriteBatch batch) {
        hardState(batch);
        begin(batch);
        truncate(batch);
        batch.entries().forEach(this::append);
        settle(batch);
    }

    void hardState(WriteBatch batch) {
        HardState next = batch.hardState();
        if (next != null) {
            hardState = next;
        }
    }

    void begin(WriteBatch batch) {
        adopted = false;
        LogBase base = batch.base();
        if (base == null) {
            return;
        }
        if (base.reset()) {
            slots.clear();
            rangesAfterGaps.clear();
        } else if (base.index() > last()) {
            slots.clear();
            removeRangesUpTo(base.index());
        } else if (base.index() > baseIndex) {
            slots.subList(0, (int) (base.index() - baseIndex)).clear();
        }
        baseIndex = base.index();
        baseTerm = base.term();
        if (batch.salvage() == SalvageFate.ADOPT && joinsFirstRange()) {
            adopt();
        }
    }

    private boolean joinsFirstRange() {
        IntactRange next = rangesAfterGaps.peekFirst();
        return next != null && next.firstIndex() == last() + 1;
    }

    private void adopt() {
        slots.addAll(rangesAfterGaps.removeFirst().slots());
        adopted = true;
    }

    /**
     * Removes the ranges up to this index. The log then begins in or after a gap, and is empty until the entries that
     * follow are adopted.
     */
    private void removeRangesUpTo(long index) {
        while (!rangesAfterGaps.isEmpty() && rangesAfterGaps.getFirst().lastIndex() <= index) {
            rangesAfterGaps.removeFirst();
        }
        IntactRange next = rangesAfterGaps.peekFirst();
        if (next != null && next.firstIndex() <= index) {
            rangesAfterGaps.removeFirst();
            int gone = (int) (index + 1 - next.firstIndex());
            rangesAfterGaps.addFirst(new IntactRange(
                    index + 1, next.slots().subList(gone, next.slots().size())));
        }
    }

    void truncate(WriteBatch batch) {
        if (batch.truncates()) {
            rangesAfterGaps.clear();
            if (batch.truncateAfter() < last()) {
                slots.subList((int) (batch.truncateAfter() - baseIndex), slots.size())
                        .clear();
            }
        }
    }

    void append(Entry entry) {
        slots.add(Slot.of(entry));
    }

    /** Applies the batch's decision about the entries after the first gap. Call this last. */
    void settle(WriteBatch batch) {
        if (batch.salvage() == SalvageFate.DROP) {
            rangesAfterGaps.clear();
        } else if (batch.salvage() == SalvageFate.ADOPT && !adopted) {
            adopt();
        }
    }

    /** Returns why this batch cannot adopt the entries after the first gap; empty if it can. */
    String adoptionFault(WriteBatch batch) {
        if (batch.salvage() != SalvageFate.ADOPT || adopted || joinsFirstRange()) {
            return "";
        }
        IntactRange next = rangesAfterGaps.peekFirst();
        return "adopts the entries after a gap, but "
                + (next == null ? "there are none" : "they begin at " + next.firstIndex())
                + " and the log ends at " + last();
    }

    LogContents copy() {
        LogContents copy = new LogContents();
        copy.hardState = hardState;
        copy.baseIndex = baseIndex;
        copy.baseTerm = baseTerm;
        copy.adopted = adopted;
        copy.slots.addAll(slots);
        copy.rangesAfterGaps.addAll(rangesAfterGaps);
        return copy;
    }

    /** Returns whether both logs are equal wherever they overlap. */
    boolean agreesWith(LogContents other) {
        long from = Math.max(baseIndex, other.baseIndex) + 1;
        long to = Math.min(last(), other.last());
        return from > to
                || slots.subList((int) (from - baseIndex - 1), (int) (to - baseIndex))
                        .equals(other.slots.subList((int) (from - other.baseIndex - 1), (int) (to - other.baseIndex)));
    }

    /** Returns all entries, in the log and after its gaps, by index. */
    Map<Long, Slot> everything() {
        Map<Long, Slot> all = new TreeMap<>();
        for (Slot slot : slots) {
            all.put(baseIndex + all.size() + 1, slot);
        }
        for (IntactRange range : rangesAfterGaps) {
            for (long index = range.firstIndex(); index <= range.lastIndex(); index++) {
                all.put(index, range.slots().get((int) (index - range.firstIndex())));
            }
        }
        return all;
    }

    /**
     * Returns the first entry after a gap that is neither in these logs nor among the entries missing at an earlier
     * start; null if there is none.
     */
    @Nullable
    String firstUnknownAfterGap(List<LogContents> others, Map<Long, Slot> missing) {
        for (IntactRange range : rangesAfterGaps) {
            for (long index = range.firstIndex(); index <= range.lastIndex(); index++) {
                Slot slot = range.slots().get((int) (index - range.firstIndex()));
                long at = index;
                if (!slot.equals(missing.get(at)) && others.stream().noneMatch(other -> other.knows(at, slot))) {
                    return "entry " + index + " (" + slot + ")";
                }
            }
        }
        return null;
    }

    private boolean knows(long index, Slot slot) {
        if (holds(index)) {
            return slot(index).equals(slot);
        }
        return index <= baseIndex
                || rangesAfterGaps.stream()
                        .anyMatch(range -> range.firstIndex() <= index
                                && index <= range.lastIndex()
                                && range.slots()
                                        .get((int) (index - range.firstIndex()))
                                        .equals(slot));
    }

    @Override
    public String toString() {
        String end = slots.isEmpty() ? "" : ", the last of " + slots.get(slots.size() - 1);
        StringBuilder afterGaps = new StringBuilder();
        rangesAfterGaps.forEach(range -> afterGaps
                .append(", after a gap ")
                .append(range.firstIndex())
                .append("..")
                .append(range.lastIndex()));
        return "[term " + hardState.term() + ", vote " + hardState.votedFor() + ", entries " + (baseIndex + 1) + ".."
                + last() + end + afterGaps + "]";
    }
}
