package io.jangada.core.message;

import io.jangada.core.model.NodeId;

/**
 * The response to a {@link PreVoteRequest}.
 *
 * @param term the {@code term} of the request
 * @param currentTerm the term of the responding node. A rejected node with a lower term adopts it
 */
public record PreVoteResponse(NodeId from, NodeId to, long term, long currentTerm, boolean granted) implements Message {

    @Override
    public void accept(MessageHandler handler) {
        handler.onPreVoteResponse(this);
    }
}
