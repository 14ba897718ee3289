package io.jangada.kv;

import io.jangada.kv.model.Compare;
import io.jangada.kv.model.DeleteRangeRequest;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.LeaseGrantRequest;
import io.jangada.kv.model.PutRequest;
import io.jangada.kv.model.RangeRequest;
import io.jangada.kv.model.TxnRequest;
import java.util.List;

/** Properties of requests that decide whether they are proposed or read. */
public final class TxnRequests {
    private TxnRequests() {}

    /** Returns whether no branch of the transaction can change anything, so that it can be read instead of proposed. */
    public static boolean isReadOnly(TxnRequest request) {
        return !request.hasOperation(step -> !(step instanceof RangeRequest));
    }

    /** Returns whether the request is a put, a new lease, or a transaction with a put in any branch. */
    public static boolean puts(KvRequest request) {
        return request.hasOperation(step -> step instanceof PutRequest || step instanceof LeaseGrantRequest);
    }

    /**
     * Returns whether the transaction is read-only and all its reads are serializable, so that the state of any one
     * node is recent enough. A transaction that only compares is not serializable: it compares with the current state.
     */
    public static boolean isSerializable(TxnRequest request) {
        return !request.hasOperation(step -> !(step instanceof RangeRequest range && range.serializable()))
                && request.hasOperation(step -> step instanceof RangeRequest);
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

    /** Returns the number of compares of values in all branches. One with a range counts {@code perRange} times. */
    public static int comparedValues(TxnRequest request, int perRange) {
        int values = 0;
        for (Compare compare : request.compare()) {
            if (compare.target() == Compare.Target.VALUE) {
                values += compare.rangeEnd().isEmpty() ? 1 : perRange;
            }
        }
        for (List<KvRequest> branch : List.of(request.success(), request.failure())) {
            for (KvRequest step : branch) {
                values += step instanceof TxnRequest txn ? comparedValues(txn, perRange) : 0;
            }
        }
        return values;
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
}
