package io.jangada.kv.mvcc;

import io.jangada.kv.index.Index;
import io.jangada.kv.index.KeyRange;
import io.jangada.kv.index.Moment;
import io.jangada.kv.index.Row;
import io.jangada.kv.index.RowCursor;
import io.jangada.kv.model.DeleteRangeRequest;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.LeaseRevokeRequest;
import io.jangada.kv.model.TxnRequest;
import java.util.List;

/** Estimates how much a deletion writes: one row with the key for each deleted key. */
public final class DeletionSize {
    /** Disk space that is reserved for compactions. */
    private static final long KEPT_BYTES = 32L << 20;
    /** The size of a row on disk, without its key. */
    private static final int ROW_BYTES = 32;

    private DeletionSize() {}

    /**
     * Returns whether the disk has enough space for the request and a compaction after it. The request must not contain
     * puts.
     */
    public static boolean fits(KvRequest request, Index index, long usableBytes) {
        return usableBytes == Long.MAX_VALUE
                || !deletes(request)
                || of(request, index) <= (usableBytes - KEPT_BYTES) / 2;
    }

    /**
     * Returns whether the request is a deletion, the end of a lease, or a transaction with a deletion in any branch.
     */
    public static boolean deletes(KvRequest request) {
        return request.hasOperation(step -> step instanceof DeleteRangeRequest || step instanceof LeaseRevokeRequest);
    }

    private static long of(KvRequest request, Index index) {
        if (request instanceof DeleteRangeRequest delete) {
            return of(index.versions(KeyRange.of(delete.key(), delete.rangeEnd()), Moment.NOW));
        }
        if (request instanceof LeaseRevokeRequest revoke) {
            return of(index.ofLease(revoke.id()));
        }
        return request instanceof TxnRequest txn ? Math.max(of(txn.success(), index), of(txn.failure(), index)) : 0;
    }

    private static long of(RowCursor versions) {
        long bytes = 0;
        for (Row row = versions.next(); row != null; row = versions.next()) {
            bytes += ROW_BYTES + row.key().length();
        }
        return bytes;
    }

    private static long of(List<KvRequest> branch, Index index) {
        return branch.stream().mapToLong(step -> of(step, index)).sum();
    }
}
