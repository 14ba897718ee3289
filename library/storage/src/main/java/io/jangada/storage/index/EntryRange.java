package io.jangada.storage.index;

import io.jangada.core.model.TermStart;
import io.jangada.storage.format.LogSummary;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive entries of a log without a gap: their terms and their locations on disk. Not thread-safe.
 *
 * <p>Updates the fingerprint of the terms with each change. So the cost of a record header does not depend on the
 * number of terms in the log.
 */
final class EntryRange {
    private final List<Extent> extents = new ArrayList<>();
    private final List<TermStart> terms = new ArrayList<>();
    /** True if the records of other groups lie between those of this range. */
    private final boolean shared;

    private long baseIndex;
    private long baseTerm;
    private long lastIndex;
    private long fingerprint;

    /** The result of {@link #liveBytes}, or a negative number if the extents must be counted again. */
    private long liveBytes;
    /** The lowest segment of all extents. Valid whenever {@link #liveBytes} is. */
    private long firstSegment;

    /** True if the next record does not directly follow the previous one in the segment. */
    private boolean interrupted;

    /** Creates an empty range after the entry with this index and term. */
    EntryRange(long baseIndex, long baseTerm, boolean shared) {
        this.shared = shared;
        reset(baseIndex, baseTerm);
    }

    /** Returns the index before the first entry. */
    long baseIndex() {
        return baseIndex;
    }

    /** Returns the term of the entry before the first one, 0 if it is unknown. */
    long baseTerm() {
        return baseTerm;
    }

    long firstIndex() {
        return baseIndex + 1;
    }

    long lastIndex() {
        return lastIndex;
    }

    boolean isEmpty() {
        return lastIndex == baseIndex;
    }

    boolean contains(long index) {
        return index > baseIndex && index <= lastIndex;
    }

    /** Returns the term of the last entry, or of the base if the range is empty. */
    long lastTerm() {
        return terms.isEmpty() ? baseTerm : terms.get(terms.size() - 1).term();
    }

    /** Returns the first entry of the last run of entries with one term, 0 if the range is empty. */
    long runStart() {
        return terms.isEmpty() ? 0 : terms.get(terms.size() - 1).index();
    }

    long fingerprint() {
        return fingerprint;
    }

    List<TermStart> terms() {
        return terms;
    }

    /** Returns the term of this entry or of the base, 0 for any other index. */
    long termOf(long index) {
        if (!contains(index)) {
            return index == baseIndex ? baseTerm : 0;
        }
        int run = terms.size() - 1;
        while (terms.get(run).index() > index) {
            run--;
        }
        return terms.get(run).term();
    }

    /** Returns the lowest number of a segment with entries of this range, or {@code other} if that is lower. */
    long firstSegment(long other) {
        countIfNeeded();
        return Math.min(firstSegment, other);
    }

    /** Returns an estimate of the disk space that the entries need. */
    long liveBytes() {
        countIfNeeded();
        return liveBytes;
    }

    private void countIfNeeded() {
        if (liveBytes < 0) {
            liveBytes = extents.stream().mapToLong(Extent::liveBytes).sum();
            firstSegment = extents.stream().mapToLong(Extent::segment).min().orElse(Long.MAX_VALUE);
        }
    }

    /** Returns the first extent in this segment that has entries after this index, or null. */
    @Nullable
    Extent firstExtentIn(long segment, long after) {
        for (Extent extent : extents) {
            if (extent.segment() == segment && extent.lastIndex() > after) {
                return extent;
            }
        }
        return null;
    }

    /** Sets a new location for the first entries of an extent of a shared log. */
    void move(long first, int count, RecordPlace place) {
        liveBytes = -1;
        int at = numberOfExtent(first);
        Extent source = extents.get(at);
        long last = first + count - 1;
        if (source.firstIndex() != first || source.lastIndex() < last) {
            throw new IllegalStateException("entries " + first + ".." + last + " are not the start of an extent");
        }
        if (source.lastIndex() == last) {
            extents.remove(at);
        } else {
            source.removeBefore(last + 1);
        }
        if (at > 0 && extents.get(at - 1).segment() == place.segment()) {
            extents.get(at - 1).append(place, count, true);
        } else {
            Extent target = new Extent(place.segment(), first);
            target.append(place, count, true);
            extents.add(at, target);
        }
    }

