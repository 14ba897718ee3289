package io.jangada.api;

import io.jangada.core.model.RoleName;

/**
 * Receives the measurements of a node. See {@link RaftNode#addMetricsListener}.
 *
 * <p>Each method is called once for a batch, not for each command, and by default does nothing. The calls come from the
 * threads that do the measured work, so a method must return at once and must not block. If a method throws an
 * exception, the node logs it and removes the listener.
 *
 * <p>All times are in nanoseconds. Where a batch has several commands, the time is that of the command that has waited
 * longest.
 *
 * <p>The stages of a command are: the queue of the node ({@link #commandsTaken}), replication including the writes to
 * the disks ({@link #commandsCommitted}), and the state machine ({@link #entriesApplied}). {@link #commandsCompleted}
 * has the whole time.
 */
public interface MetricsListener {

    /**
     * Commands of this node's clients have left the queue. Called by the event loop of the node.
     *
     * @param nanos the time since the call of {@link RaftNode#propose(byte[])}
     */
    default void commandsTaken(int commands, long nanos) {}

    /**
     * Commands of this node's clients are committed. Called by the event loop of the node.
     *
     * @param nanos the time since they left the queue. It includes the way to the leader, and the writes and syncs of a
     *     majority
     */
    default void commandsCommitted(int commands, long nanos) {}

    /**
     * Commands of this node's clients have a result. Called by the thread that applies commands.
     *
     * @param nanos the time since the call of {@link RaftNode#propose(byte[])}
     */
    default void commandsCompleted(int commands, long nanos) {}

    /**
     * Reads of this node's clients have left the queue and need a confirmation by the leader. Called by the event loop
     * of the node.
     */
    default void readsTaken(int reads) {}

    /**
     * Entries are durable in the log of this node. Called by the thread that writes the log.
     *
     * @param entries the number of entries; 0 if only the term, the vote or the start of the log has changed
     * @param bytes the approximate size of the entries
     * @param writeNanos the duration of the write
     * @param syncNanos the duration of the sync that followed
     */
    default void entriesWritten(int entries, long bytes, long writeNanos, long syncNanos) {}

    /**
     * The state machine has applied entries. Called by the thread that applies commands.
     *
     * @param nanos the duration of the batch, including the time to read entries that are not in memory
     */
    default void entriesApplied(long entries, long nanos) {}

    /**
     * The event loop has finished a turn. Called by the event loop of the node. The sum of these times in a second is
     * the load of the loop.
     */
    default void loopWorked(long nanos) {}

    /**
     * The node has handled a message of another node, without the write that it may need. Called by the event loop of
     * the node.
     *
     * @param type the name of the message, such as {@code AppendRequest}
     */
    default void messageHandled(String type, long nanos) {}

    /**
     * Reports the totals of the transport since its start, once a second. Called by the event loop of the node, if it
     * has a TCP transport of its own.
     *
     * @param droppedMessages the messages that were not sent, for example without a connection
     * @param decodingNanos the time to decode and queue the received messages
     */
    default void trafficMeasured(long sentBytes, long receivedBytes, long droppedMessages, long decodingNanos) {}

    /**
     * Reports the totals of the transport for one peer, for each peer after {@link #trafficMeasured}.
     *
     * @param peer the {@link io.jangada.core.model.NodeId#value value} of its identity
     * @param connected whether this node has a connection on which it can send to the peer
     * @param droppedMessages the messages for the peer that were not sent
     * @param roundTripNanos the time until the response to a heartbeat, if one has arrived in the last second, else −1.
     *     Only a leader sends heartbeats
     */
    default void peerMeasured(
            long peer,
            boolean connected,
            long sentBytes,
            long receivedBytes,
            long droppedMessages,
            long roundTripNanos) {}

    /**
     * Reports the fill of the queues, once a second. Called by the event loop of the node. If a limit is reached, the
     * node rejects commands with an {@link io.jangada.api.error.OverloadedException}.
     *
     * @param openCommands the number of commands that are submitted and not committed
     * @param unappliedEntries the number of committed entries that the state machine has not applied
     */
    default void queuesMeasured(
            int openCommands, int maxOpenCommands, long unappliedEntries, long maxUnappliedEntries) {}

    /**
     * Reports the state of a member, once a second for each other member. Only on the leader. Called by the event loop
     * of the node.
     *
     * @param member the {@link io.jangada.core.model.NodeId#value value} of its identity
     * @param missingEntries the number of entries in the leader's log that are not known to be durable on the member
     * @param unheardForNanos the time since the latest message that the member has answered
     */
    default void memberMeasured(long member, long missingEntries, long unheardForNanos) {}

    /**
     * The node has another role. Called by the event loop of the node. Each election on this node begins with
     * {@link RoleName#PRE_CANDIDATE} or {@link RoleName#CANDIDATE}.
     */
    default void roleChanged(RoleName role, long term) {}

    /**
     * The node knows a new leader. Called by the event loop of the node.
     *
     * @param nanos the time since the last message of the previous leader, or since the start of the node
     */
    default void leaderFound(long term, long nanos) {}

    /** An attempt to take a snapshot has failed. Called by the thread that applies commands or writes snapshots. */
    default void snapshotFailed() {}

    /**
     * Reports the growth of the log while a snapshot is slow, fails or is not implemented. Called by the thread that
     * applies commands.
     *
     * @param entries the number of applied entries since that snapshot was due; 0 after a success
     */
    default void snapshotOverdue(long entries) {}

    /** The node has written a snapshot. Called by the thread that writes snapshots. */
    default void snapshotTaken(long bytes, long nanos) {}

    /**
     * Reports the progress of a snapshot that this leader sends. Called by the thread that reads old entries and
     * snapshots.
     *
     * @param member the {@link io.jangada.core.model.NodeId#value value} of the receiver's identity
     */
    default void snapshotSending(long member, long sentBytes, long totalBytes) {}

    /**
     * Reports the progress of a snapshot that this node receives. Called by the thread that reads old entries and
     * snapshots.
     */
    default void snapshotReceiving(long receivedBytes, long totalBytes) {}

    /**
     * The state machine has restored a snapshot. Called by the thread that applies commands. A new listener first gets
     * the latest call that it has missed, on the thread that adds it.
     */
    default void snapshotRestored(long bytes, long nanos) {}
}
