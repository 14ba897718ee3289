package io.jangada.core.message;

import io.jangada.core.model.NodeId;

/**
 * The response to a {@link ReadIndexRequest}.
 *
 * @param confirmed whether a majority has confirmed the leader. If not, it is safe to ask again
 * @param readIndex the index that the follower must have applied, if confirmed
 */
public record ReadIndexResponse(NodeId from, NodeId to, long term, long requestId, boolean confirmed, long readIndex)
        implements Message {

    @Override
    public void accept(MessageHandler handler) {
        handler.onReadIndexResponse(this);
    }
}
