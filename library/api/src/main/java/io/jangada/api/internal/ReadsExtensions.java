package io.jangada.api.internal;

import io.jangada.core.message.ExtensionCodec;
import io.jangada.core.message.Message;

/**
 * Marks a transport or receiver of the library, which accepts each {@link io.jangada.core.message.ExtensionMessage} as
 * it is. The transports and receivers of users get only base messages, as their contract says.
 */
public interface ReadsExtensions {

    /** Returns the message in the form that this transport or receiver accepts. */
    static Message formFor(Object target, Message message) {
        return target instanceof ReadsExtensions ? message : ExtensionCodec.encode(message);
    }
}
