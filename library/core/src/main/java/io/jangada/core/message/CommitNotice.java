package io.jangada.core.message;

import io.jangada.core.model.NodeId;

/**
 * Reports a new commit index at once to a follower for which the leader has no entries. It has no response; the next
 * heartbeat repeats a lost notice.
 *
 * @param commitIndex the commit index, at most the last entry that the leader knows to be durable on the receiver
 */
public record CommitNotice(NodeId from, NodeId to, long term, long commitIndex) implements Message {

    @Override
    public void accept(MessageHandler handler) {
        handler.onCommitNotice(this);
    }
}
