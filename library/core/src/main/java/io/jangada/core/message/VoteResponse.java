package io.jangada.core.message;

import io.jangada.core.model.NodeId;

/** The response to a {@link VoteRequest}. A granted vote is durable before the response is sent. */
public record VoteResponse(NodeId from, NodeId to, long term, boolean granted) implements Message {

    @Override
    public void accept(MessageHandler handler) {
        handler.onVoteResponse(this);
    }
}
