package io.jangada.core.message;

import io.jangada.core.model.NodeId;

/**
 * Transfers leadership: the receiver, which has the leader's whole log, starts an election at once and without
 * pre-votes (thesis §3.10).
 */
public record TimeoutNow(NodeId from, NodeId to, long term) implements Message {
    @Override
    public void accept(MessageHandler handler) {
        handler.onTimeoutNow(this);
    }
}
