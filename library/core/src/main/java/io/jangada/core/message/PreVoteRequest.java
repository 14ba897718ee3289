package io.jangada.core.message;

import io.jangada.core.model.NodeId;

/**
 * Asks whether the receiver would vote for the sender, before the sender starts an election (thesis §9.6). It changes
 * the term of no node.
 *
 * @param term the term of the possible election, which is the sender's term + 1
 */
public record PreVoteRequest(NodeId from, NodeId to, long term, long lastLogIndex, long lastLogTerm)
        implements Message {

    @Override
    public void accept(MessageHandler handler) {
        handler.onPreVoteRequest(this);
    }
}
