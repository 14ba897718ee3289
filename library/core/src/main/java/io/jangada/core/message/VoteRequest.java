package io.jangada.core.message;

import io.jangada.core.model.NodeId;

/**
 * RequestVote (Figure 2): the sender stands for election in {@code term}.
 *
 * @param transfer whether the leader has asked the sender to take over. The receiver then votes although it still hears
 *     from that leader (thesis §3.10)
 */
public record VoteRequest(NodeId from, NodeId to, long term, long lastLogIndex, long lastLogTerm, boolean transfer)
        implements Message {
    /** Creates a request after an election timeout. */
    public VoteRequest(NodeId from, NodeId to, long term, long lastLogIndex, long lastLogTerm) {
        this(from, to, term, lastLogIndex, lastLogTerm, false);
    }

    @Override
    public void accept(MessageHandler handler) {
        handler.onVoteRequest(this);
    }
}
