package io.jangada.core.role;

import io.jangada.core.message.Message;
import io.jangada.core.message.PreVoteRequest;
import io.jangada.core.message.PreVoteResponse;
import io.jangada.core.message.RepairRequest;
import io.jangada.core.message.RepairResponse;
import io.jangada.core.message.VoteRequest;
import io.jangada.core.model.NodeId;

/**
 * Compares the term of each message with the current term of this node (§5.1). No other class does that.
 *
 * <ul>
 *   <li>Higher term: the node adopts it and follows. Exception: while a leader is live, vote requests are ignored, so
 *       that a disconnected node cannot depose it when it returns (thesis §4.2.3). Votes that this leader itself has
 *       requested, for a leadership transfer, are not ignored.
 *   <li>Same term: a candidate that receives a message of the term's leader follows it (§5.2).
 *   <li>Lower term: the response contains the current term, which the sender then adopts.
 *   <li>Pre-votes are about a future term, and repairs are valid in any term, so the roles receive both unchecked.
 * </ul>
 *
 * {@link SenderFilter} decides before that whether the sender is accepted.
 */
final class TermGate {
    private final Context context;
    private final Transitions transitions;
    private final SenderFilter filter;
    private long ignored;

    TermGate(Context context, Transitions transitions) {
        this.context = context;
        this.transitions = transitions;
        this.filter = new SenderFilter(context);
    }

    /** Returns the number of messages that {@link SenderFilter} has rejected. */
    long ignored() {
        return ignored;
    }

    void receive(Message message) {
        if (!filter.accepts(message)) {
            ignored++;
            return;
        }
        if (message instanceof PreVoteResponse response && response.currentTerm() > context.term()) {
            transitions.toFollowerInTerm(response.currentTerm(), NodeId.NONE);
        } else if (isValidInAnyTerm(message)) {
            message.accept(transitions.role());
        } else if (message.term() < context.term()) {
            Rejections.reject(context, message);
        } else if (message.term() == context.term() || !mustIgnore(message)) {
            follow(message);
            message.accept(transitions.role());
        }
    }

    private static boolean isValidInAnyTerm(Message message) {
        return message instanceof PreVoteRequest
                || message instanceof PreVoteResponse
                || message instanceof RepairRequest
                || message instanceof RepairResponse;
    }

    /** Follows in a higher term, or the leader of the current term if this node is a candidate in it. */
    private void follow(Message message) {
        NodeId leader = SenderFilter.isFromLeader(message) ? message.from() : NodeId.NONE;
        if (message.term() > context.term()) {
            transitions.toFollowerInTerm(message.term(), leader);
        } else if (!leader.isNone() && transitions.role() instanceof AbstractCandidate) {
            transitions.toFollower(leader);
        }
    }

    private boolean mustIgnore(Message message) {
        return message instanceof VoteRequest request
                && !request.transfer()
                && (transitions.role().leaderIsLive() || context.followerLease.isActive(context.now()));
    }
}
