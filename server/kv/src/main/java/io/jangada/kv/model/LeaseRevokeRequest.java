package io.jangada.kv.model;

/**
 * Ends a lease and deletes its keys in one revision.
 *
 * @param renewedAt {@link #ANY}, or the expected {@link Lease#renewedAt}: the request has no effect if the lease was
 *     renewed since. An expired lease is revoked in this way.
 */
public record LeaseRevokeRequest(long id, long renewedAt) implements KvRequest {
    /** Revokes the lease whether it was renewed or not. */
    public static final long ANY = 0;
}