    /** Appends the entries of a record. */
    void append(RecordPlace place, long term, int count) {
        if (terms.isEmpty() || lastTerm() != term) {
            add(new TermStart(lastIndex + 1, term));
        }
        Extent last = extents.isEmpty() ? null : extents.get(extents.size() - 1);
        if (last == null || last.segment() != place.segment() || (interrupted && !shared)) {
            last = new Extent(place.segment(), lastIndex + 1);
            extents.add(last);
            firstSegment = Math.min(firstSegment, place.segment());
            interrupted = false;
        }
        long before = last.liveBytes();
        last.append(place, count, shared);
        liveBytes += liveBytes < 0 ? 0 : last.liveBytes() - before;
        lastIndex += count;
    }

    /** Declares that the next record does not directly follow the previous one in the segment. */
    void interrupt() {
        interrupted = true;
    }

    /** Removes the entries after this index, which must be in the range or be the base. */
    void truncate(long after) {
        liveBytes = -1;
        while (!extents.isEmpty() && extents.get(extents.size() - 1).firstIndex() > after) {
            extents.remove(extents.size() - 1);
        }
        if (!extents.isEmpty() && extents.get(extents.size() - 1).lastIndex() > after) {
            extents.get(extents.size() - 1).truncate(after);
        }
        while (!terms.isEmpty() && terms.get(terms.size() - 1).index() > after) {
            remove(terms.size() - 1);
        }
        lastIndex = after;
        interrupted = true;
    }

    /** Removes the entries up to this one. It must be in the range or be the base, and have this term. */
    void compact(long index, long term) {
        liveBytes = -1;
        int removed = 0;
        while (removed < extents.size() && extents.get(removed).lastIndex() <= index) {
            removed++;
        }
        extents.subList(0, removed).clear();
        if (!extents.isEmpty()) {
            extents.get(0).removeBefore(index + 1);
        }
        while (!terms.isEmpty() && endOfFirstRun() <= index) {
            remove(0);
        }
        if (!terms.isEmpty() && terms.get(0).index() <= index) {
            long runTerm = terms.get(0).term();
            remove(0);
            terms.add(0, new TermStart(index + 1, runTerm));
            fingerprint += LogSummary.mix(index + 1, runTerm);
        }
        baseIndex = index;
        baseTerm = term;
    }

    private long endOfFirstRun() {
        return terms.size() > 1 ? terms.get(1).index() - 1 : lastIndex;
    }

    /** Removes all entries. The next one follows this index. */
    void reset(long index, long term) {
        liveBytes = -1;
        extents.clear();
        terms.clear();
        fingerprint = 0;
        baseIndex = index;
        baseTerm = term;
        lastIndex = index;
        interrupted = true;
    }

    /** Returns a copy of the entries after this index, which must be in the range or be the base. */
    EntryRange copyAfter(long index) {
        EntryRange rest = new EntryRange(baseIndex, baseTerm, shared);
        extents.forEach(extent -> rest.extents.add(extent.copy()));
        terms.forEach(rest::add);
        rest.lastIndex = lastIndex;
        rest.compact(index, termOf(index));
        return rest;
    }

    /** Appends the entries of a range that directly follows this one. */
    void append(EntryRange next) {
        liveBytes = -1;
        for (TermStart run : next.terms) {
            if (terms.isEmpty() || run.term() != lastTerm()) {
                add(run);
            }
        }
        extents.addAll(next.extents);
        lastIndex = next.lastIndex;
        interrupted = true;
    }

    private void add(TermStart run) {
        terms.add(run);
        fingerprint += LogSummary.mix(run.index(), run.term());
    }

    private void remove(int run) {
        TermStart removed = terms.remove(run);
        fingerprint -= LogSummary.mix(removed.index(), removed.term());
    }

    /** Returns the extent with this entry, which must be in the range. */
    Extent extentOf(long index) {
        return extents.get(numberOfExtent(index));
    }

    private int numberOfExtent(long index) {
        int low = 0;
        int high = extents.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (extents.get(middle).firstIndex() <= index) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }
}
