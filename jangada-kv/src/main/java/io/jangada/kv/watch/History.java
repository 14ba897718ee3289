package io.jangada.kv.watch;

import io.jangada.kv.model.WatchEvent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The recent changes in one range, as a linked list that all watches of the range share. A watch holds the last element
 * that it has delivered. Elements that no watch holds any longer are garbage.
 */
final class History {
    /** All changes in the range with one revision. */
    static final class Element {
        final long revision;
        final WatchEvent[] events;
        /** The size of all changes up to this one, for measuring distances. */
        final long position;

        private volatile @Nullable Element next;

        private Element(long revision, WatchEvent[] events, long position) {
            this.revision = revision;
            this.events = events;
            this.position = position;
        }

        @Nullable
        Element next() {
            return next;
        }
    }

    private volatile Element last = new Element(0, new WatchEvent[0], 0);

    Element last() {
        return last;
    }

    void add(long revision, List<WatchEvent> events) {
        long bytes = 0;
        for (WatchEvent event : events) {
            bytes += event.sizeBytes();
        }
        Element added = new Element(revision, events.toArray(new WatchEvent[0]), last.position + bytes);
        last.next = added;
        last = added;
    }
}
