package io.jangada.kv.watch;

import io.jangada.kv.index.KeyRange;
import io.jangada.kv.index.Row;
import io.jangada.kv.model.WatchEvent;
import io.jangada.kv.mvcc.State;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** All watches of one range. Its set of watches is guarded by the lock of {@link Watches}. */
final class Subscribers {
    private static final long EVENT_BYTES = 200;

    private final Key key;
    private final Set<Watch> watches = new LinkedHashSet<>();
    /** The last events that a watch has read, which the others probably need too. It does not keep their values. */
    private volatile WeakReference<Run> recent = new WeakReference<>(null);

    /** Consecutive events of the range, with their values. */
    record Run(List<Row> rows, WatchBatch batch) {}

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

    Set<Watch> watches() {
        return watches;
    }

    /** Returns the last run if it is the beginning of these events, and otherwise null. Thread-safe. */
    @Nullable
    Run startOf(List<Row> rows) {
        Run run = recent.get();
        return run != null && run.rows().get(0) == rows.get(0) && run.rows().size() <= rows.size() ? run : null;
    }

    /** Reads the values of events, and offers the result to the other watches. Thread-safe. */
    Run read(State state, List<Row> rows) {
        List<WatchEvent> events = new ArrayList<>(rows.size());
        for (Row row : rows) {
            Row replaced = key.previous() ? row.replaced() : null;
            events.add(new WatchEvent(
                    row.isDeletion(), state.keyValue(row), replaced == null ? null : state.keyValue(replaced)));
        }
        Run run = new Run(rows, new WatchBatch(Collections.unmodifiableList(events), 0));
        recent = new WeakReference<>(run);
        return run;
    }

    /** Returns what {@link WatchEvent#sizeBytes} will return for an event, without reading a value. */
    long sizeOf(Row row) {
        Row replaced = key.previous() ? row.replaced() : null;
        return EVENT_BYTES + row.sizeBytes() + (replaced == null ? 0 : replaced.valueBytes());
    }
}
