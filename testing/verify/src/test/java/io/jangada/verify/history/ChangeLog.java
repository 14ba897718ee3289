package io.jangada.verify.history;

import io.jangada.kv.KeyValueStore;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KeyValue;
import io.jangada.kv.watch.Watch;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * All changes of a simulated cluster, from the first member that applies them. A client could miss some, because
 * members compact automatically. The {@link HistoryChecker} compares them with the observations of all clients.
 */
final class ChangeLog {
    private final WatchRecord changes =
            new WatchRecord(new WatchRecord.Request("the change log", key -> true, WatchRecord.Filter.NONE, false, 2));
    private final NavigableMap<Long, Long> revisionsByIndex = new TreeMap<>(Map.of(0L, 1L));
    private final NavigableMap<Long, Long> revisionsByTime = new TreeMap<>(Map.of(Long.MIN_VALUE, 1L));
    private long compactRevision;

    void record(KeyValueStore store, long nowNanos) {
        compactRevision = Math.max(compactRevision, store.compactRevision());
        if (store.revision() > changes.lastRevision()) {
            try (Watch watch = store.watches()
                    .open(
                            WatchedRange.ALL.start(),
                            WatchedRange.ALL.end(),
                            changes.lastRevision() + 1,
                            false,
                            () -> {})) {
                changes.received(
                        nowNanos, "a store", watch.poll(Integer.MAX_VALUE).events());
            }
            revisionsByIndex.put(store.lastApplied(), store.revision());
            revisionsByTime.put(nowNanos, store.revision());
        }
    }

    WatchRecord asWatch() {
        return changes;
    }

    long compactRevision() {
        return compactRevision;
    }

    long revisionBefore(long nanos) {
        return revisionsByTime.lowerEntry(nanos).getValue();
    }

    /** Returns a revision that the entries up to this index have reached. */
    long revisionAt(long index) {
        return revisionsByIndex.floorEntry(index).getValue();
    }

    /** Returns the keys at this revision, in order. */
    List<KeyValue> stateAt(long revision) {
        Map<Bytes, KeyValue> state = new TreeMap<>();
        changes.responses().stream()
                .flatMap(response -> response.events().stream())
                .filter(event -> event.kv().modRevision() <= revision)
                .forEach(event ->
                        state.compute(event.kv().key(), (key, before) -> event.deletion() ? null : event.kv()));
        return List.copyOf(state.values());
    }
}
