package io.jangada.testkit.sim;

/** The faults of a simulation. Each seed selects some of them and their frequency. */
public enum Fault {
    /** A message is lost. */
    DROP,
    /** A message arrives twice. */
    DUPLICATE,
    /** Messages arrive out of order, some with a long delay. */
    REORDER,
    /** A copy of a message arrives long after it was sent, even if its connection or its sender no longer exists. */
    STRAY,
    /** A connection breaks and is opened again. The messages on it are lost. */
    RECONNECT,
    /** The network separates the nodes into two groups. */
    PARTITION,
    /** Some links carry messages in one direction only. */
    ONE_WAY_PARTITION,
    /** One node is disconnected, in most cases the leader. */
    ISOLATION,
    /** Random links fail, in one or both directions. Many nodes still reach a majority. */
    PARTIAL_PARTITION,
    /** A node loses power, and its disk loses unsynced data. */
    CRASH,
    /** A node loses power while it writes its log. */
    CRASH_IN_WRITE,
    /** A node loses power while it writes or receives a snapshot. */
    CRASH_IN_SNAPSHOT,
    /** A node loses all its data. It may return under its old ID. */
    WIPE,
    /** All nodes lose power at the same time. */
    CRASH_ALL,
    /** A process repeatedly stops soon after its start. */
    CRASH_LOOP,
    /** A process pauses for some time, as in a long garbage collection. */
    PAUSE,
    /** A process or one of its threads pauses within a turn. */
    PAUSE_IN_TURN,
    /** A sync of the disk takes very long. */
    SLOW_DISK,
    /** The state machine takes very long. */
    SLOW_APPLY,
    /** The clocks of the nodes run at different speeds. */
    CLOCK_DRIFT,
    /** All nodes lose power at the same time, while they write their logs. */
    CRASH_ALL_IN_WRITE,
    /**
     * The transport reports that it has dropped a message, because it has no connection or a full queue. It also
     * reports unreachable peers, not always correctly.
     */
    NOT_SENT,
    /** Another program fills a disk: below the reserve, or so far that writes fail. On hosts, syncs fail too. */
    FULL_DISK,
    /** The wall clock of a node jumps forward or back. */
    CLOCK_JUMP,
    /** Links are so slow that a large command needs several election timeouts. Their queues are bounded. */
    SLOW_LINK,
    /** A member with open requests misses an election. A follower also misses their entries and a compaction. */
    ABSENCE
}
