package io.jangada.kv.mvcc;

import io.jangada.kv.index.KeyRange;
import io.jangada.kv.index.Moment;
import io.jangada.kv.index.Row;
import io.jangada.kv.index.RowCursor;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KeyValue;
import io.jangada.kv.model.KvError;
import io.jangada.kv.model.KvException;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.RangeRequest;
import io.jangada.kv.model.RangeRequest.SortOrder;
import io.jangada.kv.model.RangeRequest.SortTarget;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Executes one range request with etcd's filters, sort orders and limits. It chooses the versions in the index, and
 * reads only the values that the response contains or is sorted by.
 */
public final class RangeRead {
    private final State state;
    private final RangeRequest request;
    private final KeyRange range;
    private final Moment moment;

    /** A version in a sorted response. It has its value only if the order depends on that. */
    private record Candidate(Row row, Bytes value) {}

    /** Prepares a read that has passed its check. Without a revision in the request, it reads at {@code now}. */
    RangeRead(State state, RangeRequest request, Moment now) {
        this.state = state;
        this.request = request;
        this.range = KeyRange.of(request.key(), request.rangeEnd());
        this.moment = request.revision() > 0 ? Moment.after(request.revision()) : now;
    }

    /** Returns why a read outside a transaction cannot be executed in this state, or null if it can. */
    static @Nullable KvError check(RangeRequest request, Meta meta) {
        if (request.revision() <= 0) {
            return null;
        }
        return meta.errorAt(request.revision());
    }

    /**
     * Returns why a read inside a transaction cannot be executed, or null if it can. Unlike outside a transaction, a
     * negative revision counts as compacted, as in etcd.
     */
    static @Nullable KvError checkInTxn(RangeRequest request, Meta meta) {
        return request.revision() == 0 ? null : meta.errorAt(request.revision());
    }

    /**
     * Executes a read outside a transaction.
     *
     * @throws KvException if its revision cannot be read
     */
    public static KvResponse.Range read(View view, RangeRequest request, LongConsumer sizeListener) {
        requireReadable(view, request);
        return new RangeRead(view, request, Moment.NOW).read(view.meta().revision(), sizeListener);
    }

    static void requireReadable(View view, RangeRequest request) {
        KvException.throwIf(check(request, view.meta()));
    }

    /** Returns the response to a range before {@link ResponseData} has read it. */
    static KvResponse.Range outline(long currentRevision) {
        return new KvResponse.Range(currentRevision, List.of(), false, 0);
    }

    /**
     * Returns the response.
     *
     * @param currentRevision the store's revision, which the response contains
     * @param sizeListener receives the size in bytes of each key-value pair that the read visits, and then the negative
     *     size if the response does not keep the pair; an exception that it throws ends the read
     */
    KvResponse.Range read(long currentRevision, LongConsumer sizeListener) {
        if (request.countOnly()) {
            return new KvResponse.Range(currentRevision, List.of(), false, count());
        }
        return request.isInKeyOrder()
                ? inKeyOrder(currentRevision, sizeListener)
                : sorted(currentRevision, sizeListener);
    }

    long count() {
        return state.index().count(range, moment);
    }

    RowCursor open() {
        return state.index().versions(range, moment);
    }

    /** Returns the next version that passes the filters, or null. Reports the others as added and removed. */
    @Nullable
    Row next(RowCursor versions, LongConsumer sizeListener) {
        Row row = versions.next();
        while (row != null && !passes(row)) {
            visited(row.key().length(), sizeListener);
            row = versions.next();
        }
        return row;
    }

    /** Reports a pair that a read visits but does not keep. */
    static void visited(long bytes, LongConsumer sizeListener) {
        sizeListener.accept(bytes);
        sizeListener.accept(-bytes);
    }

    /** Returns the maximum number of pairs in the response. */
    long limit() {
        return request.limit() > 0 ? request.limit() : Long.MAX_VALUE;
    }

    KeyValue keyValue(Row row) {
        return request.keysOnly() ? row.with(Bytes.EMPTY) : state.cachedKeyValue(row);
    }

    int valueBytes(Row row) {
        return request.keysOnly() ? 0 : row.valueBytes();
    }

    private long bytes(Row row) {
        return request.keysOnly() && request.sortTarget() != SortTarget.VALUE
                ? row.key().length()
                : row.sizeBytes();
    }

    private KvResponse.Range inKeyOrder(long currentRevision, LongConsumer sizeListener) {
        List<Row> rows = new ArrayList<>(1);
        RowCursor versions = open();
        Row row = next(versions, sizeListener);
        for (long limit = limit(); row != null && rows.size() < limit; row = next(versions, sizeListener)) {
            sizeListener.accept(bytes(row));
            rows.add(row);
        }
        List<KeyValue> kvs = new ArrayList<>(rows.size());
        rows.forEach(chosen -> kvs.add(keyValue(chosen)));
        return new KvResponse.Range(currentRevision, kvs, row != null, range.single() && !rows.isEmpty() ? 1 : count());
    }

    private KvResponse.Range sorted(long currentRevision, LongConsumer sizeListener) {
        Comparator<Candidate> order = order();
        boolean byValue = request.sortTarget() == SortTarget.VALUE;
        // The last pair in sort order is at the head, so that it can be removed first.
        PriorityQueue<Candidate> kept = new PriorityQueue<>(order.reversed());
        boolean more = false;
        RowCursor versions = open();
        // Without an order or a filter, etcd sorts only the first keys: one more than the limit.
        boolean sortsAll = request.sortOrder() != SortOrder.NONE
                || (request.minModRevision()
                                | request.maxModRevision()
                                | request.minCreateRevision()
                                | request.maxCreateRevision())
                        != 0;
        for (Row row = next(versions, sizeListener);
                row != null && (sortsAll || !more);
                row = next(versions, sizeListener)) {
            sizeListener.accept(bytes(row));
            kept.add(new Candidate(row, byValue ? state.valueOf(row) : Bytes.EMPTY));
            if (kept.size() > limit()) {
                sizeListener.accept(-bytes(kept.remove().row()));
                more = true;
            }
        }
        List<KeyValue> kvs = kept.stream()
                .sorted(order)
                .map(one -> byValue && !request.keysOnly() ? one.row().with(one.value()) : keyValue(one.row()))
                .toList();
        return new KvResponse.Range(currentRevision, kvs, more, count());
    }

    private boolean passes(Row row) {
        return within(row.mod(), request.minModRevision(), request.maxModRevision())
                && within(row.create(), request.minCreateRevision(), request.maxCreateRevision());
    }

    private static boolean within(long revision, long min, long max) {
        return (min == 0 || revision >= min) && (max == 0 || revision <= max);
    }

    /** Returns the requested order. Ties are ordered by key, so that all nodes return the same response. */
    private Comparator<Candidate> order() {
        Comparator<Candidate> byKey = Comparator.comparing(one -> one.row().key());
        Comparator<Candidate> by = switch (request.sortTarget()) {
            case KEY -> byKey;
            case VERSION -> Comparator.comparingLong(one -> one.row().version());
            case CREATE -> Comparator.comparingLong(one -> one.row().create());
            case MOD -> Comparator.comparingLong(one -> one.row().mod());
            case VALUE -> Comparator.comparing(Candidate::value);
        };
        return (request.sortOrder() == SortOrder.DESCEND ? by.reversed() : by).thenComparing(byKey);
    }
}
