package io.jangada.kv.model;

/**
 * The facts that a store keeps for a later restore or recovery, and the effects of the latest one.
 *
 * @param leaseSeconds the longest time to live of a lease that can have held a lock
 * @param members the voters in the form of {@code initial-cluster}; empty if they are unknown
 * @param epochIndex the entry that has started the latest epoch, or 0. Earlier leases cannot be renewed or get keys
 * @param epochRevision the revision at the start of that epoch, or 0
 * @param waitSeconds the whole length of the wait for the holders of lost leases; 0 after its end
 */
public record RestoreState(long leaseSeconds, String members, long epochIndex, long epochRevision, long waitSeconds) {
    public static final RestoreState NONE = new RestoreState(0, "", 0, 0, 0);

    public RestoreState after(RecoveryRequest.SetLongestLease longest) {
        return new RestoreState(longest.leaseSeconds(), members, epochIndex, epochRevision, waitSeconds);
    }

    public RestoreState after(RecoveryRequest.Prepare facts) {
        return new RestoreState(
                Math.max(leaseSeconds, facts.leaseSeconds()), facts.members(), epochIndex, epochRevision, waitSeconds);
    }

    public RestoreState after(RecoveryRequest.EndWait end) {
        return end.epochIndex() == epochIndex
                ? new RestoreState(leaseSeconds, members, epochIndex, epochRevision, 0)
                : this;
    }
}
