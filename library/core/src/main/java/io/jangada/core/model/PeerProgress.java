package io.jangada.core.model;

/**
 * The replication progress of one member, as its leader knows it.
 *
 * @param state the way in which the leader sends entries
 * @param matchIndex the last entry up to which the member's durable log is known to equal the leader's
 * @param nextIndex the next entry to send
 * @param unheardForNanos the age of the latest message that the member has answered, or of the leadership if it has
 *     answered none
 */
public record PeerProgress(NodeId node, State state, long matchIndex, long nextIndex, long unheardForNanos) {
    /** The way in which a leader sends entries. */
    public enum State {
        /** The leader looks for the last common entry and sends one message at a time. */
        PROBE,
        /** The leader sends entries without waiting for responses. */
        REPLICATE,
        /** The leader sends a snapshot. */
        SNAPSHOT
    }
}
