package io.jangada.kv.mvcc;

import io.jangada.kv.encoding.CommandReader;
import io.jangada.kv.encoding.CommandWriter;
import io.jangada.kv.engine.Batch;
import io.jangada.kv.engine.Cursor;
import io.jangada.kv.engine.Engine;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.engine.Keyspace;
import io.jangada.kv.engine.Snapshot;
import io.jangada.kv.index.Index;
import io.jangada.kv.index.Row;
import io.jangada.kv.model.Bytes;

/**
 * The records of rows and values in the engine. Their keys rise with the revision, and the rows lie apart from the
 * values, so a start reads no value. docs/internals/formats/store.md describes every byte.
 */
final class RowRecords {
    private static final int DELETION = 1;

    private RowRecords() {}

    /** Adds the record of a row to a batch, and returns its size. */
    static int put(Batch batch, Row row) {
        byte[] record = CommandWriter.encode(out -> {
            out.octet(row.isDeletion() ? DELETION : 0);
            if (!row.isDeletion()) {
                out.number(row.slot());
                out.number(row.mod() - row.create());
                out.number(row.version());
                out.number(row.lease());
                out.number(row.valueBytes());
            }
            out.bytes(row.key());
        });
        byte[] key = RecordKeys.row(row.mod(), row.sub());
        batch.put(key, record);
        return key.length + record.length;
    }

    /** Adds the value of a row to a batch. An empty value has no record. */
    static void putValue(Batch batch, Row row, Bytes value) {
        if (!value.isEmpty()) {
            batch.put(RecordKeys.value(row.mod(), row.slot()), value.array());
        }
    }

    /** Adds the deletion of a row and its value to a batch. */
    static void delete(Batch batch, Row row) {
        batch.delete(RecordKeys.row(row.mod(), row.sub()));
        if (row.valueBytes() > 0) {
            batch.delete(RecordKeys.value(row.mod(), row.slot()));
        }
    }

    static Row decode(byte[] key, byte[] record) {
        long revision = RecordKeys.revisionOf(key);
        int sub = RecordKeys.subOf(key);
        CommandReader in = new CommandReader(record);
        if (in.flags(DELETION) != 0) {
            return Row.deletion(in.bytes().array(), revision, sub);
        }
        Row.Place place = new Row.Place(revision, sub, (int) in.number());
        long create = revision - in.number();
        long version = in.number();
        long lease = in.number();
        int valueBytes = (int) in.number();
        return Row.version(in.bytes().array(), place, create, version, lease, valueBytes);
    }

    /**
     * Builds the index of a state.
     *
     * @throws EngineException if the heap is too small; the message says how much it needs
     */
    static Index load(Keyspace records, Meta meta, IndexRoom room) {
        Index index = new Index();
        long otherBytes = IndexMemory.ofTables(
                LeaseTable.count(records) + AlarmTable.all(records).size(), AuthTable.load(records));
        try (Cursor rows = records.scan(RecordKeys.row(0, 0), RecordKeys.row(meta.revision() + 1, 0))) {
            while (rows.next()) {
                Row row = decode(rows.key(), rows.value());
                if (room.make(index.addedBytes() + otherBytes)) {
                    index.add(row);
                } else {
                    otherBytes += Index.bytesOf(row, !row.replaces() || row.mod() <= meta.compactRevision());
                }
            }
        }
        room.require(index.addedBytes() + otherBytes);
        return index;
    }

    /** Deletes the rows after a revision. A crash leaves them if it interrupts a batch that is written in parts. */
    static void deleteAfter(Engine engine, long revision) {
        try (Snapshot state = engine.snapshot();
                Cursor rows = state.scan(RecordKeys.row(revision + 1, 0), RecordKeys.rowEnd())) {
            BatchParts parts = new BatchParts(engine);
            while (rows.next()) {
                delete(parts.batch(), decode(rows.key(), rows.value()));
                parts.added(2L * rows.key().length);
            }
            parts.write();
        }
    }
}
