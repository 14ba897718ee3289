package io.jangada.kv.mvcc;

import io.jangada.kv.engine.Cursor;
import io.jangada.kv.index.Index;
import io.jangada.kv.index.KeyRange;
import io.jangada.kv.index.Moment;
import io.jangada.kv.index.Row;
import io.jangada.kv.index.RowCursor;
import io.jangada.kv.index.RowLog;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Presents a state as the records of a stream, in their order. They are the same on every node, whatever it has already
 * removed of the compacted versions.
 */
public final class StateRecords {
    /** The flags of an event. */
    public static final int DELETION = 1;

    private static final int REPLACED = 2;
    private static final byte[] NOTHING = {};

    private final View view;
    private final Receiver receiver;
    private final long compactRevision;

    public interface Receiver {
        void accept(byte[] key, byte[] value) throws IOException;
    }

    public StateRecords(View view, Receiver receiver) {
        this.view = view;
        this.receiver = receiver;
        this.compactRevision = view.meta().compactRevision();
    }

    /** Passes on the records of a backup. */
    public void sendBackup() throws IOException {
        sendUpTo(RecordKeys.TOKEN_KEY);
        sendStored(new byte[] {RecordKeys.ENDED_TOKEN}, RecordKeys.storeEnd());
    }

    /** Passes on all records, except for those of tokens from this key on. Keeps one value in memory. */
    void sendUpTo(byte[] end) throws IOException {
        Index index = view.index();
        RowCursor current = index.versions(KeyRange.ALL, Moment.NOW);
        for (Row row = current.next(); row != null; row = current.next()) {
            receiver.accept(RecordKeys.current(row.key()), Version.encode(view.keyValue(row)));
        }
        Moment oldest = new Moment(compactRevision, 0);
        RowCursor changed = index.changedSince(KeyRange.ALL, oldest);
        for (Row newest = changed.next(); newest != null; newest = changed.next()) {
            sendHistory(newest);
        }
        RowLog log = index.log();
        for (long position = log.find(oldest); position < log.end(); position++) {
            Row row = log.get(position);
            byte[] event = event(row.key().array(), row.isDeletion(), row.replaces());
            receiver.accept(RecordKeys.event(row.mod(), row.sub()), event);
        }
        sendStored(RecordKeys.leaseBegin(), RecordKeys.leaseEnd());
        RowCursor leased = index.ofAllLeases();
        for (Row row = leased.next(); row != null; row = leased.next()) {
            receiver.accept(RecordKeys.leasedKey(row.lease(), row.key()), NOTHING);
        }
        sendStored(RecordKeys.alarmBegin(), end);
        if (end[0] <= RecordKeys.TOKEN) {
            sendStored(new byte[] {RecordKeys.TOKEN + 1}, RecordKeys.storeEnd());
        }
    }

    /** Returns whether a read or a watch can need a version after a compaction. */
    public static boolean isNeeded(long mod, long replacedAt, long compactRevision) {
        return replacedAt > compactRevision || mod >= compactRevision;
    }

    private void sendHistory(Row newest) throws IOException {
        Deque<Row> events = new ArrayDeque<>();
        for (Row row = newest; row != null && row.mod() >= compactRevision; row = row.previous()) {
            events.push(row);
        }
        for (Row event : events) {
            Row replaced = event.replaced();
            if (replaced != null && isNeeded(replaced.mod(), event.mod(), compactRevision)) {
                receiver.accept(
                        RecordKeys.history(event.key(), event.mod(), event.sub()),
                        Version.encode(view.keyValue(replaced)));
            }
        }
    }

    /** Returns the value of the record for an event. */
    public static byte[] event(byte[] key, boolean deletes, boolean replaces) {
        byte[] record = new byte[1 + key.length];
        record[0] = (byte) ((deletes ? DELETION : 0) | (replaces ? REPLACED : 0));
        System.arraycopy(key, 0, record, 1, key.length);
        return record;
    }

    private void sendStored(byte[] from, byte[] to) throws IOException {
        try (Cursor records = view.records().scan(from, to)) {
            while (records.next()) {
                receiver.accept(records.key(), records.value());
            }
        }
    }
}
