package io.jangada.storage.index;

import io.jangada.core.model.Entry;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogState;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.Promised;
import io.jangada.core.model.Salvage;
import io.jangada.core.model.TermStart;
import io.jangada.storage.format.LogSummary;
import io.jangada.storage.format.TruncationSummary;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Maps each entry to its segment, or to memory while its record is not written yet.
 *
 * <p>The log starts after its <em>base</em>, whose index is 0 before the first compaction. If damage left gaps, the
 * index also contains the intact entries after each gap, as separate ranges in ascending order.
 *
 * <p>Thread-safe. Only the journal thread modifies the index.
 */
public final class LogIndex {

    /**
     * The location of an entry.
     *
     * @param generation changes each time entries are removed; locations with different generations can belong to
     *     different histories of the log
     * @param entries the entry and its successors if they are in memory
     * @param segment the segment to read, 0 if the entries are in memory or do not exist
     * @param position the offset at which to start reading
     * @param lastIndex the last entry to take from the records there
     */
    public record Location(long generation, List<Entry> entries, long segment, long position, long lastIndex) {}

    /** Consecutive entries in one segment. */
    public record Span(long firstIndex, long lastIndex) {}

    private final boolean shared;
    private final EntryRange log;
    private final List<EntryRange> afterGaps = new ArrayList<>();
    private final UnwrittenEntries unwritten = new UnwrittenEntries();
    private long generation;

    /** Creates an empty index. In a shared log, the records of other groups lie between those of this one. */
    public LogIndex(boolean shared) {
        this.shared = shared;
        this.log = new EntryRange(0, 0, shared);
    }

    public synchronized long lastIndex() {
        return log.lastIndex();
    }

    public synchronized long baseIndex() {
        return log.baseIndex();
    }

    /** Returns the term of the last entry, or of the base if the log is empty. */
    public synchronized long lastTerm() {
        return log.lastTerm();
    }

    /** Returns the term of this entry or of the base, 0 if the log does not contain it. */
    public synchronized long termOf(long index) {
        return log.termOf(index);
    }

    /** Returns the term of this entry, of the base, or of an entry after a gap, 0 if it is unknown. */
    public synchronized long termAnywhere(long index) {
        EntryRange range = afterGaps.isEmpty() ? null : rangeAfterGapWith(index);
        return range != null ? range.termOf(index) : log.termOf(index);
    }

    /**
     * Returns the first segment that contains entries, including those after gaps.
     *
     * @param current the segment that is being written, which is the result if there are no entries
     */
    public synchronized long firstSegment(long current) {
        long first = log.firstSegment(current);
        for (EntryRange range : afterGaps) {
            first = range.firstSegment(first);
        }
        return first;
    }

    /** Returns an estimate of the disk space that all entries need. */
    public synchronized long liveBytes() {
        return log.liveBytes()
                + (afterGaps.isEmpty()
                        ? 0
                        : afterGaps.stream().mapToLong(EntryRange::liveBytes).sum());
    }

    /** Returns the first entries after this index that are in this segment, or null if there are none. */
    public synchronized @Nullable Span firstSpanIn(long segment, long after) {
        Extent extent = log.firstExtentIn(segment, after);
        for (int i = 0; extent == null && i < afterGaps.size(); i++) {
            extent = afterGaps.get(i).firstExtentIn(segment, after);
        }
        return extent == null ? null : new Span(Math.max(after + 1, extent.firstIndex()), extent.lastIndex());
    }

    /** Returns the first entry from this index on, also after a gap, or {@link Long#MAX_VALUE}. */
    public synchronized long firstEntryFrom(long index) {
        return Stream.concat(Stream.of(log), afterGaps.stream())
                .filter(range -> !range.isEmpty() && range.lastIndex() >= index)
                .mapToLong(range -> Math.max(index, range.firstIndex()))
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }

    /** Sets a new location, which must be written, for the first entries of a {@link Span}. */
    public synchronized void move(long first, int count, RecordPlace place) {
        EntryRange afterGap = rangeAfterGapWith(first);
        (afterGap != null ? afterGap : log).move(first, count, place);
    }

