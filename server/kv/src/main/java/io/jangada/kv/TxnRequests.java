package io.jangada.kv;

import io.jangada.kv.model.Compare;
import io.jangada.kv.model.DeleteRangeRequest;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.LeaseGrantRequest;
import io.jangada.kv.model.PutRequest;
import io.jangada.kv.model.RangeRequest;
import io.jangada.kv.model.TxnRequest;
import io.jangada.kv.mvcc.DeletionSize;
import java.util.List;
import java.util.function.Predicate;

/** Properties of requests that decide whether they are proposed or read. */
public final class TxnRequests {
    private TxnRequests() {}

    /** Returns whether no branch of the transaction can change anything, so that it can be read instead of proposed. */
    public static boolean isReadOnly(TxnRequest request) {
        return all(request, range -> true);
    }

    /** Returns whether the request is a put, a new lease, or a transaction with a put in any branch. */
    public static boolean puts(KvRequest request) {
        if (request instanceof TxnRequest txn) {
            return txn.success().stream().anyMatch(TxnRequests::puts)
                    || txn.failure().stream().anyMatch(TxnRequests::puts);
        }
        return request instanceof PutRequest || request instanceof LeaseGrantRequest;
    }

    /**
     * Returns whether the request is a deletion, the end of a lease, or a transaction with a deletion and without a
     * put.
     */
    public static boolean deletes(KvRequest request) {
        return !puts(request) && DeletionSize.deletes(request);
    }

    /**
     * Returns whether the transaction is read-only and all its reads are serializable, so that the state of any one
     * node is recent enough. A transaction that only compares is not serializable: it compares with the current state.
     */
    public static boolean isSerializable(TxnRequest request) {
        return all(request, RangeRequest::serializable) && reads(request);
    }

    /**
     * Returns the highest number of compares, reads and deletions of ranges that the transaction can execute. Each of
     * them may read the whole store.
     */
    public static int scans(TxnRequest request) {
        int scans = Math.max(scans(request.success()), scans(request.failure()));
        for (Compare compare : request.compare()) {
            scans += compare.rangeEnd().isEmpty() ? 0 : 1;
        }
        return scans;
    }

    private static int scans(List<KvRequest> branch) {
        int scans = 0;
        for (KvRequest step : branch) {
            if (step instanceof TxnRequest txn) {
                scans += scans(txn);
            } else if (step instanceof DeleteRangeRequest delete
                    && !delete.rangeEnd().isEmpty()) {
                scans++;
            } else if (step instanceof RangeRequest range && !range.rangeEnd().isEmpty()) {
                scans++;
            }
        }
        return scans;
    }

    private static boolean reads(TxnRequest request) {
        return reads(request.success()) || reads(request.failure());
    }

    private static boolean reads(List<KvRequest> branch) {
        for (KvRequest step : branch) {
            if (step instanceof RangeRequest || (step instanceof TxnRequest txn && reads(txn))) {
                return true;
            }
        }
        return false;
    }

    private static boolean all(TxnRequest request, Predicate<RangeRequest> accepted) {
        return all(request.success(), accepted) && all(request.failure(), accepted);
    }

    private static boolean all(List<KvRequest> branch, Predicate<RangeRequest> accepted) {
        for (KvRequest step : branch) {
            boolean fits = step instanceof RangeRequest range
                    ? accepted.test(range)
                    : step instanceof TxnRequest txn && all(txn, accepted);
            if (!fits) {
                return false;
            }
        }
        return true;
    }
}
