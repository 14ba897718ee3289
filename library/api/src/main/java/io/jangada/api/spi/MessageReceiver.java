package io.jangada.api.spi;

import io.jangada.core.message.Message;
import io.jangada.core.model.NodeId;

/** Receives the messages of one group from a {@link Transport}, on the threads of the transport. Never blocks. */
public interface MessageReceiver {

    /** Receives a message. Drops it if the queue of the node is full. */
    void receive(Message message);

    /**
     * Called when a new connection to a peer can carry messages. Messages in flight on earlier connections are lost.
     *
     * @param incarnation the incarnation that the peer has sent, or 0 if it has sent none
     */
    void peerConnected(NodeId peer, long incarnation);

    /**
     * Called instead of {@link #peerConnected(NodeId, long)} by transports that know the capabilities of the peer.
     *
     * @param readsIdentity whether the peer can read a membership with an
     *     {@linkplain io.jangada.core.model.Membership#identity() identity}. A group gets an identity only when all its
     *     members can
     */
    default void peerConnected(NodeId peer, long incarnation, boolean readsIdentity) {
        peerConnected(peer, incarnation);
    }

    /**
     * Called if a peer refuses connections because it belongs to an existing group with another cluster id, or has
     * another node id. A node with an empty log then does not found a group.
     */
    default void peerRefused(NodeId peer) {}

    /**
     * Called if a peer refuses connections because it knows another incarnation of this node. A node with an empty log
     * then neither founds a group nor votes. A transport that refuses no connections need not call this: the peer then
     * reports the same in a message.
     */
    default void peerDisowned(NodeId peer) {}

    /**
     * Reports whether a peer has an identity for this group, which shows that the group exists. Called before
     * {@code peerConnected}, and with false when a connection is lost and cannot be opened again.
     */
    default void peerKnowsGroup(NodeId peer, boolean knows) {}

    /**
     * Called if the transport has dropped a message of this node before it sent any byte of it, for example because
     * there is no connection. The peer will certainly never receive the message. Can be called during
     * {@link Transport#send}.
     */
    default void notSent(Message message) {}

    /**
     * Reports whether the version of a peer can read a membership with witnesses. Called before {@code peerConnected}.
     * If a transport never calls this, the node assumes that all peers can.
     */
    default void peerReadsWitnesses(NodeId peer, boolean reads) {}

    /**
     * Reports whether the version of a peer can read the entries of a restore. If a transport never calls this, the
     * node assumes that all peers can.
     */
    default void peerReadsRestores(NodeId peer, boolean reads) {}
}
