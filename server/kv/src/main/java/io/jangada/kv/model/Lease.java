package io.jangada.kv.model;

/**
 * A lease. When it ends, the store deletes all keys that are attached to it.
 *
 * @param ttlSeconds the time between the last renewal and the end
 * @param renewedAt the index of the log entry that granted the lease or renewed it last
 * @param owner the number of the user who granted the lease, or {@link #NO_OWNER}
 */
public record Lease(long id, long ttlSeconds, long renewedAt, long owner) {
    public static final long NO_OWNER = 0;

    /** Locks have short or renewed leases. A longer lease that is never renewed only limits the life of its keys. */
    public static final long SHORT_SECONDS = 300;

    /** Creates a lease without an owner. */
    public Lease(long id, long ttlSeconds, long renewedAt) {
        this(id, ttlSeconds, renewedAt, NO_OWNER);
    }

    /** Returns whether this lease can hold a lock even if it is never renewed. */
    public boolean isShort() {
        return ttlSeconds <= SHORT_SECONDS;
    }
}
