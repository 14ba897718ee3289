package io.jangada.core.message;

import io.jangada.core.model.NodeId;

/**
 * The response to a {@link SnapshotRequest} for the snapshot with this index and fingerprint.
 *
 * @param nextOffset the offset of the next piece, with {@link SnapshotOutcome#WANTS_MORE}
 */
public record SnapshotResponse(
        NodeId from,
        NodeId to,
        long term,
        long snapshotIndex,
        long fingerprint,
        SnapshotOutcome outcome,
        long nextOffset)
        implements Message {
    @Override
    public void accept(MessageHandler handler) {
        handler.onSnapshotResponse(this);
    }
}
