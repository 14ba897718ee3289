package io.jangada.kv.mvcc;

import io.jangada.kv.engine.Engine;
import io.jangada.kv.engine.Snapshot;
import io.jangada.kv.model.DeleteRangeRequest;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.LeaseRevokeRequest;
import io.jangada.kv.model.TxnRequest;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/**
 * Estimates how much a deletion writes. A deleted version is moved to the history, where it stays until a compaction.
 * So a deletion needs as much disk space as the data that it deletes.
 */
public final class DeletionSize {
    /** Disk space that is reserved for compactions. */
    private static final long KEPT_BYTES = 32L << 20;

    private DeletionSize() {}

    /**
     * Returns whether the disk has enough space for the request and a compaction after it. The request must not contain
     * puts.
     */
    public static boolean fits(KvRequest request, Engine engine) {
        long usable = engine.usableBytes();
        return usable == Long.MAX_VALUE || !deletes(request) || of(request, engine) <= (usable - KEPT_BYTES) / 2;
    }

    /**
     * Returns whether the request is a deletion, the end of a lease, or a transaction with a deletion in any branch.
     */
    public static boolean deletes(KvRequest request) {
        return request instanceof DeleteRangeRequest
                || request instanceof LeaseRevokeRequest
                || (request instanceof TxnRequest txn && (deletes(txn.success()) || deletes(txn.failure())));
    }

    private static boolean deletes(List<KvRequest> branch) {
        return branch.stream().anyMatch(DeletionSize::deletes);
    }

    private static long of(KvRequest request, Engine engine) {
        if (request instanceof DeleteRangeRequest delete) {
            KeyRange range = KeyRange.of(delete.key(), delete.rangeEnd());
            return range.isEmpty() ? 0 : engine.sizeOf(range.currentFrom(), range.currentTo());
        }
        if (request instanceof LeaseRevokeRequest revoke) {
            return ofKeys(revoke.id(), engine);
        }
        return request instanceof TxnRequest txn ? Math.max(of(txn.success(), engine), of(txn.failure(), engine)) : 0;
    }

    private static long ofKeys(long lease, Engine engine) {
        LongAdder bytes = new LongAdder();
        try (Snapshot state = engine.snapshot()) {
            LeaseTable.forEachKey(state, lease, key -> {
                byte[] version = state.get(RecordKeys.current(key));
                bytes.add((long) key.length() + (version == null ? 0 : version.length));
            });
        }
        return bytes.sum();
    }

    private static long of(List<KvRequest> branch, Engine engine) {
        return branch.stream().mapToLong(step -> of(step, engine)).sum();
    }
}
