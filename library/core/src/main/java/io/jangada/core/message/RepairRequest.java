package io.jangada.core.message;

import io.jangada.core.model.LogPosition;
import io.jangada.core.model.NodeId;

/**
 * Asks for the entries that a damaged disk has lost: those after {@code previous}, up to {@code toIndex}.
 *
 * <p>Any node with a matching log may answer, whatever its role and term, even if the entries are not committed. By the
 * Log Matching Property (§5.3), a log has the right entries if it has {@code successor}, {@code end}, or an earlier
 * entry of one of their terms.
 *
 * @param previous the last entry before the missing ones
 * @param toIndex the last missing entry
 * @param successor the first intact entry after the gap. If the end of the log is missing, the last entry that the node
 *     had, at {@code toIndex}
 * @param end the last intact entry before the next gap; equal to {@code successor} if there is only one
 */
public record RepairRequest(
        NodeId from, NodeId to, long term, LogPosition previous, long toIndex, LogPosition successor, LogPosition end)
        implements Message {

    /** Returns the index of the first missing entry. */
    public long fromIndex() {
        return previous.index() + 1;
    }

    /** Returns whether the end of the log is missing, not a gap before intact entries. */
    public boolean isForEnd() {
        return toIndex == successor.index();
    }

    @Override
    public void accept(MessageHandler handler) {
        handler.onRepairRequest(this);
    }
}
