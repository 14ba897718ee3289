package io.jangada.kv;

import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.LeaseRevokeRequest;
import java.util.concurrent.atomic.LongAdder;

/** The numbers of operations that a store has applied since it was opened. Thread-safe. */
public final class AppliedCounts {
    private final LongAdder puts = new LongAdder();
    private final LongAdder deletes = new LongAdder();
    private final LongAdder grants = new LongAdder();
    private final LongAdder renewals = new LongAdder();
    private final LongAdder revocations = new LongAdder();
    private final LongAdder expiries = new LongAdder();

    AppliedCounts() {}

    void count(KvRequest request, KvResponse response) {
        if (response instanceof KvResponse.Put) {
            puts.increment();
        } else if (response instanceof KvResponse.Txn txn) {
            for (int i = 0; i < txn.responses().size(); i++) {
                count(request, txn.responses().get(i));
            }
        } else if (response instanceof KvResponse.DeleteRange) {
            deletes.increment();
        } else if (response instanceof KvResponse.LeaseGrant) {
            grants.increment();
        } else if (response instanceof KvResponse.LeaseRenew renew) {
            for (long ttlSeconds : renew.ttlSeconds()) {
                renewals.add(ttlSeconds > 0 ? 1 : 0);
            }
        } else if (response instanceof KvResponse.LeaseRevoke revoke && revoke.revoked()) {
            revocations.increment();
            if (request.content() instanceof LeaseRevokeRequest asked && asked.renewedAt() != LeaseRevokeRequest.ANY) {
                expiries.increment();
            }
        }
    }

    /** Returns the number of puts, including those in transactions. */
    public long puts() {
        return puts.sum();
    }

    /** Returns the number of deletions of a key or range, including those in transactions. */
    public long deletes() {
        return deletes.sum();
    }

    public long grantedLeases() {
        return grants.sum();
    }

    public long renewedLeases() {
        return renewals.sum();
    }

    /** Returns the number of ended leases, including the expired ones. */
    public long revokedLeases() {
        return revocations.sum();
    }

    public long expiredLeases() {
        return expiries.sum();
    }
}
