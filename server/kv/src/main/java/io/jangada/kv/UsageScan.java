package io.jangada.kv;

import io.jangada.kv.index.KeyRange;
import io.jangada.kv.index.Moment;
import io.jangada.kv.index.Row;
import io.jangada.kv.index.RowCursor;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.RangeRequest;
import io.jangada.kv.mvcc.View;
import java.util.Arrays;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes a {@link UsageQuery} on the index, without reading a value. The keys of a group follow each other, so the
 * scan needs memory only for the groups of the result.
 */
final class UsageScan {
    private static final int ROWS_BETWEEN_CHECKS = 4_096;

    private final UsageQuery query;
    private final long compactRevision;
    private final long writesAfter;
    private final Comparator<StoreUsage.Group> smallestFirst;
    private final PriorityQueue<StoreUsage.Group> largest;
    private final Sum total = new Sum();
    private final Sum current = new Sum();
    /** The first key of the current group, which begins with its name. */
    private byte[] firstKey = {};

    private int nameLength;
    private long groupCount;

    private static final class Sum {
        private long keys;
        private long bytes;
        private long historyVersions;
        private long historyBytes;
        private long writes;

        void moveTo(Sum other) {
            other.keys += keys;
            other.bytes += bytes;
            other.historyVersions += historyVersions;
            other.historyBytes += historyBytes;
            other.writes += writes;
            keys = bytes = historyVersions = historyBytes = writes = 0;
        }

        StoreUsage.Group named(Bytes name) {
            return new StoreUsage.Group(name, keys, bytes, historyVersions, historyBytes, writes);
        }
    }

    private UsageScan(UsageQuery query, long compactRevision, long writesAfter) {
        this.query = query;
        this.compactRevision = compactRevision;
        this.writesAfter = writesAfter;
        this.smallestFirst = Comparator.comparingLong(this::measure)
                .thenComparing(StoreUsage.Group::name, Comparator.reverseOrder());
        this.largest = new PriorityQueue<>(smallestFirst);
    }

    static StoreUsage run(View view, UsageQuery query, long writesAfter, BooleanSupplier hasTime) {
        UsageScan scan = new UsageScan(query, view.meta().compactRevision(), writesAfter);
        RangeRequest range = query.range();
        RowCursor keys = view.index().changedSince(KeyRange.of(range.key(), range.rangeEnd()), new Moment(0, 0));
        long unchecked = 0;
        Row row = keys.next();
        while (row != null && (unchecked < ROWS_BETWEEN_CHECKS || hasTime.getAsBoolean())) {
            unchecked = (unchecked < ROWS_BETWEEN_CHECKS ? unchecked : 0) + scan.add(row);
            row = keys.next();
        }
        return scan.result(view.meta().revision(), row);
    }

    /** Counts a key with its history, and returns the number of its rows. */
    private long add(Row newest) {
        byte[] key = newest.key().array();
        int length = nameLengthOf(key);
        if (!Arrays.equals(key, 0, length, firstKey, 0, nameLength)) {
            endGroup();
            firstKey = key;
            nameLength = length;
        }
        if (!newest.isDeletion()) {
            current.keys++;
            current.bytes += newest.sizeBytes();
        }
        long rows = 1;
        // A compaction unlinks rows in the background. The result must not depend on its progress.
        for (Row row = newest; row != null && row.mod() > compactRevision; row = row.previous()) {
            rows++;
            current.writes += row.mod() > writesAfter ? 1 : 0;
            Row replaced = row.replaced();
            if (replaced != null) {
                current.historyVersions++;
                current.historyBytes += replaced.sizeBytes();
            }
        }
        return rows;
    }

    private int nameLengthOf(byte[] key) {
        int end = longestName(key);
        int separators = 0;
        for (int i = query.prefix().length() + 1; i < end; i++) {
            if (key[i] == query.separator() && ++separators == query.depth()) {
                return i + 1;
            }
        }
        return end;
    }

    private int longestName(byte[] key) {
        return Math.min(key.length, query.prefix().length() + UsageQuery.MAX_NAME_BYTES);
    }

    private void endGroup() {
        if (current.keys + current.historyVersions + current.writes == 0) {
            return;
        }
        groupCount++;
        if (largest.size() < query.limit() || measure(current.named(Bytes.EMPTY)) > measure(largest.element())) {
            largest.add(current.named(Bytes.wrap(Arrays.copyOf(firstKey, nameLength))));
            if (largest.size() > query.limit()) {
                largest.remove();
            }
        }
        current.moveTo(total);
    }

    private long measure(StoreUsage.Group group) {
        return switch (query.order()) {
            case BYTES -> group.bytes() + group.historyBytes();
            case KEYS -> group.keys();
            case HISTORY -> group.historyBytes();
            case WRITES -> group.writes();
        };
    }

    private StoreUsage result(long revision, @Nullable Row next) {
        endGroup();
        byte[] nextKey = next == null ? new byte[0] : next.key().array();
        return new StoreUsage(
                revision,
                largest.stream().sorted(smallestFirst.reversed()).toList(),
                groupCount,
                total.named(query.prefix()),
                Bytes.wrap(Arrays.copyOf(nextKey, longestName(nextKey))));
    }
}
