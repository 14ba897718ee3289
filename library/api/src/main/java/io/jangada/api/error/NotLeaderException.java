package io.jangada.api.error;

import io.jangada.core.model.NodeId;

/**
 * Thrown if the node is not the leader and could not forward the request. The request had no effect: retry on the
 * leader, or after a pause on this node.
 */
public final class NotLeaderException extends RaftException {
    private static final long serialVersionUID = 1L;

    private final transient NodeId leader;

    /** Creates an exception with the probable leader, or {@link NodeId#NONE}. */
    public NotLeaderException(NodeId leader) {
        super(
                leader.isNone()
                        ? "No leader is known. Retry after the next election"
                        : "This node is not the leader. Retry on node " + leader + ", which is probably the leader",
                true);
        this.leader = leader;
    }

    /** Creates an exception for a node that cannot learn of a leader, with the reason as its message. */
    public NotLeaderException(String message) {
        super(message, true);
        this.leader = NodeId.NONE;
    }

    /** Returns the probable leader, or {@link NodeId#NONE}. */
    public NodeId leader() {
        return leader;
    }
}
