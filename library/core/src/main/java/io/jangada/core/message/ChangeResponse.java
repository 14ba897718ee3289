package io.jangada.core.message;

import io.jangada.core.model.ChangeRefusal;
import io.jangada.core.model.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * The response to a {@link ChangeRequest}.
 *
 * @param outcome {@code APPENDED} if the leader has appended the change. It may still be lost before it is committed
 * @param refusal the leader's reason for a rejection, or null if it was appended or the receiver is not the leader
 * @param index the index of the appended entry; 0 if rejected
 */
public record ChangeResponse(
        NodeId from,
        NodeId to,
        long term,
        long requestId,
        ForwardOutcome outcome,
        @Nullable ChangeRefusal refusal,
        long index)
        implements Message {
    @Override
    public void accept(MessageHandler handler) {
        handler.onChangeResponse(this);
    }
}
