package io.jangada.core.message;

import io.jangada.core.model.NodeId;

/**
 * Asks the leader for the index that a follower must have applied to serve a linearizable read (thesis §6.4).
 *
 * @param requestId a number that the sender chooses
 */
public record ReadIndexRequest(NodeId from, NodeId to, long term, long requestId) implements Message {

    @Override
    public void accept(MessageHandler handler) {
        handler.onReadIndexRequest(this);
    }
}
