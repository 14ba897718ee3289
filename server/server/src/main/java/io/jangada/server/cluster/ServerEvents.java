package io.jangada.server.cluster;

/**
 * Receives events of a running server. The methods are called on threads of the node, one at a time, and must not
 * block.
 */
public interface ServerEvents {

    /** Called once, when the server can execute reads and writes for the first time. */
    void serving();

    /** Called when the leader changes; {@code leader} is the name of a member, or empty if there is no leader. */
    void leader(String leader, long term);

    /** Called once, when this server first runs in a cluster that has a leader and another member. */
    default void hasPeers() {}

    /**
     * Called when this node is no longer a member of its cluster: it was removed, or it has lost its original data
     * folder.
     */
    void removed();

    /** Called when the node has failed. It works again only after a restart. */
    void failed(Throwable cause);
}
