package io.jangada.server.etcdfile;

import io.jangada.etcd.rpc.AlarmType;
import io.jangada.kv.StateSummary;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KeyValue;
import io.jangada.kv.mvcc.Meta;
import io.jangada.kv.mvcc.RecordKeys;
import io.jangada.kv.mvcc.StateRecords;
import io.jangada.kv.mvcc.StateWriter;
import io.jangada.kv.mvcc.Version;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Converts a backup or database of etcd 3.4 to 3.6 to the stream of a state.
 *
 * <p>etcd orders versions by revision, and the stream orders them by key. So the import sorts their keys and offsets in
 * temporary files, and reads each value again when it writes the stream. Not thread-safe.
 */
public final class EtcdImport implements Closeable {
    /** The number of bytes that {@link #recognizes} needs. */
    public static final int START_BYTES = BoltLayout.MAGIC_AT + Integer.BYTES;

    /** A part of the warning for the database of a member. */
    public static final String DATABASE_NOTE = " is the database of one member, with its changes up to log entry ";

    static final Set<String> BUCKETS = Set.of(
            EtcdSchema.KEYS,
            EtcdSchema.META,
            EtcdSchema.LEASES,
            EtcdSchema.ALARMS,
            EtcdSchema.AUTH,
            EtcdSchema.USERS,
            EtcdSchema.ROLES,
            EtcdSchema.JANGADA);

    private final BoltReader file;
    private final String name;
    private final Progress progress;
    private final RecordSort records;
    private final List<String> notes = new ArrayList<>();
    private long fileHash;
    private int streamVersion;
    private long index = 1;
    private long term = 1;
    private long revision = 1;
    private long compactRevision = -1;
    private long keys;

    private EtcdImport(BoltReader file, String name, Scratch.Place scratch, Progress progress) {
        this.file = file;
        this.name = name;
        this.progress = progress;
        this.records = new RecordSort(scratch);
    }

    /** Returns whether a file that starts with these bytes has the format of etcd. */
    public static boolean recognizes(byte[] start) {
        return start.length >= START_BYTES && BoltLayout.wrap(start).getInt(BoltLayout.MAGIC_AT) == BoltLayout.MAGIC;
    }

    /**
     * Reads and checks the whole file. The caller closes the channel after the result.
     *
     * @param name the name of the file for messages
     * @throws IOException if the file is invalid; the message says where and why
     */
    public static EtcdImport open(FileChannel channel, String name, Scratch.Place scratch, Progress progress)
            throws IOException {
        BoltReader file = new BoltReader(channel, name, BUCKETS);
        EtcdImport result = new EtcdImport(file, name, scratch, progress);
        try (RecordSort events = new RecordSort(scratch)) {
            result.read(events);
            return result;
        } catch (IOException | RuntimeException | Error e) {
            result.close();
            throw e;
        }
    }

    private void read(RecordSort events) throws IOException {
        fileHash = ByteBuffer.wrap(file.hasDigest() ? file.checkedDigest(progress) : digestOfContent())
                .getLong();
        if (!file.hasBucket(EtcdSchema.KEYS) || !file.hasBucket(EtcdSchema.META)) {
            throw new IOException(name + " is a bbolt database, but not one of etcd 3: it lacks the bucket 'key' or"
                    + " 'meta'. Use a file from 'etcdctl snapshot save'");
        }
        file.forEach(EtcdSchema.META, this::readMeta);
        file.forEach(EtcdSchema.ALARMS, this::readAlarm);
        streamVersion = new TableImport(records, index).run(file);
        EventScan scan = new EventScan(events);
        file.forEach(EtcdSchema.KEYS, scan::add);
        progress.report(EventScan.STEP, 1, 1);
        revision = Math.max(revision, compactRevision);
        KeyHistory history = new KeyHistory();
        events.forEach(progress, "Sorting the keys", history::add);
        history.endKey();
        if (!file.hasDigest()) {
            notes.add(name + DATABASE_NOTE + index + ". It has no checksum. Later writes can be in etcd's write-ahead"
                    + " log, and on other members. A file from 'etcdctl snapshot save' has them.");
        }
    }

