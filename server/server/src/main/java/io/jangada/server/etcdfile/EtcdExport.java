package io.jangada.server.etcdfile;

import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KeyValue;
import io.jangada.kv.mvcc.RecordKeys;
import io.jangada.kv.mvcc.StateRecords;
import io.jangada.kv.mvcc.Version;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Converts the records of a state to a backup in the format of etcd 3.4, which etcd 3.5 and 3.6 read too.
 *
 * <p>The stream of a state orders versions by key, and etcd orders them by revision. So the export keeps all versions
 * in a temporary file and sorts their offsets. An open store needs neither: see {@link StoreExport}. Not thread-safe.
 */
public final class EtcdExport implements BiConsumer<byte[], byte[]>, Closeable {
    /** The order of the items of one key and revision. */
    private static final byte REPLACED = 0;

    private static final byte CURRENT = 1;
    private static final byte PUT = 2;
    /** The length of that order and of a serial number, which end the key of an item. */
    private static final int SUFFIX_BYTES = 1 + Long.BYTES;

    /** A version from before the compact revision has no event. It gets a number that no event has. */
    private static final int FIRST_FREE_SUB = 1 << 30;

    private final Scratch messages;
    /** The versions and the events of puts, ordered so that those of one key and revision are neighbors. */
    private final RecordSort puts;
    /** The elements of the bucket of keys, with the positions of their messages. */
    private final RecordSort rows;

    private final TableExport tables;
    private long serial;

    /** @param passwords the new passwords of some users, by their names */
    public EtcdExport(Scratch.Place scratch, Map<String, String> passwords) {
        this.messages = new Scratch(scratch);
        this.puts = new RecordSort(scratch);
        this.rows = new RecordSort(scratch);
        this.tables = new TableExport(scratch, passwords);
    }

