package io.jangada.core.message;

/**
 * A message without a frame type of its own. Between nodes it travels as one of the twenty <i>base messages</i>, the
 * other subtypes of {@link Message}, so that all released versions and all transports can carry it.
 *
 * <p>Only {@link ExtensionCodec} knows which base message that is. A node converts at its transport, in both
 * directions, so a transport never receives an extension message. {@link ReplicaMessage} describes its own rule.
 *
 * <p>To add one: write a record, permit it here, and add it to {@link ExtensionCodec} and {@link MessageText}. Choose a
 * base message that released nodes ignore or reject.
 */
public sealed interface ExtensionMessage extends Message
        permits RemovalQuery,
                RemovalReport,
                FoundingQuery,
                FoundingReport,
                HostHeartbeat,
                TransferNotice,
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
