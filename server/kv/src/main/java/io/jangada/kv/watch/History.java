package io.jangada.kv.watch;

import io.jangada.kv.model.WatchEvent;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The recent changes in one range, as a linked list that all watches of the range share. A watch holds the last element
 * that it has delivered. Elements that no watch holds any longer are garbage.
 */
final class History {
    /**
     * Batches end at multiples of this size. So watches that lag by different distances soon get equal batches, which
     * their receiver can encode once.
     */
    private static final long SECTION_BYTES = 128 << 10;

    /** All changes in the range with one revision. */
    static final class Element {
        final long revision;
        /** The size of all changes up to this one, for measuring distances. */
        final long position;

        private final List<WatchEvent> events;
        private final long start;
        private volatile @Nullable Element next;

        private Element(long revision, List<WatchEvent> events, long start, long position) {
            this.revision = revision;
            this.events = events;
            this.start = start;
            this.position = position;
        }

        @Nullable
        Element next() {
            return next;
        }
    }

    /** The changes of consecutive elements, from the one with {@code firstRevision} on. */
    record Run(long firstRevision, long maxBytes, Element last, WatchBatch batch) {}

    private volatile Element last = new Element(0, List.of(), 0, 0);

    /** The previous result, which the next watch probably needs too. */
    private volatile @Nullable Run recent;

    Element last() {
        return last;
    }

    void add(long revision, List<WatchEvent> events) {
        long bytes = 0;
        for (WatchEvent event : events) {
            bytes += event.sizeBytes();
        }
        Element added = new Element(revision, events, last.position, last.position + bytes);
        last.next = added;
        last = added;
        // Otherwise, it would keep all later elements in memory.
        recent = null;
    }

    /**
     * Returns the changes of this element and of some later ones. Thread-safe.
     *
     * @param maxBytes the size from which on no further element is added
     */
    Run from(Element first, long maxBytes) {
        Run known = recent;
        if (known != null && known.firstRevision() == first.revision && known.maxBytes() == maxBytes) {
            return known;
        }
        long limit = Math.min(maxBytes, SECTION_BYTES - first.start % SECTION_BYTES);
        List<WatchEvent> events = new ArrayList<>(first.events);
        Element end = first;
        for (Element next = end.next; next != null && end.position - first.start < limit; next = next.next) {
            events.addAll(next.events);
            end = next;
        }
        Run run = new Run(first.revision, maxBytes, end, new WatchBatch(List.copyOf(events), 0));
        recent = run;
        return run;
    }
}