    /**
     * Adds the next record of the state.
     *
     * @throws UncheckedIOException if a temporary file fails, or etcd cannot store the record
     */
    @Override
    public void accept(byte[] key, byte[] value) {
        try {
            switch (key[0]) {
                case RecordKeys.CURRENT -> addVersion(Version.decode(RecordKeys.nameOf(key), value), CURRENT);
                case RecordKeys.HISTORY -> addVersion(Version.decode(RecordKeys.keyOfHistory(key), value), REPLACED);
                case RecordKeys.EVENT -> addEvent(RecordKeys.revisionOf(key), RecordKeys.subOf(key), value);
                default -> tables.add(key, value);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    /** Returns the memory that depends on the records. */
    public long heapBytes() {
        return puts.heapBytes() + rows.heapBytes() + tables.heapBytes();
    }

    private void addVersion(KeyValue version, byte order) throws IOException {
        var message = io.jangada.etcd.mvcc.KeyValue.newBuilder()
                .setKey(EtcdSchema.byteString(version.key()))
                .setCreateRevision(version.createRevision())
                .setModRevision(version.modRevision())
                .setVersion(version.version())
                .setValue(EtcdSchema.byteString(version.value()))
                .setLease(version.lease());
        puts.add(itemKey(version.modRevision(), version.key(), order), store(message.build()));
    }

    private void addEvent(long revision, int sub, byte[] event) throws IOException {
        Bytes key = RecordKeys.nameOf(event);
        if ((event[0] & StateRecords.DELETION) == 0) {
            puts.add(itemKey(revision, key, PUT), EtcdSchema.position(revision, sub, false));
        } else {
            var message = io.jangada.etcd.mvcc.KeyValue.newBuilder().setKey(EtcdSchema.byteString(key));
            rows.add(EtcdSchema.position(revision, sub, true), store(message.build()));
        }
    }

    private byte[] itemKey(long revision, Bytes key, byte order) {
        return ByteBuffer.allocate(Long.BYTES + Integer.BYTES + key.length() + SUFFIX_BYTES)
                .putLong(revision)
                .putInt(key.length())
                .put(key.array())
                .put(order)
                .putLong(serial++)
                .array();
    }

    /** Returns the length and the offset of the stored message. */
    private byte[] store(io.jangada.etcd.mvcc.KeyValue message) throws IOException {
        byte[] bytes = message.toByteArray();
        return ByteBuffer.allocate(Integer.BYTES + Long.BYTES)
                .putInt(bytes.length)
                .putLong(messages.append(bytes))
                .array();
    }

    /**
     * Writes the backup. Call this once, after the last record. Flushes the stream but does not close it.
     *
     * @param compactRevision −1 before the first compaction
     * @return a description of everything that etcd will lack
     */
    public List<String> write(long index, long revision, long compactRevision, OutputStream out, Progress progress)
            throws IOException {
        PutPositions positions = new PutPositions();
        puts.forEach(progress, "Sorting the history", positions::add);
        positions.endGroup();
        return writeFile(index, revision, compactRevision, tree -> addRows(tree, progress), tables, out);
    }

    /** Writes a backup with these versions and deletions, and returns the notes of the tables. */
    static List<String> writeFile(
            long index,
            long revision,
            long compactRevision,
            BoltWriter.Content rows,
            TableExport tables,
            OutputStream out)
            throws IOException {
        SortedMap<String, BoltWriter.Content> buckets = new TreeMap<>();
        tables.addTo(buckets);
        buckets.put(EtcdSchema.KEYS, tree -> {
            rows.addTo(tree);
            byte[] last = tree.lastKey();
            long lastRevision = last == null ? 1 : ByteBuffer.wrap(last).getLong();
            // etcd derives its revision from the last element and the compaction. Its own tools raise it in this way.
            if (revision > Math.max(lastRevision, compactRevision)) {
                tree.add(EtcdSchema.position(revision, 0, false), new byte[0]);
            }
        });
        buckets.put(EtcdSchema.META, tree -> {
            tree.add(Bytes.of(EtcdSchema.APPLIED_INDEX).array(), EtcdSchema.number(index));
            if (compactRevision >= 0) {
                byte[] position = EtcdSchema.position(compactRevision, 0, false);
                tree.add(Bytes.of(EtcdSchema.FINISHED_COMPACTION).array(), position);
                tree.add(Bytes.of(EtcdSchema.SCHEDULED_COMPACTION).array(), position);
            }
        });
        for (String empty : List.of(EtcdSchema.ALARMS, "cluster", "members", "members_removed")) {
            buckets.put(empty, tree -> {});
        }
        BoltWriter.write(buckets, BoltWriter.PAGE_BYTES, out);
        return tables.notes();
    }

    private void addRows(BoltWriter.Tree tree, Progress progress) throws IOException {
        rows.forEach(progress, tree.onlyCounts() ? "Counting the pages" : "Writing the file", (key, stored) -> {
            ByteBuffer position = ByteBuffer.wrap(stored);
            int length = position.getInt();
            long offset = position.getLong();
            tree.add(key, length, out -> out.writeRawBytes(messages.read(offset, length)));
        });
    }

    /** Gives each version the position of its event. A transaction can put the same key more than once. */
    private final class PutPositions {
        /** The revision and the key of the current items. */
        private byte[] group = new byte[Long.BYTES];

        private final Deque<byte[]> versions = new ArrayDeque<>();
        private long freeSub = FIRST_FREE_SUB;

        void add(byte[] key, byte[] value) throws IOException {
            int end = key.length - SUFFIX_BYTES;
            if (!Arrays.equals(group, 0, group.length, key, 0, end)) {
                endGroup();
                freeSub = Arrays.equals(group, 0, Long.BYTES, key, 0, Long.BYTES) ? freeSub : FIRST_FREE_SUB;
                group = Arrays.copyOf(key, end);
            }
            if (key[end] != PUT) {
                versions.add(value);
            } else if (!versions.isEmpty()) {
                rows.add(value, versions.remove());
            }
        }

        void endGroup() throws IOException {
            long revision = ByteBuffer.wrap(group).getLong();
            while (!versions.isEmpty()) {
                rows.add(EtcdSchema.position(revision, freeSub++, false), versions.remove());
            }
        }
    }

    @Override
    public void close() throws IOException {
        try (messages;
                puts;
                rows;
                tables) {
            // Closes all files, also if one fails.
        }
    }
}
