package io.jangada.core.message;

import io.jangada.core.model.NodeId;

/**
 * The heartbeat of a leader.
 *
 * @param round the number of the heartbeat round, which rises with each round of a leader. A response confirms that the
 *     sender was the leader when the round began, which linearizable reads need (thesis §6.4)
 * @param commitIndex the commit index, at most the last entry that the leader knows to be durable on the receiver
 */
public record HeartbeatRequest(NodeId from, NodeId to, long term, long round, long commitIndex) implements Message {

    @Override
    public void accept(MessageHandler handler) {
        handler.onHeartbeatRequest(this);
    }
}
