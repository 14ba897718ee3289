package io.jangada.kv.model;

/** A change of the {@link RestoreState}. Only servers create these requests. */
public sealed interface RecoveryRequest extends KvRequest {
    /** Raises {@link RestoreState#leaseSeconds} to at least this value, and replaces the members. */
    record Prepare(long leaseSeconds, String members) implements RecoveryRequest {}

    /**
     * Raises the revision, compacts all history, ends all tokens, and starts the wait for the holders of lost leases.
     * It is never proposed: the node reports the epoch, and an archive records it as this command.
     */
    record StartEpoch(long start) implements RecoveryRequest {}

    /** Replaces {@link RestoreState#leaseSeconds}. Release 0.8.0 cannot read this request. */
    record SetLongestLease(long leaseSeconds) implements RecoveryRequest {}

    /** Ends the wait of the epoch with this {@link RestoreState#epochIndex}. It has no effect on a later one. */
    record EndWait(long epochIndex) implements RecoveryRequest {}
}
