package io.jangada.testkit.sim;

import io.jangada.core.message.Message;

/**
 * Describes messages.
 *
 * @deprecated use {@link io.jangada.core.message.MessageText}
 */
@Deprecated
public final class MessageText {
    private MessageText() {}

    /** Returns a short description of the message, without sender and receiver. */
    public static String of(Message message) {
        return io.jangada.core.message.MessageText.of(message);
    }
}