    /** Members that etcd's tool has restored from one backup must form one cluster, even if their pages differ. */
    private byte[] digestOfContent() throws IOException {
        MessageDigest digest = BoltLayout.digest();
        for (String bucket : new TreeSet<>(BUCKETS)) {
            file.forEach(bucket, element -> {
                if (!bucket.equals(EtcdSchema.META) || element.name().equals(EtcdSchema.SCHEDULED_COMPACTION)) {
                    digest.update(element.key);
                    digest.update(element.value());
                }
            });
        }
        return digest.digest();
    }

    private void readMeta(BoltReader.Element element) throws IOException {
        switch (element.name()) {
            case EtcdSchema.APPLIED_INDEX -> index = Math.max(1, EtcdSchema.numberIn(element, Long.BYTES));
            case EtcdSchema.APPLIED_TERM -> term = Math.max(1, EtcdSchema.numberIn(element, Long.BYTES));
            // etcd finishes a scheduled compaction at its next start.
            case EtcdSchema.FINISHED_COMPACTION, EtcdSchema.SCHEDULED_COMPACTION ->
                compactRevision = Math.max(compactRevision, EtcdSchema.numberIn(element, EtcdSchema.POSITION_BYTES));
            default -> {} // the members and the version of etcd
        }
    }

    private void readAlarm(BoltReader.Element element) {
        // The key is a protobuf message whose last byte is the type.
        if (notes.isEmpty() && element.key[element.key.length - 1] == AlarmType.CORRUPT_VALUE) {
            notes.add("etcd had raised the alarm CORRUPT, so its members may have different data. Alarms are not"
                    + " carried over. Check that " + name + " comes from an intact member.");
        }
    }

    /** Returns the position, the revisions and the number of keys. */
    public StateSummary summary() {
        return new StateSummary(index, term, revision, compactRevision, keys);
    }

    /** Returns a hash of a backup file, or of the content of a database. */
    public long fileHash() {
        return fileHash;
    }

    /** Returns whether the file is a backup, and not the database of a member. */
    public boolean isBackup() {
        return file.hasDigest();
    }

    /** Returns warnings for the operator. */
    public List<String> notes() {
        return List.copyOf(notes);
    }

    /** Writes the state, and also passes its records to the receiver. Flushes the stream but does not close it. */
    public void writeState(OutputStream out, BiConsumer<byte[], byte[]> receiver) throws IOException {
        StateWriter writer =
                StateWriter.begin(out, streamVersion, new Meta(index, term, false, revision, compactRevision));
        records.forEach(progress, "Converting the values", (key, value) -> {
            boolean isVersion = key[0] == RecordKeys.CURRENT || key[0] == RecordKeys.HISTORY;
            byte[] content = isVersion ? version(Event.decode(value)) : value;
            writer.record(key, content);
            receiver.accept(key, content);
        });
        if (!file.isUnchanged()) {
            throw new IOException(name + " has changed while it was read. Stop etcd, or use 'etcdctl snapshot save'");
        }
        writer.end();
    }

    private byte[] version(Event event) throws IOException {
        var stored = io.jangada.etcd.mvcc.KeyValue.parseFrom(file.read(event.offset, event.length));
        return Version.encode(new KeyValue(
                Bytes.EMPTY,
                stored.getCreateRevision(),
                stored.getModRevision(),
                stored.getVersion(),
                EtcdSchema.bytes(stored.getValue()),
                stored.getLease()));
    }

    @Override
    public void close() throws IOException {
        records.close();
    }

    /** A put or deletion, with the position of its protobuf message in the file. */
    private record Event(long revision, boolean deletes, long lease, long offset, int length) {
        byte[] encode() {
            return ByteBuffer.allocate(3 * Long.BYTES + 1 + Integer.BYTES)
                    .putLong(revision)
                    .put((byte) (deletes ? 1 : 0))
                    .putLong(lease)
                    .putLong(offset)
                    .putInt(length)
                    .array();
        }