    /** Replaces these entries by a gap. They must be consecutive entries of the log, or be after a gap. */
    public synchronized void lose(long first, long last) {
        endAt(first - 1);
        removeAfterGap(first, last);
    }

    /**
     * Returns the log as the protocol sees it.
     *
     * @param memberships the membership entries by index; those outside the log and its ranges are ignored
     */
    public synchronized LogState state(
            HardState hardState, NavigableMap<Long, MembershipAt> memberships, Promised promised) {
        return new LogState(
                hardState,
                log.firstIndex(),
                log.lastIndex(),
                log.baseTerm(),
                log.terms(),
                membershipsOf(log, memberships),
                promised,
                salvage(memberships));
    }

    /** Returns the intact entries after each gap. */
    public synchronized List<Salvage> salvage(NavigableMap<Long, MembershipAt> memberships) {
        return afterGaps.stream()
                .map(range -> new Salvage(
                        range.firstIndex(), range.lastIndex(), range.terms(), membershipsOf(range, memberships)))
                .toList();
    }

    private static List<MembershipAt> membershipsOf(EntryRange range, NavigableMap<Long, MembershipAt> all) {
        return List.copyOf(
                all.subMap(range.baseIndex(), false, range.lastIndex(), true).values());
    }

    /** Returns the summary of the log without the entries after gaps. */
    public synchronized LogSummary summary(HardState hardState, TruncationSummary truncation) {
        return new LogSummary(
                log.lastIndex(),
                log.lastTerm(),
                log.runStart(),
                log.fingerprint(),
                hardState,
                log.baseIndex(),
                log.baseTerm(),
                truncation);
    }

    /** Returns whether intact entries after a gap exist. */
    public synchronized boolean hasEntriesAfterGap() {
        return !afterGaps.isEmpty();
    }

    /** Returns the last index after a compaction up to this base, which may close a gap. */
    public synchronized long lastIndexWithBase(long base) {
        if (base <= log.lastIndex()) {
            return log.lastIndex();
        }
        EntryRange range = rangeContinuing(base);
        return range != null ? range.lastIndex() : base;
    }

    /**
     * Returns the first intact entry after a gap that remains after a compaction up to this base, or
     * {@link Long#MAX_VALUE}.
     */
    public synchronized long firstAfterGapWithBase(long base) {
        for (EntryRange range : afterGaps) {
            if (base <= log.lastIndex() || range.baseIndex() > base) {
                return range.firstIndex();
            }
        }
        return Long.MAX_VALUE;
    }

    /** Returns whether a compaction up to this base closes a gap, so that the entries after it continue the log. */
    public synchronized boolean closesGap(long base) {
        return base > log.lastIndex() && rangeContinuing(base) != null;
    }

    /** Returns the range after a gap that contains the entry after this one. */
    private @Nullable EntryRange rangeContinuing(long base) {
        for (EntryRange range : afterGaps) {
            if (range.baseIndex() <= base && base < range.lastIndex()) {
                return range;
            }
        }
        return null;
    }

    /** Returns whether this entry is missing and an intact entry follows it. */
    public synchronized boolean isInGap(long entry) {
        return entry > log.lastIndex()
                && rangeAfterGapWith(entry) == null
                && !afterGaps.isEmpty()
                && entry < afterGaps.get(afterGaps.size() - 1).firstIndex();
    }

    /** Returns the first intact entry after the first gap, or {@link Long#MAX_VALUE}. */
    public synchronized long firstAfterGap() {
        return afterGaps.isEmpty() ? Long.MAX_VALUE : afterGaps.get(0).firstIndex();
    }

    /** Appends the entries of the record at this location. */
    public synchronized void append(RecordPlace place, long term, int count) {
        log.append(place, term, count);
        removeAfterGapUpTo(log.lastIndex());
    }

