package io.jangada.core.message;

import io.jangada.core.model.NodeId;

/**
 * The response to a {@link HeartbeatRequest}. It confirms the leader of this term in this round.
 *
 * @param round the round of the request; 0 if the request had an older term, which confirms nothing
 * @param lastLogIndex the last entry in the log, durable or not. It only helps the leader to detect lost appends
 */
public record HeartbeatResponse(NodeId from, NodeId to, long term, long round, long lastLogIndex) implements Message {

    @Override
    public void accept(MessageHandler handler) {
        handler.onHeartbeatResponse(this);
    }
}
