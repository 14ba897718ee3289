package io.jangada.kv.model;

import java.util.List;

/**
 * Executes {@code success} if all comparisons hold, otherwise {@code failure}, atomically. A branch contains puts,
 * ranges, deletions and nested transactions.
 */
public record TxnRequest(List<Compare> compare, List<KvRequest> success, List<KvRequest> failure)
        implements KvRequest {}
