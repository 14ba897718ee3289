package io.jangada.core.message;

import io.jangada.core.model.Entry;
import io.jangada.core.model.NodeId;
import java.util.List;

/**
 * AppendEntries (Figure 2): the entries after {@code prevLogIndex}, possibly none, and the commit index of the leader.
 */
public record AppendRequest(
        NodeId from, NodeId to, long term, long prevLogIndex, long prevLogTerm, List<Entry> entries, long leaderCommit)
        implements Message {

    public AppendRequest {
        entries = List.copyOf(entries);
    }

    /** Returns the index of the last entry in this request, or {@code prevLogIndex} if it has none. */
    public long lastNewIndex() {
        return prevLogIndex + entries.size();
    }

    @Override
    public void accept(MessageHandler handler) {
        handler.onAppendRequest(this);
    }
}
