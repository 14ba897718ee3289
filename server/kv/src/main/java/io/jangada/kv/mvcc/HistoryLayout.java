package io.jangada.kv.mvcc;

import io.jangada.kv.engine.Cursor;
import io.jangada.kv.engine.Keyspace;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KvError;
import io.jangada.kv.model.KvException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The order in which a store keeps replaced versions. It can differ between nodes and affects no result.
 *
 * <p>The versions are ordered by the period of revisions in which they were replaced, and then by key. New records
 * therefore follow all finished periods, so the engine never has to rewrite those. A read at a recent revision skips
 * them. Versions from before the first period are only ordered by key. Immutable.
 */
final class HistoryLayout {
    static final HistoryLayout BY_KEY = new HistoryLayout(new long[0]);

    /** The number of the part before the first period. */
    private static final int NO_PERIOD = -1;

    /** A read at an old revision opens each period. So a new period is at least this fraction of all of them. */
    private static final int LEAST_FRACTION = 256;

    /** The first revision of each period, in ascending order. */
    private final long[] starts;

    /** A keyspace that has its layout in memory. */
    interface Holder {
        HistoryLayout history();
    }

    private HistoryLayout(long[] starts) {
        this.starts = starts;
    }

    static HistoryLayout of(Keyspace keyspace) {
        if (keyspace instanceof Holder holder) {
            return holder.history();
        }
        byte[] record = keyspace.get(RecordKeys.HISTORY_LAYOUT);
        if (record == null) {
            return BY_KEY;
        }
        long[] starts = new long[record.length / Long.BYTES];
        ByteBuffer.wrap(record).asLongBuffer().get(starts);
        return new HistoryLayout(starts);
    }

    byte[] encode() {
        byte[] record = new byte[starts.length * Long.BYTES];
        ByteBuffer.wrap(record).asLongBuffer().put(starts);
        return record;
    }

    boolean hasPeriods() {
        return starts.length > 0;
    }

    /** Returns whether the last period is long enough if the next one starts at this revision. */
    boolean canStartAt(long revision, long leastLength) {
        return !hasPeriods()
                || revision - starts[starts.length - 1]
                        >= Math.max(leastLength, (revision - starts[0]) / LEAST_FRACTION);
    }

    /** Returns this layout with another period, and without those that end before {@code oldestRevision}. */
    HistoryLayout withPeriod(long start, long oldestRevision) {
        long[] next = Arrays.copyOfRange(starts, Math.max(0, periodOf(oldestRevision)), starts.length + 1);
        next[next.length - 1] = start;
        return new HistoryLayout(next);
    }

    /** Returns the record key of the version that the change {@code (revision, sub)} replaced. */
    byte[] recordKey(Bytes key, long revision, int sub) {
        return inPeriod(periodOf(revision), RecordKeys.history(key, revision, sub));
    }

    /**
     * Returns the version that the change {@code (revision, sub)} replaced.
     *
     * @throws KvException with {@link KvError#COMPACTED} if the keyspace does not have it
     */
    static byte[] replacedBy(Keyspace keyspace, Bytes key, long revision, int sub) {
        byte[] version = keyspace.get(of(keyspace).recordKey(key, revision, sub));
        if (version == null) {
            throw new KvException(KvError.COMPACTED);
        }
        return version;
    }

    /** Returns a record key after all versions that were replaced up to this revision. */
    byte[] endOf(long revision) {
        return inPeriod(periodOf(revision), RecordKeys.historyEnd());
    }

    /** Returns the first version of the key that a change from {@code (revision, sub)} on has replaced, or null. */
    byte @Nullable [] firstReplaced(Keyspace keyspace, Bytes key, long revision, int sub, long lastRevision) {
        byte[] from = RecordKeys.history(key, revision, sub);
        byte[] to = RecordKeys.history(key, Long.MAX_VALUE, Integer.MAX_VALUE);
        for (int period = periodOf(revision); period <= periodOf(lastRevision); period++) {
            try (Cursor versions = keyspace.scan(inPeriod(period, from), inPeriod(period, to))) {
                if (versions.next()) {
                    return versions.value();
                }
            }
        }
        return null;
    }

    /**
     * Returns at least the versions that were replaced from this revision on. The bounds, the order and the record keys
     * are those of the layout {@link #BY_KEY}.
     */
    Cursor scan(Keyspace keyspace, byte[] from, byte[] to, long fromRevision) {
        List<Cursor> periods = new ArrayList<>();
        try {
            for (int period = periodOf(fromRevision); period < starts.length; period++) {
                Cursor versions = keyspace.scan(inPeriod(period, from), inPeriod(period, to));
                periods.add(period == NO_PERIOD ? versions : new WithoutPeriod(versions));
            }
        } catch (RuntimeException e) {
            periods.forEach(Cursor::close);
            throw e;
        }
        return Cursor.merge(periods);
    }

    private int periodOf(long revision) {
        if (hasPeriods() && revision >= starts[starts.length - 1]) {
            return starts.length - 1;
        }
        int found = Arrays.binarySearch(starts, revision);
        return found >= 0 ? found : -found - 2;
    }

    private byte[] inPeriod(int period, byte[] recordKey) {
        return period == NO_PERIOD ? recordKey : RecordKeys.withPeriod(starts[period], recordKey);
    }

    private record WithoutPeriod(Cursor versions) implements Cursor {
        @Override
        public boolean next() {
            return versions.next();
        }

        @Override
        public byte[] key() {
            return RecordKeys.withoutPeriod(versions.key());
        }

        @Override
        public byte[] value() {
            return versions.value();
        }

        @Override
        public void close() {
            versions.close();
        }
    }
}
