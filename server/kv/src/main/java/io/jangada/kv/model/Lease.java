package io.jangada.kv.model;

/**
 * A lease. When it ends, the store deletes all keys that are attached to it.
 *
 * @param ttlSeconds the time between the last renewal and the end
 * @param renewedAt the index of the log entry that granted the lease or renewed it last
 */
public record Lease(long id, long ttlSeconds, long renewedAt) {}