    /**
     * Adds the entries of the record at this location after a gap. They replace known entries with the same indexes;
     * later entries remain.
     */
    public synchronized void appendAfterGap(RecordPlace place, long firstIndex, long term, int count) {
        int at = removeAfterGap(firstIndex, firstIndex + count - 1);
        EntryRange before = at == 0 ? null : afterGaps.get(at - 1);
        if (before == null || before.lastIndex() != firstIndex - 1) {
            before = new EntryRange(firstIndex - 1, 0, shared);
            afterGaps.add(at, before);
        }
        before.append(place, term, count);
    }

    /** Removes these entries from the ranges after gaps, and returns the number of ranges before them. */
    private int removeAfterGap(long first, long last) {
        int at = 0;
        while (at < afterGaps.size() && afterGaps.get(at).baseIndex() < last) {
            EntryRange range = afterGaps.get(at);
            if (range.lastIndex() > last) {
                afterGaps.add(at + 1, range.copyAfter(last));
            }
            if (range.lastIndex() >= first) {
                range.truncate(Math.max(range.baseIndex(), first - 1));
                generation++;
            }
            if (range.isEmpty()) {
                afterGaps.remove(at);
            } else {
                at++;
            }
        }
        return at;
    }

    /** Appends entries that exist only in memory, and will be written to this location. The list must not change. */
    public synchronized void appendUnwritten(RecordPlace place, List<Entry> entries) {
        append(place, entries.get(0).term(), entries.size());
        unwritten.add(entries);
    }

    /** Declares that all entries have been written to their segments. */
    public synchronized void written() {
        unwritten.clear();
    }

    /** Declares that the next record does not directly follow the previous one in the segment. */
    public synchronized void interrupt() {
        log.interrupt();
        afterGaps.forEach(EntryRange::interrupt);
    }

    /** Removes all entries after this index, including those after gaps. */
    public synchronized void truncate(long after) {
        if (after < log.lastIndex()) {
            unwritten.truncate(after);
        }
        truncateAfterGaps(after);
        if (after <= log.lastIndex()) {
            log.truncate(after);
        }
        generation++;
    }

    /** Removes the entries after this index from the ranges after gaps. */
    public synchronized void truncateAfterGaps(long after) {
        while (!afterGaps.isEmpty() && afterGaps.get(afterGaps.size() - 1).baseIndex() >= after) {
            afterGaps.remove(afterGaps.size() - 1);
            generation++;
        }
        EntryRange last = afterGaps.isEmpty() ? null : afterGaps.get(afterGaps.size() - 1);
        if (last != null && last.lastIndex() > after) {
            last.truncate(after);
            generation++;
        }
    }

    /**
     * Removes the entries up to this one, which has this term. If it closes the first gap, the entries after the gap
     * continue the log.
     */
    public synchronized void compact(long index, long term) {
        if (index <= log.lastIndex()) {
            log.compact(index, term);
            return;
        }
        log.reset(index, term);
        unwritten.clear();
        removeAfterGapUpTo(index);
        if (firstAfterGap() == index + 1) {
            log.append(afterGaps.remove(0));
        }
    }

    /** Removes the entries up to this index from the ranges after gaps. */
    private void removeAfterGapUpTo(long index) {
        while (!afterGaps.isEmpty() && afterGaps.get(0).lastIndex() <= index) {
            afterGaps.remove(0);
        }
        if (!afterGaps.isEmpty() && afterGaps.get(0).baseIndex() < index) {
            afterGaps.get(0).compact(index, afterGaps.get(0).termOf(index));
        }
    }

    /** Removes all entries. The next one follows this index. */
    public synchronized void reset(long index, long term) {
        log.reset(index, term);
        afterGaps.clear();
        unwritten.clear();
        generation++;
    }

    /** Continues the log with the entries after the first gap. All entries must have been {@link #written}. */
    public synchronized void adopt() {
        log.append(afterGaps.remove(0));
    }

    /** Discards the intact entries after gaps. */
    public synchronized void discardAfterGaps() {
        if (!afterGaps.isEmpty()) {
            afterGaps.clear();
            generation++;
        }
    }

