package io.jangada.testkit.sim;

/**
 * Settings of the simulated cluster, and operations of its clients and administrators in addition to writes and
 * linearizable reads. Each seed selects some of them.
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
    /** Clients give commands timeouts of their own, and ask for their positions. */
    SINGLE_COMMANDS,
    /** Clients propose several commands with one call. */
    BATCHES,
    /** Clients wait for barriers. */
    BARRIERS,
    /** Clients set and cancel replicated timers. */
    TIMERS,
    /** Clients submit commands in sessions. */
    SESSIONS,
    /** Listeners and observers are added to nodes and removed, and nodes are inspected. */
    LISTENERS,
    /** The settings of running nodes are changed. */
    RECONFIGURATION,
    /** Snapshots are exported. */
    EXPORTS,
    /** Intact, damaged and foreign backups are restored. */
    RESTORES,
    /** Nodes are closed and restarted. */
    CLOSES,
    /** State machines have storage of their own. */
    DURABLE_STATE,
    /** State machines apply several commands with one call. */
    BATCHING_STATE,
    /** Members have different priorities. */
    PRIORITIES,
    /** Data folders have incarnations, so that a node that has lost its data is detected. */
    INCARNATIONS,
    /** The nodes run on hosts with further groups, and become idle in quiet phases. Requires {@link #INCARNATIONS}. */
    HOSTS,
    /** Some initial members and some nodes that join are witnesses. */
    WITNESSES,
    /** Some members have the priority {@code NEVER_LEADS}. */
    NEVER_LEADS,
    /** Some nodes announce the last release. A restart can upgrade a node, or roll it back. */
    MIXED_VERSIONS,
    /** Followers reject commands and membership changes instead of forwarding them. */
    NO_FORWARDING,
    /** A starting node may stand for election early. */
    EARLY_START,
    /** The transport holds a commit notice until the next message, as it does under load. */
    DELAYED_NOTICES,
    /** Sending a snapshot takes longer than the time between two snapshots. */
    SLOW_SNAPSHOTS,
    /** When the faults end, only a majority of the voters runs at first. */
    BARE_MAJORITY,
    /** Clients pipeline, cancel and retry commands, and send equal and large ones, above all around a failover. */
    PIPELINES
}
