package io.jangada.testkit.sim;

/**
 * Operations of clients and administrators in the simulated cluster, in addition to writes and linearizable reads. Each
 * seed selects some of them.
 */
public enum Activity {
    /** Members are added, removed, promoted, demoted, replaced and described. */
    CHANGES,
    /** Leadership is transferred, to a given voter or to the most suitable one. Some transfers are aborted. */
    TRANSFERS,
    /** Leaders are asked to step down. */
    STEP_DOWNS,
    /** Nodes take snapshots after a few entries, and compact their logs. */
    SNAPSHOTS,
    /** Nodes are asked for a snapshot. */
    MANUAL_SNAPSHOTS,
    /** Leaders answer reads during their lease. */
    LEASE_READS,
    /** Clients read states of limited age. */
    BOUNDED_READS,
    /** Clients read states of any age. */
    LOCAL_READS,
    /** Members have different priorities. */
    PRIORITIES,
    /** Data folders have incarnations, so that a node that has lost its data is detected. */
    INCARNATIONS,
    /** The nodes run on hosts with further groups, and become idle in quiet phases. Requires {@link #INCARNATIONS}. */
    HOSTS
}
