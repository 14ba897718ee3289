package io.jangada.core.message;

import io.jangada.core.model.NodeId;

/**
 * The response to a {@link ForwardRequest}.
 *
 * @param outcome {@code APPENDED} if the leader has appended the command. It may still be lost before it is committed.
 *     With any other outcome, the command was rejected and can be proposed again safely
 * @param index the index of the appended entry; 0 if rejected
 * @param entryTerm the term of the appended entry; 0 if rejected
 */
public record ForwardResponse(
        NodeId from, NodeId to, long term, long requestId, ForwardOutcome outcome, long index, long entryTerm)
        implements Message {

    @Override
    public void accept(MessageHandler handler) {
        handler.onForwardResponse(this);
    }
}
