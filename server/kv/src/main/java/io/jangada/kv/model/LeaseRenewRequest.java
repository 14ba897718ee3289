package io.jangada.kv.model;

import java.util.List;

/** Renews leases: each gets its whole time to live again. Unknown IDs have no effect. */
public record LeaseRenewRequest(List<Long> ids) implements KvRequest {
    /** Copies the list. */
    public LeaseRenewRequest {
        ids = List.copyOf(ids);
    }
}
