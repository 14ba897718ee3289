package io.jangada.kv.index;

import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KeyValue;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * One event: a version of a key without its value, or the deletion of a key. It links to the previous event of its key.
 *
 * <p>After a row is added to an {@link Index}, only a compaction changes it: it removes that link when no reader can
 * follow it. A deletion takes 32 bytes and a version 64, which is most of the memory of a store.
 */
public sealed class Row {
    /** The order in which events happen. */
    public static final Comparator<Row> IN_TIME =
            Comparator.comparingLong(Row::mod).thenComparingInt(Row::sub);

    /** The size of a row and of the address of its value on disk, without key and value. */
    private static final int DISK_BYTES = 64;

    private final long mod;
    private final int sub;
    private byte[] key;
    private @Nullable Row previous;

    /**
     * The position of an event, and that of its value.
     *
     * @param sub the number of the event within its revision
     * @param slot the number of the value within the revision. It differs from {@code sub} in a restored state, whose
     *     values arrive before their events
     */
    public record Place(long revision, int sub, int slot) {}

    private Row(byte[] key, long mod, int sub) {
        this.key = key;
        this.mod = mod;
        this.sub = sub;
    }

    /** Returns a version. Do not modify the key after this call. */
    public static Row version(byte[] key, Place place, long create, long version, long lease, int valueBytes) {
        return new Put(key, place, create, version, lease, valueBytes);
    }

    public static Row deletion(byte[] key, long revision, int sub) {
        return new Row(key, revision, sub);
    }

    /** A row with the fields that a deletion does not need. */
    private static final class Put extends Row {
        private final long create;
        private final long version;
        private final long lease;
        private final int valueBytes;
        private final int slot;

        Put(byte[] key, Place place, long create, long version, long lease, int valueBytes) {
            super(key, place.revision(), place.sub());
            this.slot = place.slot();
            this.create = create;
            this.version = version;
            this.lease = lease;
            this.valueBytes = valueBytes;
        }
    }

    public Bytes key() {
        return Bytes.wrap(key);
    }

    byte[] keyBytes() {
        return key;
    }

    /** Returns the revision of this event. */
    public long mod() {
        return mod;
    }

    public int sub() {
        return sub;
    }

    public int slot() {
        return this instanceof Put put ? put.slot : 0;
    }

    public long create() {
        return this instanceof Put put ? put.create : 0;
    }

    public long version() {
        return this instanceof Put put ? put.version : 0;
    }

    public long lease() {
        return this instanceof Put put ? put.lease : 0;
    }

    public int valueBytes() {
        return this instanceof Put put ? put.valueBytes : 0;
    }

    /** Returns the size of key and value. */
    public long sizeBytes() {
        return (long) key.length + valueBytes();
    }

    /** Returns the approximate disk space of this row and its value, before compression. */
    public long diskBytes() {
        return DISK_BYTES + sizeBytes();
    }

    public boolean isDeletion() {
        return version() == 0;
    }

    /** Returns whether the key existed before this event. */
    public boolean replaces() {
        return version() != 1;
    }

    /** Returns the version that this event replaced or deleted; null if there was none, or if it was compacted. */
    public @Nullable Row replaced() {
        Row row = previous;
        return row == null || row.isDeletion() ? null : row;
    }

    /** Returns the previous event of the key; null if there was none, or if it was compacted. */
    public @Nullable Row previous() {
        return previous;
    }

    /** Returns the version of the key at a moment, among this row and the earlier ones; null if there was none. */
    public @Nullable Row at(Moment moment) {
        Row row = this;
        while (row != null && !moment.follows(row)) {
            row = row.previous;
        }
        return row == null || row.isDeletion() ? null : row;
    }

    /** Returns the last revision up to this event that created or deleted the key. */
    long lastFlip() {
        return isDeletion() ? mod : create();
    }

    void follow(Row row) {
        previous = row;
        key = row.key;
    }

    /** Removes the link to the previous event. */
    public void unlink() {
        previous = null;
    }

    /** Returns this version with its value. */
    public KeyValue with(Bytes value) {
        return new KeyValue(key(), create(), mod, version(), value, lease());
    }
}
