package io.jangada.kv.model;

import java.util.List;
import java.util.function.Predicate;

/**
 * Executes {@code success} if all comparisons hold, otherwise {@code failure}, atomically. A branch contains puts,
 * ranges, deletions and nested transactions.
 */
public record TxnRequest(List<Compare> compare, List<KvRequest> success, List<KvRequest> failure) implements KvRequest {
    @Override
    public boolean hasOperation(Predicate<KvRequest> wanted) {
        return hasOperation(success, wanted) || hasOperation(failure, wanted);
    }

    private static boolean hasOperation(List<KvRequest> branch, Predicate<KvRequest> wanted) {
        for (KvRequest step : branch) {
            if (step.hasOperation(wanted)) {
                return true;
            }
        }
        return false;
    }
}
