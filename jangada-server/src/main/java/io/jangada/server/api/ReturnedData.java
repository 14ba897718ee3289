package io.jangada.server.api;

import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.DeleteRangeRequest;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.PutRequest;
import io.jangada.kv.model.RangeRequest;
import io.jangada.kv.model.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Determines which data a write will return. Reading that data first shows how much memory the response needs. After
 * the write is committed, it could no longer be rejected.
 */
final class ReturnedData {

    private ReturnedData() {}

    /** Returns a transaction that reads the data that the write will return, or null if it returns no data. */
    static @Nullable TxnRequest of(KvRequest write) {
        List<KvRequest> reads = reads(List.of(write));
        if (reads.isEmpty()) {
            return null;
        }
        return reads.get(0) instanceof TxnRequest txn ? txn : new TxnRequest(List.of(), reads, List.of());
    }

    /** Returns whether the transaction reads only single keys and no ranges. */
    static boolean isOfSingleKeys(TxnRequest returned) {
        return isOfSingleKeys(returned.success()) && isOfSingleKeys(returned.failure());
    }

    private static boolean isOfSingleKeys(List<KvRequest> reads) {
        for (KvRequest read : reads) {
            boolean single = read instanceof TxnRequest txn
                    ? isOfSingleKeys(txn)
                    : read instanceof RangeRequest range && range.rangeEnd().isEmpty();
            if (!single) {
                return false;
            }
        }
        return true;
    }

    private static List<KvRequest> reads(List<KvRequest> steps) {
        List<KvRequest> reads = new ArrayList<>();
        for (KvRequest step : steps) {
            if (step instanceof PutRequest put && put.prevKv()) {
                reads.add(RangeRequest.of(put.key(), Bytes.EMPTY));
            } else if (step instanceof DeleteRangeRequest delete && delete.prevKv()) {
                reads.add(RangeRequest.of(delete.key(), delete.rangeEnd()));
            } else if (step instanceof RangeRequest range && !range.countOnly()) {
                reads.add(range);
            } else if (step instanceof TxnRequest txn) {
                List<KvRequest> success = reads(txn.success());
                List<KvRequest> failure = reads(txn.failure());
                if (!success.isEmpty() || !failure.isEmpty()) {
                    reads.add(new TxnRequest(txn.compare(), success, failure));
                }
            }
        }
        return reads;
    }
}
