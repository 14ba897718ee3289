package io.jangada.kv.mvcc;

import io.jangada.kv.engine.Keyspace;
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
 * Executes one range request with etcd's filters, sort orders and limits. It keeps only the response and one more
 * key-value pair in memory.
 */
public final class RangeRead {
    private final RangeRequest request;
    private final @Nullable Comparator<KeyValue> order;
    private final boolean withValues;
    private final LongConsumer sizeListener;

    RangeRead(RangeRequest request, LongConsumer sizeListener) {
        this.request = request;
        this.sizeListener = sizeListener;
        this.order = order(request);
        this.withValues = !request.keysOnly() || (order != null && request.sortTarget() == SortTarget.VALUE);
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
        long revision = view.meta().revision();
        try (Versions versions = versions(view, revision, request)) {
            return read(versions, revision, request, sizeListener);
        }
    }

    static void requireReadable(View view, RangeRequest request) {
        KvException.throwIf(check(request, view.meta()));
    }

    /**
     * Executes a read that has passed {@link #check}.
     *
     * @param currentRevision the store's revision, which the response contains
     * @param sizeListener receives the size in bytes of each key-value pair that is added to the response, and the
     *     negative size if the pair is removed again; an exception that it throws ends the read
     */
    static KvResponse.Range read(
            Versions versions, long currentRevision, RangeRequest request, LongConsumer sizeListener) {
        RangeRead read = new RangeRead(request, sizeListener);
        if (request.countOnly()) {
            return new KvResponse.Range(currentRevision, List.of(), false, count(versions));
        }
        return read.order == null ? read.inKeyOrder(versions, currentRevision) : read.sorted(versions, currentRevision);
    }

    /** Returns the response to a range before {@link ResponseData} has read it. */
    static KvResponse.Range outline(long currentRevision) {
        return new KvResponse.Range(currentRevision, List.of(), false, 0);
    }

    /** Opens the versions of all keys in the range. */
    static Versions versions(Keyspace keyspace, long currentRevision, RangeRequest request) {
        KeyRange range = KeyRange.of(request.key(), request.rangeEnd());
        return Versions.open(keyspace, range, request.revision(), currentRevision);
    }

    private static long count(Versions versions) {
        long count = 0;
        while (versions.next()) {
            count++;
        }
        return count;
    }

    private KvResponse.Range inKeyOrder(Versions versions, long currentRevision) {
        List<KeyValue> kvs = new ArrayList<>();
        long limit = request.limit() > 0 ? request.limit() : Long.MAX_VALUE;
        boolean more = false;
        long count = 0;
        while (versions.next()) {
            count++;
            if (more) {
                continue;
            }
            if (kvs.size() < limit) {
                byte[] version = versions.version();
                if (passes(version)) {
                    kvs.add(decode(versions.key(), version));
                }
            } else {
                more = passes(versions.version());
            }
        }
        return new KvResponse.Range(currentRevision, kvs, more, count);
    }

    private KvResponse.Range sorted(Versions versions, long currentRevision) {
        Comparator<KeyValue> comparator = order == null ? Comparator.comparing(KeyValue::key) : order;
        long limit = request.limit() > 0 ? request.limit() : Long.MAX_VALUE;
        // The last pair in sort order is at the head, so that it can be removed first.
        PriorityQueue<KeyValue> kept = new PriorityQueue<>(comparator.reversed());
        boolean more = false;
        long count = 0;
        while (versions.next()) {
            count++;
            byte[] version = versions.version();
            if (!passes(version)) {
                continue;
            }
            kept.add(decode(versions.key(), version));
            if (kept.size() > limit) {
                sizeListener.accept(-bytes(kept.remove()));
                more = true;
            }
        }
        List<KeyValue> kvs = new ArrayList<>(kept);
        kvs.sort(comparator);
        if (request.keysOnly()) {
            kvs.replaceAll(RangeRead::withoutValue);
        }
        return new KvResponse.Range(currentRevision, kvs, more, count);
    }

    KeyValue decode(Bytes key, byte[] version) {
        KeyValue kv = withValues ? Version.decode(key, version) : Version.decodeWithoutValue(key, version);
        sizeListener.accept(bytes(kv));
        return kv;
    }

    static long bytes(KeyValue kv) {
        return (long) kv.key().length() + kv.value().length();
    }

    private static KeyValue withoutValue(KeyValue kv) {
        return new KeyValue(kv.key(), kv.createRevision(), kv.modRevision(), kv.version(), Bytes.EMPTY, kv.lease());
    }

    boolean passes(byte[] version) {
        return within(Version.mod(version), request.minModRevision(), request.maxModRevision())
                && within(Version.create(version), request.minCreateRevision(), request.maxCreateRevision());
    }

    private static boolean within(long revision, long min, long max) {
        return (min == 0 || revision >= min) && (max == 0 || revision <= max);
    }

    /**
     * Returns the requested order, or null for key order, in which the versions are read anyway. Ties are ordered by
     * key, so that all nodes return the same response.
     */
    private static @Nullable Comparator<KeyValue> order(RangeRequest request) {
        if (request.isInKeyOrder()) {
            return null;
        }
        boolean descend = request.sortOrder() == SortOrder.DESCEND;
        Comparator<KeyValue> by =
                switch (request.sortTarget()) {
                    case KEY -> Comparator.comparing(KeyValue::key);
                    case VERSION -> Comparator.comparingLong(KeyValue::version);
                    case CREATE -> Comparator.comparingLong(KeyValue::createRevision);
                    case MOD -> Comparator.comparingLong(KeyValue::modRevision);
                    case VALUE -> Comparator.comparing(KeyValue::value);
                };
        return (descend ? by.reversed() : by).thenComparing(KeyValue::key);
    }
}
