package io.jangada.kv.model;

import java.util.function.Predicate;

/** A request to the store. */
public sealed interface KvRequest
        permits PutRequest,
                RangeRequest,
                DeleteRangeRequest,
                TxnRequest,
                CompactRequest,
                EmptyRequest,
                LeaseGrantRequest,
                LeaseRenewRequest,
                LeaseRevokeRequest,
                AlarmChangeRequest,
                StateMarkRequest,
                StateReportRequest,
                AuthRequest,
                RecoveryRequest,
                AuthorizedRequest {

    /** Returns the request to execute, without the user on whose behalf that happens. */
    default KvRequest content() {
        return this;
    }

    /** Returns whether this request matches or, for a transaction, an operation in any of its branches. */
    default boolean hasOperation(Predicate<KvRequest> wanted) {
        return wanted.test(this);
    }
}
