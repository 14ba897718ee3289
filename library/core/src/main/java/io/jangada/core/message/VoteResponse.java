package io.jangada.core.message;

import io.jangada.core.model.NodeId;

/**
 * The response to a {@link VoteRequest}. A granted vote is durable before the response is sent.
 *
 * @param doubtful only set before release 0.3.0, for a granted vote of a node whose last write was unfinished. Such a
 *     vote counts like any other
 */
public record VoteResponse(NodeId from, NodeId to, long term, boolean granted, boolean doubtful) implements Message {

    /** Creates a response without {@code doubtful}. */
    public VoteResponse(NodeId from, NodeId to, long term, boolean granted) {
        this(from, to, term, granted, false);
    }

    @Override
    public void accept(MessageHandler handler) {
        handler.onVoteResponse(this);
    }
}
