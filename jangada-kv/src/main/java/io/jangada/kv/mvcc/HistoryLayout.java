package io.jangada.kv.mvcc;

import io.jangada.kv.engine.Cursor;
import io.jangada.kv.engine.Keyspace;
import io.jangada.kv.model.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The order in which a store keeps replaced versions. It can differ between nodes and affects no result.
 *
 * <p>Versions that were replaced before {@code firstRevision} are ordered by key. Later ones are ordered by the period
 * of revisions in which they were replaced, and then by key. New records then follow all finished periods, so the
 * engine never has to rewrite those. A read at a recent revision also skips them.
 *
 * @param firstRevision the first revision that is stored in periods
 * @param periodLength the number of revisions in a period
 */
record HistoryLayout(long firstRevision, long periodLength) {
    static final HistoryLayout BY_KEY = new HistoryLayout(Long.MAX_VALUE, 1);

    static HistoryLayout of(Keyspace keyspace) {
        byte[] record = keyspace.get(RecordKeys.HISTORY_LAYOUT);
        return record == null
                ? BY_KEY
                : new HistoryLayout(RecordKeys.getLong(record, 0), RecordKeys.getLong(record, 8));
    }

    byte[] encode() {
        byte[] record = new byte[16];
        RecordKeys.putLong(record, 0, firstRevision);
        RecordKeys.putLong(record, 8, periodLength);
        return record;
    }

    boolean hasPeriods() {
        return firstRevision != Long.MAX_VALUE;
    }

    /** Returns the record key of the version that the change {@code (revision, sub)} replaced. */
    byte[] recordKey(Bytes key, long revision, int sub) {
        return inPeriod(periodOf(revision), RecordKeys.history(key, revision, sub));
    }

    /** Returns a record key after all versions that were replaced up to this revision. */
    byte[] endOf(long revision) {
        return inPeriod(periodOf(revision), RecordKeys.historyEnd());
    }

    /** Returns the first version of the key that a change from {@code (revision, sub)} on has replaced, or null. */
    byte @Nullable [] firstReplaced(Keyspace keyspace, Bytes key, long revision, int sub, long lastRevision) {
        byte[] from = RecordKeys.history(key, revision, sub);
        byte[] to = RecordKeys.history(key, Long.MAX_VALUE, Integer.MAX_VALUE);
        for (long period = periodOf(revision); period <= periodOf(lastRevision); period++) {
            try (Cursor versions = keyspace.scan(inPeriod(period, from), inPeriod(period, to))) {
                if (versions.next()) {
                    return versions.value();
                }
            }
        }
        return null;
    }

    /** Returns at least the versions that no compaction has released, as {@link #scan} does. */
    static Cursor scanAll(View view) {
        Meta meta = view.meta();
        return of(view).scan(
                        view,
                        RecordKeys.historyBegin(),
                        RecordKeys.historyEnd(),
                        meta.compactRevision(),
                        meta.revision());
    }

    /**
     * Returns at least the versions that were replaced from one revision to another, both inclusive. The bounds, the
     * order and the record keys are those of the layout {@link #BY_KEY}.
     */
    Cursor scan(Keyspace keyspace, byte[] from, byte[] to, long fromRevision, long lastRevision) {
        List<Cursor> periods = new ArrayList<>();
        try {
            for (long period = periodOf(fromRevision); period <= periodOf(lastRevision); period++) {
                Cursor versions = keyspace.scan(inPeriod(period, from), inPeriod(period, to));
                periods.add(period == 0 ? versions : new WithoutPeriod(versions));
            }
        } catch (RuntimeException e) {
            periods.forEach(Cursor::close);
            throw e;
        }
        return Cursor.merge(periods);
    }

    /** Period 0 stands for the part that is ordered by key. */
    private long periodOf(long revision) {
        return revision < firstRevision ? 0 : 1 + (revision - firstRevision) / periodLength;
    }

    private static byte[] inPeriod(long period, byte[] recordKey) {
        return period == 0 ? recordKey : RecordKeys.withPeriod(period, recordKey);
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
