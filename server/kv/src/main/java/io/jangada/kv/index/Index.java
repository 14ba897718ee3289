package io.jangada.kv.index;

import io.jangada.kv.model.Bytes;
import java.util.Arrays;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * All keys and versions of a store at one revision, without values: by key, by lease and in the order of events.
 *
 * <p>One thread changes the newest {@linkplain #copy copy}. Once it stops, any number of threads may read that copy.
 */
public final class Index {
    /** The memory of a version, with its reference in the log. */
    public static final int VERSION_BYTES = 68;

    /** The memory of a key in the trees, without its own bytes. */
    private static final int KEY_BYTES = 32;

    /** The memory of a deletion, with its reference in the log and the copies that its batch needs. */
    private static final int DELETION_BYTES = 48;

    /** A longer key counts twice, because the collector G1 can leave as much space unused next to a large array. */
    private static final int LONG_KEY_BYTES = 64 << 10;

    private static final byte[] FIRST_KEY = {};

    private final RowTree keys;
    private final RowTree leased;
    private final RowLog log;
    private long addedBytes;
    private long liveBytes;
    private long replacedDiskBytes;

    public Index() {
        this(RowTree.byKey(), RowTree.byLease(), new RowLog());
    }

    private Index(RowTree keys, RowTree leased, RowLog log) {
        this.keys = keys;
        this.leased = leased;
        this.log = log;
    }

    /** Returns an index with the same rows, in constant time. Do not change this one afterwards. */
    public Index copy() {
        Index copy = new Index(keys.copy(), leased.copy(), log.copy());
        copy.addedBytes = addedBytes;
        copy.liveBytes = liveBytes;
        copy.replacedDiskBytes = replacedDiskBytes;
        return copy;
    }

    public RowLog log() {
        return log;
    }

    /** Returns the version of a key at a moment, or null. */
    public @Nullable Row get(Bytes key, Moment moment) {
        Row newest = keys.get(key.array());
        return newest == null ? null : newest.at(moment);
    }

    /** Returns the number of keys in a range at a moment. */
    public long count(KeyRange range, Moment moment) {
        return range.isEmpty() ? 0 : keys.count(range.start().array(), range.after(), moment);
    }

    /** Returns the versions in a range at a moment. Keys that it has returned may be deleted meanwhile. */
    public RowCursor versions(KeyRange range, Moment moment) {
        return inRange(range, new RowCursor.At(moment));
    }

    /** Returns the newest row of each key in a range that has an event from a moment on. */
    public RowCursor changedSince(KeyRange range, Moment moment) {
        return inRange(range, new RowCursor.ChangedSince(moment));
    }

    private RowCursor inRange(KeyRange range, RowCursor.Selection selection) {
        byte[] after = range.after();
        Predicate<Row> afterEnd = row -> after != null && Arrays.compareUnsigned(row.keyBytes(), after) >= 0;
        return new RowCursor(keys, 0, range.start().array(), afterEnd, selection);
    }

    /** Returns the current versions that are attached to a lease. Do not change the index meanwhile. */
    public RowCursor ofLease(long lease) {
        return ofLease(lease, Bytes.EMPTY);
    }

    /** Returns the versions of a lease from a key on. */
    public RowCursor ofLease(long lease, Bytes from) {
        return new RowCursor(leased, lease, from.array(), row -> row.lease() != lease, new RowCursor.At(Moment.NOW));
    }

    /** Returns all current versions with a lease, ordered by lease as an unsigned number, and then by key. */
    public RowCursor ofAllLeases() {
        return new RowCursor(leased, 0, FIRST_KEY, row -> false, new RowCursor.At(Moment.NOW));
    }

    /** Adds the next event. */
    public void add(Row row) {
        Row previous = keys.put(row);
        if (previous != null) {
            row.follow(previous);
            if (previous.lease() != 0 && previous.lease() != row.lease()) {
                leased.remove(previous);
            }
        }
        if (row.lease() != 0) {
            leased.put(row);
        }
        log.append(row);
        Row replaced = row.replaced();
        addedBytes += bytesOf(row, replaced == null);
        int moreKeys = (row.isDeletion() ? 0 : 1) - (replaced == null ? 0 : 1);
        liveBytes += moreKeys * (VERSION_BYTES + bytesOfKey(row.keyBytes().length));
        replacedDiskBytes += (replaced == null ? 0 : replaced.diskBytes()) + (row.isDeletion() ? row.diskBytes() : 0);
    }

    /** Returns the memory of the keys that exist, with one version each. No compaction can free it. */
    public long liveBytes() {
        return liveBytes;
    }

    /** Returns the {@linkplain Row#diskBytes disk space} of all replaced versions and deletions ever added. */
    public long replacedDiskBytes() {
        return replacedDiskBytes;
    }

    /**
     * Returns the memory of all rows that were ever added. A key counts with its deletion from the start, so a full
     * store can delete all keys.
     */
    public long addedBytes() {
        return addedBytes;
    }

    /** Returns what a row adds. It is the first of its key if the index has no version that it replaces. */
    public static long bytesOf(Row row, boolean first) {
        return (first ? bytesOfKey(row.keyBytes().length) : 0) + (row.isDeletion() ? 0 : VERSION_BYTES);
    }

    /** Returns the memory of a key and its deletion, without versions. */
    public static long bytesOfKey(int length) {
        return KEY_BYTES + DELETION_BYTES + (length > LONG_KEY_BYTES ? 2L : 1L) * length;
    }

    /** Removes events before a revision from the log, and the keys that they have deleted, until this much is free. */
    public void removeBefore(long revision, long enoughBytes) {
        long position = log.start();
        for (long freed = 0; freed < enoughBytes && position < log.end(); position++) {
            Row row = log.get(position);
            if (row.mod() >= revision) {
                break;
            }
            if (row.isDeletion() && keys.get(row.keyBytes()) == row) {
                keys.remove(row);
            }
            freed += (row.replaces() ? VERSION_BYTES : 1) + (row.isDeletion() ? bytesOfKey(row.keyBytes().length) : 0);
        }
        log.removeBefore(position);
    }
}
