package io.jangada.core.model;

/**
 * The term and the vote, which must survive restarts (Figure 2, "persistent state").
 *
 * @param term the latest term that the node has seen
 * @param votedFor the candidate that has the node's vote in this term, or {@link NodeId#NONE}
 */
public record HardState(long term, NodeId votedFor) {

    /** The state of a new node. */
    public static final HardState INITIAL = new HardState(0, NodeId.NONE);

    public HardState {
        if (term < 0) {
            throw new IllegalArgumentException("term " + term + " is negative");
        }
    }
}
