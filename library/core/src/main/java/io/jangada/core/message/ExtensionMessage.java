package io.jangada.core.message;

/**
 * A message that is newer than the twenty <i>base messages</i>, the other subtypes of {@link Message}. Over TCP it has
 * its own type.
 *
 * <p>Custom transports know only the base messages. They get the <i>base form</i> of an extension message, which only
 * {@link ExtensionCodec} defines. {@link ReplicaMessage} describes its own rule.
 */
public sealed interface ExtensionMessage extends Message
        permits RemovalQuery,
                RemovalReport,
                FoundingQuery,
                FoundingReport,
                HostHeartbeat,
                TransferNotice,
                MovedNotice,
                HistoryNotice,
                StateNotice,
                ReplicaNotice,
                ReplicaMessage {

    /** Returns 0, unless the message has a term. The receiver never adopts it. */
    @Override
    default long term() {
        return 0;
    }

    /** Passes the base message to the handler, so a handler that encodes messages needs no further methods. */
    @Override
    default void accept(MessageHandler handler) {
        ExtensionCodec.encode(this).accept(handler);
    }
}
