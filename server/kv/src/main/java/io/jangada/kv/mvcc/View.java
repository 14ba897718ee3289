package io.jangada.kv.mvcc;

import io.jangada.kv.engine.Cursor;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.engine.Keyspace;
import io.jangada.kv.engine.Snapshot;
import io.jangada.kv.index.Index;
import io.jangada.kv.index.Moment;
import io.jangada.kv.index.Row;
import io.jangada.kv.index.ValueCache;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KeyValue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An immutable view of the store after some batch, with its log position and revisions. It is reference-counted: close
 * it exactly once for each time it was acquired.
 */
public final class View implements State, AutoCloseable {
    private static final int ANY_LENGTH = -1;

    private final Snapshot records;
    private final Meta meta;
    private final @Nullable Index index;
    private final Owner owner;
    private final AtomicInteger holders = new AtomicInteger(1);
    /** The number of open views that share the records. */
    private final AtomicInteger sharers;

    private final boolean holdsHistory;

    /**
     * The parts that all views of one engine share.
     *
     * @param place where the engine is, for error messages
     * @param whenDamaged receives the failure of a read that has found damage
     * @param whenFree runs when the last holder of a view has closed it
     */
    record Owner(
            String place,
            HistoryHolds holds,
            ValueCache values,
            Consumer<EngineException> whenDamaged,
            Runnable whenFree) {
        void report(EngineException failure) {
            if (failure.damage() != null) {
                whenDamaged.accept(failure);
            }
        }
    }

    /** Thrown by a read while a snapshot is restored whose index does not fit next to this one. Repeat it later. */
    public static final class IndexReleasedException extends IllegalStateException {
        private static final long serialVersionUID = 1L;

        IndexReleasedException() {
            super("the key-value store is restoring a snapshot, and has no memory for its previous state. Read later");
        }
    }

    /** Takes over the snapshot, and holds the history from the compact revision on. */
    View(Snapshot records, Meta meta, @Nullable Index index, Owner owner) {
        this.records = records;
        this.meta = meta;
        this.index = index;
        this.owner = owner;
        this.sharers = new AtomicInteger(1);
        this.holdsHistory = true;
        if (!owner.holds().tryHold(meta.compactRevision())) {
            throw new IllegalStateException("the history of revision " + meta.compactRevision() + " is removed");
        }
    }

    private View(View other) {
        this.records = other.records;
        this.meta = other.meta;
        this.index = null;
        this.owner = other.owner;
        this.sharers = other.sharers;
        this.holdsHistory = false;
        sharers.incrementAndGet();
    }

    /** Returns a view of the same records that delays no compaction. Close both views. */
    View withoutIndex() {
        return new View(this);
    }

    public Meta meta() {
        return meta;
    }

    @Override
    public Index index() {
        if (index == null) {
            throw new IndexReleasedException();
        }
        return index;
    }

    /** Returns false while a restore needs the memory of the index. */
    public boolean hasIndex() {
        return index != null;
    }

    public HistoryHolds holds() {
        return owner.holds();
    }

    /** Returns the records of the engine, for leases, alarms and users. */
    public Keyspace records() {
        return records;
    }

    @Override
    public Bytes valueOf(Row row) {
        if (row.valueBytes() == 0) {
            return Bytes.EMPTY;
        }
        byte[] key = RecordKeys.value(row.mod(), row.slot());
        return Bytes.wrap(read(key, row.mod(), row.valueBytes()));
    }

    /** Reads the row of an event from the engine. It has no link to the previous event. */
    Row storedRow(Moment event) {
        byte[] key = RecordKeys.row(event.revision(), event.sub());
        return RowRecords.decode(key, read(key, event.revision(), ANY_LENGTH));
    }

    /** Moves a cursor of the records to its next entry, and reports damage. Returns false at the end. */
    boolean advance(Cursor cursor) {
        try {
            return cursor.next();
        } catch (EngineException e) {
            owner.report(e);
            throw e;
        }
    }

    private byte[] read(byte[] key, long revision, int length) {
        try {
            byte[] value = records.get(key);
            if (value == null || (length != ANY_LENGTH && value.length != length)) {
                throw EngineException.ofDamage(
                        "the key-value store in " + owner.place() + " is damaged: it lacks a value of revision "
                                + revision,
                        "",
                        null);
            }
            return value;
        } catch (EngineException e) {
            owner.report(e);
            throw e;
        }
    }

    @Override
    public KeyValue cachedKeyValue(Row row) {
        Bytes value = row.valueBytes() == 0 ? Bytes.EMPTY : owner.values().get(row);
        if (value == null) {
            // A read from the disk can hang, so it must not hold a lock of the cache.
            value = valueOf(row);
            owner.values().put(row, value);
        }
        return row.with(value);
    }

    /** Adds a holder. Returns false if the view has already been released. */
    boolean hold() {
        return holders.updateAndGet(now -> now == 0 ? 0 : now + 1) > 0;
    }

    @Override
    public void close() {
        int left = holders.decrementAndGet();
        if (left < 0) {
            throw new IllegalStateException("a view of the key-value store was closed twice");
        }
        if (left == 0) {
            boolean last = sharers.decrementAndGet() == 0;
            if (last) {
                records.close();
            }
            if (holdsHistory) {
                owner.holds().release(meta.compactRevision());
            }
            if (last) {
                owner.whenFree().run();
            }
        }
    }
}
