package io.jangada.kv.mvcc;

import io.jangada.kv.engine.Cursor;
import io.jangada.kv.engine.Keyspace;
import io.jangada.kv.model.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The versions in a range that were replaced after a recent moment, as {@link HistoryLayout#scan} returns them. They
 * are found by the events since then, so the cost does not depend on the earlier history of the range.
 */
final class RecentHistory implements Cursor {
    /** After more events, or events with more bytes, a moment is not recent. */
    private static final int MAX_EVENTS = 2_000;

    private static final int MAX_EVENT_BYTES = 256 << 10;

    private final Keyspace keyspace;
    private final List<byte[]> recordKeys;
    private int position = -1;

    private RecentHistory(Keyspace keyspace, List<byte[]> recordKeys) {
        this.keyspace = keyspace;
        this.recordKeys = recordKeys;
    }

    /** Opens the versions of a range at a moment that is probably recent. */
    static Versions versions(Keyspace keyspace, KeyRange range, Moment moment) {
        List<byte[]> replaced = new ArrayList<>();
        boolean changed = false;
        int count = 0;
        long bytes = 0;
        try (Cursor events = keyspace.scan(RecordKeys.event(moment.revision(), moment.sub()), RecordKeys.eventEnd())) {
            while (events.next()) {
                KeyChange event = KeyChange.decode(events.value());
                bytes += event.key().length();
                if (++count > MAX_EVENTS || bytes > MAX_EVENT_BYTES) {
                    return VersionsAt.open(keyspace, range, moment);
                }
                boolean inRange = range.contains(event.key());
                changed |= inRange;
                if (inRange && event.replaced()) {
                    byte[] at = events.key();
                    replaced.add(
                            RecordKeys.history(event.key(), RecordKeys.revisionOfEvent(at), RecordKeys.subOfEvent(at)));
                }
            }
        }
        replaced.sort(Arrays::compareUnsigned);
        return changed
                ? new VersionsAt(keyspace, range, moment, new RecentHistory(keyspace, replaced))
                : Versions.current(keyspace, range);
    }

    @Override
    public boolean next() {
        return ++position < recordKeys.size();
    }

    @Override
    public byte[] key() {
        return recordKeys.get(position);
    }

    @Override
    public byte[] value() {
        Bytes key = RecordKeys.keyOfHistory(key());
        return HistoryLayout.replacedBy(
                keyspace, key, RecordKeys.revisionOfHistory(key()), RecordKeys.subOfHistory(key()));
    }

    @Override
    public void close() {}
}
