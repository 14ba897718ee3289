package io.jangada.kv.model;

/**
 * Creates a lease.
 *
 * @param id any number except 0; the caller chooses it, because all nodes must use the same one
 * @param ttlSeconds the time to live; values below 1 count as 1
 */
public record LeaseGrantRequest(long id, long ttlSeconds) implements KvRequest {
    /** The longest time to live, as in etcd. */
    public static final long MAX_TTL_SECONDS = 9_000_000_000L;
}
