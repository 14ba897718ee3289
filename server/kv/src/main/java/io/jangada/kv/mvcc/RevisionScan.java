package io.jangada.kv.mvcc;

import io.jangada.kv.engine.Cursor;
import io.jangada.kv.index.Index;
import io.jangada.kv.index.KeyRange;
import io.jangada.kv.index.Moment;
import io.jangada.kv.index.Row;
import io.jangada.kv.index.RowCursor;
import io.jangada.kv.model.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the versions and deletions of a state in the order of their revisions, which is their order in the engine.
 * Compacted rows are left out, whether or not this node has already removed them.
 *
 * <p>Like {@link StateRecords}, it uses the index only when it is created, and delays no compaction. The disk keeps the
 * state until this object is closed. Not thread-safe.
 */
public final class RevisionScan implements AutoCloseable {
    /** The memory that sorts a row: its reference in the list, and in the buffer of the sort. */
    private static final int SORT_BYTES = 8;

    /** The versions from before the compact revision that reads can still see. */
    private final RowAddresses oldVersions = new RowAddresses();

    private final View view;
    private final ForwardReader values;

    /** Receives a row, which has no link to the previous event. */
    @FunctionalInterface
    public interface Receiver {
        void accept(Row row) throws IOException;
    }

    /**
     * Starts a scan. The caller may close its view afterwards.
     *
     * @param sizeListener receives the memory that this constructor is about to use
     */
    public RevisionScan(View source, LongConsumer sizeListener) {
        long compactRevision = source.meta().compactRevision();
        if (compactRevision > 0) {
            findOldVersions(source.index(), compactRevision, sizeListener);
        }
        this.view = source.withoutIndex();
        this.values = new ForwardReader(RecordKeys.value(meta().revision() + 1, 0));
    }

    private void findOldVersions(Index index, long compactRevision, LongConsumer sizeListener) {
        Moment compaction = Moment.after(compactRevision);
        int count = Math.toIntExact(index.count(KeyRange.ALL, compaction));
        sizeListener.accept((long) count * SORT_BYTES);
        List<Row> rows = new ArrayList<>(count);
        RowCursor versions = index.versions(KeyRange.ALL, compaction);
        for (Row row = versions.next(); row != null; row = versions.next()) {
            if (row.mod() < compactRevision) {
                rows.add(row);
            }
        }
        rows.sort(Row.IN_TIME);
        rows.forEach(oldVersions::add);
    }

    public Meta meta() {
        return view.meta();
    }

    /** Returns the memory that this object keeps: a few bytes for each version from before the compact revision. */
    public long heapBytes() {
        return oldVersions.heapBytes();
    }

    /** Passes on all rows, and reads no value. It can be repeated. */
    public void forEachRow(Receiver receiver) throws IOException {
        byte[] firstEvent = RecordKeys.row(Math.max(0, meta().compactRevision()), 0);
        try (ForwardReader rows = new ForwardReader(firstEvent)) {
            for (RowAddresses.Reader addresses = oldVersions.reader(); addresses.hasNext(); ) {
                Moment address = addresses.next();
                byte[] key = RecordKeys.row(address.revision(), address.sub());
                byte[] record = rows.find(key);
                receiver.accept(record == null ? view.storedRow(address) : RowRecords.decode(key, record));
            }
        }
        try (Cursor rows = view.records().scan(firstEvent, RecordKeys.row(meta().revision() + 1, 0))) {
            while (view.advance(rows)) {
                receiver.accept(RowRecords.decode(rows.key(), rows.value()));
            }
        }
    }

    /** Returns the value of a row. Calls in the order of the rows read the engine sequentially. */
    public Bytes valueOf(Row row) {
        byte[] value = row.valueBytes() == 0 ? null : values.find(RecordKeys.value(row.mod(), row.slot()));
        // In a restored state, the values of one revision can have another order than its rows.
        return value != null && value.length == row.valueBytes() ? Bytes.wrap(value) : view.valueOf(row);
    }

    /** Passes on the records of leases, alarms, users and roles, and the facts for restores. */
    public void sendTables(StateRecords.Receiver receiver) throws IOException {
        StateRecords.sendStored(view, RecordKeys.leaseBegin(), RecordKeys.leaseEnd(), receiver);
        StateRecords.sendAfterLeases(view, RecordKeys.TOKEN_KEY, receiver);
    }

    @Override
    public void close() {
        try (view) {
            values.close();
        }
    }

    /** Looks up rising keys with one cursor, which costs less than a search of the engine for each. */
    private final class ForwardReader implements AutoCloseable {
        private final byte[] end;
        private @Nullable Cursor cursor;
        private byte[] position = {};

        ForwardReader(byte[] end) {
            this.end = end;
        }

        /** Returns the value of a key before the end; null if it is absent, or if the cursor has passed it. */
        byte @Nullable [] find(byte[] key) {
            Cursor records = cursor == null ? view.records().scan(key, end) : cursor;
            cursor = records;
            while (Arrays.compareUnsigned(position, key) < 0) {
                position = view.advance(records) ? records.key() : end;
            }
            return Arrays.equals(position, key) ? records.value() : null;
        }

        @Override
        public void close() {
            if (cursor != null) {
                cursor.close();
            }
        }
    }
}
