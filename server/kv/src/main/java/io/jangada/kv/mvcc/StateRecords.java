package io.jangada.kv.mvcc;

import io.jangada.kv.engine.Cursor;
import io.jangada.kv.index.Index;
import io.jangada.kv.index.KeyRange;
import io.jangada.kv.index.Moment;
import io.jangada.kv.index.Row;
import io.jangada.kv.index.RowCursor;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Presents a state as the records of a stream, in their order. They are the same on every node, whatever it has already
 * removed of the compacted versions.
 *
 * <p>The index provides only the order of the rows, when this object is created. Rows and values are then read from the
 * engine's snapshot. So a slow receiver keeps no index in memory, and delays no compaction.
 */
public final class StateRecords implements AutoCloseable {
    /** The flags of an event. */
    public static final int DELETION = 1;

    private static final int REPLACED = 2;
    private static final byte[] NOTHING = {};

    private final RowAddresses current = new RowAddresses();
    /** Two rows for each record: a version, and the event that has replaced it. */
    private final RowAddresses history = new RowAddresses();

    private final RowAddresses leased = new RowAddresses();
    private final View view;

    public interface Receiver {
        void accept(byte[] key, byte[] value) throws IOException;
    }

    /** Visits all rows of the index. The caller may close its view afterwards. */
    public StateRecords(View source) {
        Index index = source.index();
        long compactRevision = source.meta().compactRevision();
        addAll(index.versions(KeyRange.ALL, Moment.NOW), current);
        RowCursor changed = index.changedSince(KeyRange.ALL, new Moment(compactRevision, 0));
        for (Row newest = changed.next(); newest != null; newest = changed.next()) {
            addHistory(newest, compactRevision);
        }
        addAll(index.ofAllLeases(), leased);
        this.view = source.withoutIndex();
    }

    private static void addAll(RowCursor rows, RowAddresses target) {
        for (Row row = rows.next(); row != null; row = rows.next()) {
            target.add(row);
        }
    }

    private void addHistory(Row newest, long compactRevision) {
        Deque<Row> events = new ArrayDeque<>();
        for (Row row = newest; row != null && row.mod() >= compactRevision; row = row.previous()) {
            events.push(row);
        }
        for (Row event : events) {
            Row replaced = event.replaced();
            if (replaced != null && isNeeded(replaced.mod(), event.mod(), compactRevision)) {
                history.add(replaced);
                history.add(event);
            }
        }
    }

    public Meta meta() {
        return view.meta();
    }

    int streamVersion() {
        return Meta.streamVersionOf(view.records().get(RecordKeys.STREAM_VERSION));
    }

    /** Returns the memory of the order of the rows. */
    public long heapBytes() {
        return current.heapBytes() + history.heapBytes() + leased.heapBytes();
    }

    /** Passes on the records of a backup. */
    public void sendBackup(Receiver receiver) throws IOException {
        sendUpTo(RecordKeys.TOKEN_KEY, receiver);
    }

    /** Passes on all records, except those of tokens from this key on. Keeps one value in memory. */
    void sendUpTo(byte[] end, Receiver receiver) throws IOException {
        for (RowAddresses.Reader rows = current.reader(); rows.hasNext(); ) {
            Row row = view.storedRow(rows.next());
            receiver.accept(RecordKeys.current(row.key()), Version.encode(view.keyValue(row)));
        }
        for (RowAddresses.Reader rows = history.reader(); rows.hasNext(); ) {
            Row replaced = view.storedRow(rows.next());
            Moment event = rows.next();
            receiver.accept(
                    RecordKeys.history(replaced.key(), event.revision(), event.sub()),
                    Version.encode(view.keyValue(replaced)));
        }
        sendEvents(receiver);
        sendStored(view, RecordKeys.leaseBegin(), RecordKeys.leaseEnd(), receiver);
        for (RowAddresses.Reader rows = leased.reader(); rows.hasNext(); ) {
            Row row = view.storedRow(rows.next());
            receiver.accept(RecordKeys.leasedKey(row.lease(), row.key()), NOTHING);
        }
        sendAfterLeases(view, end, receiver);
    }

    /** Passes on the records that follow the keys of leases, except those of tokens from this key on. */
    static void sendAfterLeases(View view, byte[] end, Receiver receiver) throws IOException {
        sendStored(view, RecordKeys.alarmBegin(), end, receiver);
        if (end[0] <= RecordKeys.TOKEN) {
            sendStored(view, new byte[] {RecordKeys.ENDED_TOKEN}, RecordKeys.storeEnd(), receiver);
        }
    }

    private void sendEvents(Receiver receiver) throws IOException {
        byte[] first = RecordKeys.row(Math.max(0, meta().compactRevision()), 0);
        try (Cursor rows = view.records().scan(first, RecordKeys.row(meta().revision() + 1, 0))) {
            while (rows.next()) {
                Row row = RowRecords.decode(rows.key(), rows.value());
                byte[] event = event(row.key().array(), row.isDeletion(), row.replaces());
                receiver.accept(RecordKeys.event(row.mod(), row.sub()), event);
            }
        }
    }

    /** Returns whether a read or a watch can need a version after a compaction. */
    public static boolean isNeeded(long mod, long replacedAt, long compactRevision) {
        return replacedAt > compactRevision || mod >= compactRevision;
    }

    /** Returns the value of the record for an event. */
    public static byte[] event(byte[] key, boolean deletes, boolean replaces) {
        byte[] record = new byte[1 + key.length];
        record[0] = (byte) ((deletes ? DELETION : 0) | (replaces ? REPLACED : 0));
        System.arraycopy(key, 0, record, 1, key.length);
        return record;
    }

    static void sendStored(View view, byte[] from, byte[] to, Receiver receiver) throws IOException {
        try (Cursor records = view.records().scan(from, to)) {
            while (records.next()) {
                receiver.accept(records.key(), records.value());
            }
        }
    }

    @Override
    public void close() {
        view.close();
    }
}
