package io.jangada.api.spi;

import io.jangada.api.GroupId;
import io.jangada.api.MetricsListener;
import io.jangada.core.message.Message;
import io.jangada.core.model.Membership;
import java.util.concurrent.CompletableFuture;

/**
 * Sends messages between nodes. The groups of a process share one transport.
 *
 * <p>A transport may lose, delay and reorder messages, but must not change them. It drops messages that it cannot send
 * now, because there is no connection or a queue is full, and can report them to {@link MessageReceiver#notSent}. The
 * protocol repeats those that matter. All methods are thread-safe.
 *
 * <p>A custom transport sees only the twenty messages of {@link io.jangada.core.message.MessageHandler}. The node
 * converts each {@link io.jangada.core.message.ExtensionMessage} to one of them, and back.
 */
public interface Transport extends AutoCloseable {

    /** Registers the receiver of a group's messages. Each group has one. */
    void register(GroupId group, MessageReceiver receiver);

    /**
     * Removes the receiver and the membership of a group, which can then be registered again. Only a transport that
     * several groups share needs this method; the default has no effect.
     */
    default void unregister(GroupId group) {}

    /**
     * Sends a message to the node that it names. Returns at once, and throws no exception if the peer cannot be
     * reached.
     */
    void send(GroupId group, Message message);

    /**
     * Sets the current membership of a group. Returns at once. From now on, the transport
     *
     * <ul>
     *   <li>connects to the members at their addresses,
     *   <li>closes connections to nodes that are no longer a member of any group, and
     *   <li>rejects a peer whose incarnation is not {@link io.jangada.core.model.MemberInfo#incarnation}.
     * </ul>
     */
    void members(GroupId group, Membership membership);

    /**
     * Passes a question to {@link MessageReceiver#answer} of the node at an address, whatever its ids are. Returns at
     * once. A node waits up to 5 seconds for the answer. Only a list of members without ids and the detection of a
     * split brain need this method; the default fails.
     *
     * @param address {@code host:port}
     */
    default CompletableFuture<byte[]> ask(GroupId group, String address, byte[] question) {
        return CompletableFuture.failedFuture(
                new UnsupportedOperationException("the custom transport does not implement Transport.ask"));
    }

    /**
     * Returns whether each peer, also in {@link #ask}, must prove a secret or certificate that the user has configured.
     * If so, an instance with a longer list of members can join before the leader has that list. The default is false.
     */
    default boolean peersProveCredential() {
        return false;
    }

    /** Calls {@link MetricsListener#trafficMeasured} if this transport counts its traffic. Must not block. */
    default void reportTraffic(MetricsListener listener) {}

    /** Closes all connections. */
    @Override
    void close();
}