    /** Ends the log at this index, and keeps later entries as the first range after a gap. */
    public synchronized void endAt(long index) {
        if (index < log.baseIndex() || index >= log.lastIndex()) {
            return;
        }
        afterGaps.add(0, log.copyAfter(index));
        log.truncate(index);
        generation++;
    }

    /**
     * Returns whether the known terms before the last run of the other log are the terms of that log, according to its
     * fingerprint.
     */
    public synchronized boolean matches(LogSummary other) {
        long sum = LogSummary.mix(other.runStart(), other.lastTerm());
        long termBefore = -1;
        for (TermStart run : allRuns()) {
            boolean continues = run.term() == termBefore;
            if (run.index() < other.runStart() && !continues) {
                sum += LogSummary.mix(run.index(), run.term());
            }
            termBefore = run.term();
        }
        return sum == other.fingerprint();
    }

    /** Returns the last known entry that the other log may also contain. That log must {@linkplain #matches match}. */
    public synchronized long lastCommonIndex(LogSummary other) {
        if (termAnywhere(other.runStart()) != other.lastTerm()) {
            return other.runStart() - 1;
        }
        for (TermStart run : allRuns()) {
            if (run.index() > other.runStart() && run.term() != other.lastTerm()) {
                return Math.min(other.lastIndex(), run.index() - 1);
            }
        }
        return other.lastIndex();
    }

    private List<TermStart> allRuns() {
        List<TermStart> runs = new ArrayList<>(log.terms());
        afterGaps.forEach(range -> runs.addAll(range.terms()));
        return runs;
    }

    /** Joins adjacent ranges after gaps, as far as they start at or before this index, the end of the log. */
    public synchronized void joinRangesUpTo(long end) {
        int at = 1;
        while (at < afterGaps.size() && afterGaps.get(at).firstIndex() <= end) {
            EntryRange before = afterGaps.get(at - 1);
            EntryRange range = afterGaps.get(at);
            if (range.baseIndex() == before.lastIndex() && range.termOf(range.firstIndex()) >= before.lastTerm()) {
                before.append(range);
                afterGaps.remove(at);
            } else {
                at++;
            }
        }
    }

    /**
     * Removes the first entry of each range that directly follows the log or another range. So there is a gap before
     * each range, and only a write batch can decide that the log continues with it.
     */
    public synchronized void separateRanges() {
        long before = log.lastIndex();
        for (EntryRange range : afterGaps) {
            if (range.baseIndex() == before) {
                range.compact(range.firstIndex(), range.termOf(range.firstIndex()));
            }
            before = range.isEmpty() ? before : range.lastIndex();
        }
        afterGaps.removeIf(EntryRange::isEmpty);
    }

    /** Returns whether this entry may have been removed since this location was returned. */
    public synchronized boolean isOutdated(Location location, long index) {
        return generation != location.generation() || index <= log.baseIndex();
    }

    /** Returns the location of this entry, with up to {@code maxEntries} entries if they are in memory. */
    public synchronized Location find(long index, int maxEntries) {
        EntryRange afterGap = rangeAfterGapWith(index);
        if (afterGap == null && !log.contains(index)) {
            return new Location(generation, List.of(), 0, 0, 0);
        }
        EntryRange range = afterGap != null ? afterGap : log;
        long firstUnwritten = afterGap != null ? Long.MAX_VALUE : log.lastIndex() - unwritten.count() + 1;
        if (index >= firstUnwritten) {
            return new Location(generation, unwritten.from(index, maxEntries), 0, 0, 0);
        }
        Extent extent = range.extentOf(index);
        long last = Math.min(shared ? extent.lastIndexAtPositionOf(index) : extent.lastIndex(), firstUnwritten - 1);
        return new Location(generation, List.of(), extent.segment(), extent.positionBefore(index), last);
    }

    private @Nullable EntryRange rangeAfterGapWith(long index) {
        for (EntryRange range : afterGaps) {
            if (range.contains(index)) {
                return range;
            }
        }
        return null;
    }
}
