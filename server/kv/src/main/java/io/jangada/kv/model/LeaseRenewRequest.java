package io.jangada.kv.model;

import java.util.List;

/** Renews leases: each gets its whole time to live again. Unknown IDs have no effect. */
public record LeaseRenewRequest(List<Long> ids) implements KvRequest {
    /** Reports that renewals may wait on a member. It changes no state, but delays the expiry of leases. */
    public static final LeaseRenewRequest WAITING = new LeaseRenewRequest(List.of());

    /** Copies the list. */
    public LeaseRenewRequest {
        ids = List.copyOf(ids);
    }
}
