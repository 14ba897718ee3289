package io.jangada.api.spi;

import io.jangada.core.message.Message;
import io.jangada.core.model.NodeId;
import java.util.concurrent.CompletableFuture;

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
     * Called if all connections with a peer have ended and a new one has failed, as after the end of its process. If a
     * quorum reports this of its leader, it elects another one at once. A later message of the peer cancels the report,
     * so repeat it a few times. Safety does not depend on this call.
     */
    default void peerUnreachable(NodeId peer) {}

    /**
     * Called about every 50 ms while bytes of a peer arrive and its next message is incomplete. Without this call, a
     * message that needs longer than an election timeout causes an election. Safety does not depend on it.
     *
     * <p>The call counts as a heartbeat of the peer. So a transport that groups share must not keep reporting the bytes
     * of other groups to a group whose node on that peer has stopped. A host needs the call only for group 0.
     */
    default void peerSending(NodeId peer) {}

    /**
     * Called if the transport has dropped a message of this node before it sent any byte of it, for example because
     * there is no connection. The peer will certainly never receive the message. Can be called during
     * {@link Transport#send}.
     */
    default void notSent(Message message) {}

    /** Called if the transport has stopped working, as after an error in its threads. The node then fails. */
    default void transportFailed(Throwable cause) {}

    /** Answers a question of {@link Transport#ask}. The future fails if the node cannot answer. */
    default CompletableFuture<byte[]> answer(byte[] question) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("it answers no questions"));
    }
}
