package io.jangada.core.role;

import io.jangada.core.config.RaftConfig;

/**
 * The follower's side of a {@link LeaderLease}: for an election timeout after the last message of a leader, this node
 * votes for no other one. Never active if leases are disabled.
 *
 * <p>The lease outlives roles, terms and restarts. After a start, the node does not know when it last heard from a
 * leader, so the lease starts again.
 */
final class FollowerLease {
    private final boolean enabled;
    private final long lengthNanos;
    private long startNanos;

    FollowerLease(RaftConfig config, long nowNanos) {
        this.enabled = config.options().leaseReads();
        this.lengthNanos = config.timing().electionTimeoutMinNanos();
        this.startNanos = nowNanos;
    }

    /** Starts the lease again: a leader was heard, or this node has stopped to lead. */
    void renew(long nowNanos) {
        startNanos = nowNanos;
    }

    boolean isActive(long nowNanos) {
        return enabled && nowNanos - startNanos < lengthNanos;
    }
}
