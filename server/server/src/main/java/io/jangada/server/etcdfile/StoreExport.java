package io.jangada.server.etcdfile;

import com.google.protobuf.CodedOutputStream;
import io.jangada.etcd.mvcc.KeyValue;
import io.jangada.kv.index.Row;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.mvcc.Meta;
import io.jangada.kv.mvcc.RevisionScan;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;

/**
 * Writes the state of an open store in the format of {@link EtcdExport}. The store has its versions in the order of the
 * file, so each value is read once, and goes directly to the output.
 */
public final class StoreExport {
    private final RevisionScan state;
    private final TableExport tables;
    private final LongConsumer working;
    private long largestRowBytes;

    private StoreExport(RevisionScan state, TableExport tables, LongConsumer working) {
        this.state = state;
        this.tables = tables;
        this.working = working;
    }

    /**
     * Writes the backup. Flushes the stream but does not close it.
     *
     * @param scratch the place for the leases, if there are many
     * @param working receives the memory of the export after each record, so it must be fast
     * @return a description of everything that etcd will lack
     */
    public static List<String> write(RevisionScan state, Scratch.Place scratch, OutputStream out, LongConsumer working)
            throws IOException {
        try (TableExport tables = new TableExport(scratch, Map.of())) {
            StoreExport export = new StoreExport(state, tables, working);
            state.sendTables((key, value) -> {
                tables.add(key, value);
                export.report();
            });
            Meta meta = state.meta();
            return EtcdExport.writeFile(
                    meta.appliedIndex(), meta.revision(), meta.compactRevision(), export::addRows, tables, out);
        }
    }

    private void report() {
        working.accept(state.heapBytes() + tables.heapBytes() + largestRowBytes);
    }

    private void addRows(BoltWriter.Tree tree) throws IOException {
        state.forEachRow(row -> {
            largestRowBytes = Math.max(largestRowBytes, row.sizeBytes());
            report();
            tree.add(
                    EtcdSchema.position(row.mod(), row.sub(), row.isDeletion()),
                    messageBytes(row),
                    out -> message(row, state.valueOf(row)).writeTo(out));
        });
    }

    private static KeyValue message(Row row, Bytes value) {
        return KeyValue.newBuilder()
                .setKey(EtcdSchema.byteString(row.key()))
                .setCreateRevision(row.create())
                .setModRevision(row.isDeletion() ? 0 : row.mod())
                .setVersion(row.version())
                .setValue(EtcdSchema.byteString(value))
                .setLease(row.lease())
                .build();
    }

    /** Returns the length of the message of a row, without reading its value. */
    private static int messageBytes(Row row) {
        int valueBytes = row.valueBytes();
        // A field of bytes starts like a number: with its tag, and then its length.
        int startBytes =
                valueBytes == 0 ? 0 : CodedOutputStream.computeUInt32Size(KeyValue.VALUE_FIELD_NUMBER, valueBytes);
        return message(row, Bytes.EMPTY).getSerializedSize() + startBytes + valueBytes;
    }
}
