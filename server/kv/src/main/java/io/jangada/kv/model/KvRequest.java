package io.jangada.kv.model;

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
                AuthorizedRequest {

    /** Returns the request to execute, without the user on whose behalf that happens. */
    default KvRequest content() {
        return this;
    }
}
