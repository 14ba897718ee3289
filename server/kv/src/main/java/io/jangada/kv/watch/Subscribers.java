package io.jangada.kv.watch;

import io.jangada.kv.index.KeyRange;
import io.jangada.kv.index.Row;
import io.jangada.kv.model.Bytes;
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
    private volatile int count;
    /** The last events that a watch has read, which the others probably need too. It does not keep their values. */
    private volatile WeakReference<Run> recent = new WeakReference<>(null);

    /** Consecutive events of the range, with their values. They are compacted if they begin at the compact revision. */
    record Run(List<Row> rows, boolean compacted, WatchBatch batch) {}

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

    void add(Watch watch) {
        watches.add(watch);
        count = watches.size();
    }

    /** Returns whether this has removed the last watch. */
    boolean remove(Watch watch) {
        boolean removed = watches.remove(watch);
        count = watches.size();
        return removed && watches.isEmpty();
    }

    /** Returns the number of watches. Thread-safe. */
    int count() {
        return count;
    }

    /** Returns the last run if it is the beginning of these events, and otherwise null. Thread-safe. */
    @Nullable
    Run startOf(List<Row> rows, long oldest) {
        Run run = recent.get();
        return run != null
                        && run.rows().get(0) == rows.get(0)
                        && run.rows().size() <= rows.size()
                        && run.compacted() == (rows.get(0).mod() <= oldest)
                ? run
                : null;
    }

    /** Reads the values of events, and offers the result to the other watches. Thread-safe. */
    Run read(State state, List<Row> rows, long oldest) {
        List<WatchEvent> events = new ArrayList<>(rows.size());
        for (Row row : rows) {
            Row replaced = replacedBy(row, oldest);
            events.add(new WatchEvent(
                    row.isDeletion(), state.keyValue(row), replaced == null ? null : state.keyValue(replaced)));
        }
        Run run = new Run(rows, rows.get(0).mod() <= oldest, new WatchBatch(Collections.unmodifiableList(events), 0));
        recent = new WeakReference<>(run);
        return run;
    }

    /** A compaction keeps the events of its revision, but not the versions that they have replaced. */
    private @Nullable Row replacedBy(Row row, long oldest) {
        return key.previous() && row.mod() > oldest ? row.replaced() : null;
    }

    long measure(Row row, long oldest, Watch.EventSize size) {
        Row replaced = replacedBy(row, oldest);
        WatchEvent event = new WatchEvent(
                row.isDeletion(), row.with(Bytes.EMPTY), replaced == null ? null : replaced.with(Bytes.EMPTY));
        return size.of(event, row.valueBytes(), replaced == null ? 0 : replaced.valueBytes());
    }

    /** Returns at least what {@link WatchEvent#sizeBytes} will return for an event, without reading a value. */
    long sizeOf(Row row) {
        Row replaced = key.previous() ? row.replaced() : null;
        return EVENT_BYTES + row.sizeBytes() + (replaced == null ? 0 : replaced.valueBytes());
    }
}
