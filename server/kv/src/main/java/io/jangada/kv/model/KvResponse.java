package io.jangada.kv.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A response of the store; {@code revision} is the store's revision after the request. */
public sealed interface KvResponse {

    long revision();

    record Put(long revision, @Nullable KeyValue prevKv) implements KvResponse {}

    /** {@code count} is the number of keys in the range, regardless of the limit and the filters. */
    record Range(long revision, List<KeyValue> kvs, boolean more, long count) implements KvResponse {}

    record DeleteRange(long revision, long deleted, List<KeyValue> prevKvs) implements KvResponse {}

    record Txn(long revision, boolean succeeded, List<KvResponse> responses) implements KvResponse {}

    record Compact(long revision) implements KvResponse {}

    record LeaseGrant(long revision, long id, long ttlSeconds) implements KvResponse {}

    /**
     * {@code ttlSeconds} has the time to live of each lease in the order of the request; 0 if there is no such lease.
     */
    record LeaseRenew(long revision, List<Long> ttlSeconds) implements KvResponse {}

    /** {@code revoked} is false if the lease was renewed after the decision to revoke it. */
    record LeaseRevoke(long revision, boolean revoked) implements KvResponse {}

    /** {@code changed} is false if the alarm was already raised, or already disarmed. */
    record AlarmChange(long revision, boolean changed) implements KvResponse {}

    /** The response to a mark or a report for the comparison of members. */
    record StateCheck(long revision) implements KvResponse {}

    /** The response to a change of users, roles or permissions. */
    record AuthChange(long revision) implements KvResponse {}

    /** The response to a {@link RecoveryRequest}. */
    record RestoreChange(long revision) implements KvResponse {}

    /** The store rejected the request because it breaks a rule. Nothing has changed. */
    record Refused(long revision, KvError error) implements KvResponse {}
}