        static Event decode(byte[] bytes) {
            ByteBuffer in = ByteBuffer.wrap(bytes);
            return new Event(in.getLong(), in.get() == 1, in.getLong(), in.getLong(), in.getInt());
        }
    }

    /** Checks the events in the order of their revisions. */
    private final class EventScan {
        static final String STEP = "Reading the history";

        private final RecordSort byKey;
        private long previousSub = -1;
        private long readBytes;

        EventScan(RecordSort byKey) {
            this.byKey = byKey;
        }

        void add(BoltReader.Element element) throws IOException {
            int length = element.key.length;
            boolean deletes =
                    length == EtcdSchema.POSITION_BYTES + 1 && element.key[length - 1] == EtcdSchema.TOMBSTONE;
            if (!deletes && length != EtcdSchema.POSITION_BYTES) {
                throw element.damaged("the key of a version is not a revision");
            }
            long main = ByteBuffer.wrap(element.key).getLong(0);
            long sub = ByteBuffer.wrap(element.key).getLong(Long.BYTES + 1);
            advance(element, main, sub);
            // etcdutl marks a raised revision with an empty message.
            if (element.length == 0 && !deletes) {
                return;
            }
            var stored = TableImport.parse(element, io.jangada.etcd.mvcc.KeyValue.parser(), "a version");
            long create = stored.getCreateRevision();
            if (stored.getKey().isEmpty()
                    || (!deletes
                            && (stored.getModRevision() != main
                                    || stored.getVersion() < 1
                                    || create < 1
                                    || create > main))) {
                throw element.damaged("the version of revision " + main + " has no key, or impossible revisions");
            }
            Bytes key = EtcdSchema.bytes(stored.getKey());
            Event event = new Event(main, deletes, stored.getLease(), element.offset, element.length);
            byKey.add(RecordKeys.history(key, main, (int) sub), event.encode());
            if (main >= compactRevision) {
                records.add(
                        RecordKeys.event(main, (int) sub),
                        StateRecords.event(key.array(), deletes, deletes || stored.getVersion() > 1));
            }
            readBytes += element.length;
            progress.report(STEP, readBytes, file.fileBytes());
        }

        private void advance(BoltReader.Element element, long main, long sub) throws IOException {
            boolean follows = main > revision || (main == revision && sub > previousSub);
            if (!follows || main > EtcdSchema.MAX_NUMBER || sub < 0 || sub > Integer.MAX_VALUE) {
                throw element.damaged("a version has the impossible position " + main + "." + sub);
            }
            // Without a digest, only a gap in the history shows that a page has lost elements.
            long expected = Math.max(revision, compactRevision) + 1;
            if (!file.hasDigest() && main > expected && element.length > 0) {
                throw element.damaged("revision " + expected + " is missing");
            }
            revision = main;
            previousSub = sub;
        }
    }

    /** Creates the records of versions from the events in the order of their keys. */
    private final class KeyHistory {
        private Bytes key = Bytes.EMPTY;
        /** The version of the key after its last event; null if there is none. */
        private @Nullable Event version;

        void add(byte[] position, byte[] encoded) throws IOException {
            Bytes next = RecordKeys.keyOfHistory(position);
            if (!next.equals(key)) {
                endKey();
                key = next;
            }
            Event event = Event.decode(encoded);
            if (version != null && StateRecords.isNeeded(version.revision, event.revision, compactRevision)) {
                records.add(position, version.encode());
            }
            version = event.deletes ? null : event;
        }

        void endKey() throws IOException {
            if (version != null) {
                keys++;
                records.add(RecordKeys.current(key), version.encode());
                if (version.lease != 0) {
                    records.add(RecordKeys.leasedKey(version.lease, key), new byte[0]);
                }
            }
            version = null;
        }
    }
}
