package io.jangada.api.internal;

import io.jangada.core.config.RaftConfig;
import io.jangada.core.model.NodeId;
import java.util.function.BiConsumer;

/**
 * Carries messages between the programs of the members, such as requests for the leader's instance. Thread-safe.
 *
 * @param config the settings with which the node has started
 */
public record ProgramLink(BiConsumer<NodeId, byte[]> sender, RaftConfig config) {
    /**
     * Sends a message of about the size of a command at most. It can be lost, repeated or late. The caller limits its
     * messages in flight. Do not modify the array after this call.
     */
    public void send(NodeId member, byte[] message) {
        sender.accept(member, message);
    }
}
