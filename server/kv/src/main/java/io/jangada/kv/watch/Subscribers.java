package io.jangada.kv.watch;

import io.jangada.kv.model.WatchEvent;
import io.jangada.kv.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** All watches of one range, which share its recent changes. Guarded by the lock of {@link Watches}. */
final class Subscribers {
    /** The size of new changes after which slow watches are looked for. */
    private static final long CHECK_BYTES = 1 << 20;

    private final Key key;
    private final History history = new History();
    private final Set<Watch> watches = new LinkedHashSet<>();
    private List<WatchEvent> pending = new ArrayList<>(1);
    private long checkedAt;

    /**
     * The range, and whether events contain the versions that they replaced. The order keeps a hash map fast if clients
     * choose keys with equal hash codes.
     */
    record Key(KeyRange range, boolean previous) implements Comparable<Key> {
        @Override
        public int compareTo(Key other) {
            int order = RangeIndex.compare(range, other.range);
            order = order != 0 ? order : Boolean.compare(range.single(), other.range.single());
            return order != 0 ? order : Boolean.compare(previous, other.previous);
        }
    }

    Subscribers(Key key) {
        this.key = key;
    }

    Key key() {
        return key;
    }

    KeyRange range() {
        return key.range();
    }

    History history() {
        return history;
    }

    Set<Watch> watches() {
        return watches;
    }

    /** Adds a change of the current revision. */
    void collect(WatchEvent event) {
        boolean strip = !key.previous() && event.prevKv() != null;
        pending.add(strip ? new WatchEvent(event.deletion(), event.kv(), null) : event);
    }

    /** Adds the collected changes to the history. */
    void endRevision(long revision) {
        history.add(revision, pending);
        discardRevision();
    }

    /** Discards the collected changes. */
    void discardRevision() {
        pending = new ArrayList<>(1);
    }

    /** Lets watches that lag far behind continue in the store, up to the last revision in the memory. */
    void limitMemory(long lastRevision, long maxDistance) {
        History.Element last = history.last();
        if (last.position - checkedAt >= CHECK_BYTES) {
            checkedAt = last.position;
            for (Watch watch : watches) {
                if (watch.distanceTo(last) > maxDistance) {
                    watch.leaveMemory(last, lastRevision);
                }
            }
        }
    }

    /** Lets all watches continue in the store, up to this revision. */
    void leaveMemory(long lastRevision) {
        History.Element last = history.last();
        watches.forEach(watch -> watch.leaveMemory(last, lastRevision));
    }
}
