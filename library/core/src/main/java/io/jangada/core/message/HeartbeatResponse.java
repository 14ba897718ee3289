package io.jangada.core.message;

import io.jangada.core.model.NodeId;

/**
 * The response to a {@link HeartbeatRequest}. It confirms the leader of this term in this round.
 *
 * @param round the round of the request; 0 without a request of this term, which confirms nothing
 * @param lastLogIndex the last entry in the log, durable or not. It only helps the leader to detect lost appends
 * @param appliedIndex the last entry that the state machine has applied; -1 if it is unknown. The node sets it
 * @param delayNanos how slow the process or the disk of the sender has recently been; -1 if it is unknown, and
 *     {@link #NO_SPACE} or {@link Long#MAX_VALUE} if the sender is unfit to lead. The node sets it
 */
public record HeartbeatResponse(
        NodeId from, NodeId to, long term, long round, long lastLogIndex, long appliedIndex, long delayNanos)
        implements Message {
    /** The delay of a sender that stores no commands because its disk is full. It is unfit to lead too. */
    public static final long NO_SPACE = Long.MAX_VALUE - 1;

    /** Creates a response whose delay is unknown. */
    public HeartbeatResponse(NodeId from, NodeId to, long term, long round, long lastLogIndex, long appliedIndex) {
        this(from, to, term, round, lastLogIndex, appliedIndex, -1);
    }
    /** Creates a response whose applied index is unknown. */
    public HeartbeatResponse(NodeId from, NodeId to, long term, long round, long lastLogIndex) {
        this(from, to, term, round, lastLogIndex, -1);
    }

    @Override
    public void accept(MessageHandler handler) {
        handler.onHeartbeatResponse(this);
    }
}
