package io.jangada.kv.model;

/**
 * Reads a range of keys, or the single key if {@code rangeEnd} is empty. A {@code revision} above 0 reads the state at
 * that revision, otherwise the current one. Filters, sort order and limit are applied in this order. As in etcd, a sort
 * target without an order and without filters applies only to the first {@code limit + 1} keys.
 */
public record RangeRequest(
        Bytes key,
        Bytes rangeEnd,
        long limit,
        long revision,
        SortOrder sortOrder,
        SortTarget sortTarget,
        boolean serializable,
        boolean keysOnly,
        boolean countOnly,
        long minModRevision,
        long maxModRevision,
        long minCreateRevision,
        long maxCreateRevision)
        implements KvRequest {

    public enum SortOrder {
        NONE,
        ASCEND,
        DESCEND
    }

    public enum SortTarget {
        KEY,
        VERSION,
        CREATE,
        MOD,
        VALUE
    }

    /** Returns a request for the current revision without options. */
    public static RangeRequest of(Bytes key, Bytes rangeEnd) {
        return new RangeRequest(key, rangeEnd, 0, 0, SortOrder.NONE, SortTarget.KEY, false, false, false, 0, 0, 0, 0);
    }

    /** Returns whether the response is ordered by key, ascending. */
    public boolean isInKeyOrder() {
        return sortTarget == SortTarget.KEY && sortOrder != SortOrder.DESCEND;
    }
}
