package io.jangada.core.message;

import io.jangada.core.internal.ReplicaIncarnation;
import io.jangada.core.model.NodeId;

/**
 * A message with the replicas of its sender and its receiver. A message without this envelope is from the first replica
 * on one host to the first replica on another, so only groups that have returned to a host use it.
 *
 * <p>No base message carries the envelope. The transports of the library encode it themselves, and a host converts it
 * for custom transports.
 *
 * @param sender the incarnation of a returned replica, or {@link ReplicaIncarnation#FIRST}
 * @param receiver the same for the receiver
 */
public record ReplicaMessage(Message message, long sender, long receiver) implements ExtensionMessage {
    public ReplicaMessage {
        if (message instanceof ReplicaMessage) {
            throw new IllegalArgumentException("the message already names its replicas");
        }
    }

    /** Returns the message in an envelope, or the argument if it is no envelope. */
    public static Message unwrap(Message message) {
        return message instanceof ReplicaMessage envelope ? envelope.message : message;
    }

    /** Returns an envelope with the same replicas and another message. */
    ReplicaMessage with(Message other) {
        return new ReplicaMessage(other, sender, receiver);
    }

    @Override
    public NodeId from() {
        return message.from();
    }

    @Override
    public NodeId to() {
        return message.to();
    }

    @Override
    public long term() {
        return message.term();
    }

    /** Always fails: a handler that encoded only the content would pass it to the wrong replica. */
    @Override
    public void accept(MessageHandler handler) {
        throw new UnsupportedOperationException("a MessageHandler cannot handle a ReplicaMessage; use PeerFrames");
    }
}
