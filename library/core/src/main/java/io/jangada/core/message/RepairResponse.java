package io.jangada.core.message;

import io.jangada.core.model.Entry;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.NodeId;
import java.util.List;

/**
 * The response to a {@link RepairRequest}.
 *
 * @param previous the {@code previous} of the request
 * @param successor the {@code successor} of the request, which identifies responses to an earlier request
 * @param entries the entries after {@code previous}, contiguous, as many as fit into a message; empty if the sender
 *     does not have them
 */
public record RepairResponse(
        NodeId from, NodeId to, long term, LogPosition previous, LogPosition successor, List<Entry> entries)
        implements Message {

    public RepairResponse {
        entries = List.copyOf(entries);
    }

    @Override
    public void accept(MessageHandler handler) {
        handler.onRepairResponse(this);
    }
}
