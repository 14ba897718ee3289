package io.jangada.api.internal;

import io.jangada.core.message.ExtensionCodec;
import io.jangada.core.message.ExtensionMessage;
import io.jangada.core.message.Message;
import io.jangada.core.message.ReplicaMessage;

/** Gives the transports and receivers of users only base messages, as their contract says. */
public final class Extensions {

    private Extensions() {}

    /** Returns the message in the form that this transport or receiver accepts. */
    public static Message formFor(Object target, Message message) {
        boolean plain = !(ReplicaMessage.unwrap(message) instanceof ExtensionMessage);
        return plain || target.getClass().isAnnotationPresent(ReadsExtensions.class)
                ? message
                : ExtensionCodec.encode(message);
    }
}
