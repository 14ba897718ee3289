package io.jangada.core.message;

import io.jangada.core.model.NodeId;

/**
 * The response to an {@link AppendRequest}.
 *
 * @param success whether the follower's durable log equals the leader's up to {@code matchIndex}
 * @param matchIndex if rejected, the {@code prevLogIndex} of the request, which did not match; 0 if the request had an
 *     older term
 * @param conflictTerm if rejected, the largest term in the follower's log up to {@code matchIndex} that is not above
 *     the {@code prevLogTerm} of the request; 0 if there is none. The leader continues from there
 * @param conflictIndex the last index with {@code conflictTerm}; 0 if there is none
 * @param lost whether the follower rejects the request because its damaged disk has lost entries that it had
 *     acknowledged. Its earlier responses are then no longer valid
 */
public record AppendResponse(
        NodeId from,
        NodeId to,
        long term,
        boolean success,
        long matchIndex,
        long conflictTerm,
        long conflictIndex,
        boolean lost)
        implements Message {

    /** Creates a successful response. */
    public static AppendResponse matched(NodeId from, NodeId to, long term, long matchIndex) {
        return new AppendResponse(from, to, term, true, matchIndex, 0, 0, false);
    }

    /** Creates a rejection by a node that has lost no entries. */
    public static AppendResponse refused(
            NodeId from, NodeId to, long term, long prevLogIndex, long conflictTerm, long conflictIndex) {
        return new AppendResponse(from, to, term, false, prevLogIndex, conflictTerm, conflictIndex, false);
    }

    @Override
    public void accept(MessageHandler handler) {
        handler.onAppendResponse(this);
    }
}
