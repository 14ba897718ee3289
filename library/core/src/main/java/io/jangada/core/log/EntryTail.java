package io.jangada.core.log;

import io.jangada.core.internal.Invariants;
import io.jangada.core.model.Entry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The newest entries of the log, in memory. Followers and the state machine rarely need older ones. */
final class EntryTail {
    private @Nullable Entry[] ring = new Entry[4];
    private long first;
    private int count;
    private long weight;

    /** Creates an empty tail. */
    EntryTail(long nextIndex) {
        first = nextIndex;
    }

    long weight() {
        return weight;
    }

    void append(Entry entry) {
        if (entry.index() != first + count) {
            throw Invariants.violated("entry " + entry + " does not follow " + (first + count - 1));
        }
        if (count == ring.length) {
            grow();
        }
        ring[slot(entry.index())] = entry;
        count++;
        weight += entry.weight();
    }

    private void grow() {
        @Nullable Entry[] larger = new Entry[ring.length * 2];
        for (long index = first; index < first + count; index++) {
            larger[(int) (index & (larger.length - 1))] = ring[slot(index)];
        }
        ring = larger;
    }

    void truncateAfter(long index) {
        while (count > 0 && first + count - 1 > index) {
            remove(first + count - 1);
        }
        if (count == 0) {
            first = Math.min(first, index + 1);
        }
    }

    /**
     * Removes the oldest entries, up to {@code limit} at most, until the rest weighs no more than {@code maxWeight}.
     */
    void evictUpTo(long limit, long maxWeight) {
        while (count > 0 && first <= limit && weight > maxWeight) {
            remove(first);
            first++;
        }
    }

    /** Removes all entries. The next one will have this index. */
    void resetTo(long nextIndex) {
        evictUpTo(Long.MAX_VALUE, -1);
        first = nextIndex;
    }

    private void remove(long index) {
        weight -= at(index).weight();
        ring[slot(index)] = null;
        count--;
    }

    /** See {@link RaftLog#slice}. */
    List<Entry> slice(long from, long to, long maxWeight) {
        if (from < first || from >= first + count || to < from) {
            return List.of();
        }
        long last = Math.min(to, first + count - 1);
        long end = from;
        long sum = at(from).weight();
        while (end < last && sum + at(end + 1).weight() <= maxWeight) {
            end++;
            sum += at(end).weight();
        }
        if (end == from) {
            return List.of(at(from));
        }
        Entry[] entries = new Entry[(int) (end - from + 1)];
        for (int i = 0; i < entries.length; i++) {
            entries[i] = at(from + i);
        }
        return List.of(entries);
    }

    private Entry at(long index) {
        Entry entry = ring[slot(index)];
        if (entry == null) {
            throw new IllegalStateException("violated invariant: entry " + index + " is missing from the tail");
        }
        return entry;
    }

    private int slot(long index) {
        return (int) (index & (ring.length - 1));
    }
}
