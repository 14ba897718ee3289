package io.jangada.core.role;

import io.jangada.core.message.ForwardResponse;
import io.jangada.core.message.Message;
import io.jangada.core.message.PreVoteRequest;
import io.jangada.core.message.PreVoteResponse;
import io.jangada.core.message.RepairRequest;
import io.jangada.core.message.RepairResponse;
import io.jangada.core.message.VoteRequest;
import io.jangada.core.model.NodeId;

/**
 * Compares the term of each message with the current term of this node (§5.1). No other class adopts a term from a
 * message or rejects a message as outdated.
 *
 * <ul>
 *   <li>Higher term: the node adopts it and follows. Exception: while a leader is live, vote requests are ignored, so
 *       that a disconnected node cannot depose it when it returns (thesis §4.2.3). Votes that this leader itself has
 *       requested, for a leadership transfer, are not ignored.
 *   <li>Same term: a candidate that receives a message of the term's leader follows it (§5.2).
 *   <li>Lower term: the response contains the current term, which the sender then adopts.
 *   <li>Pre-votes are about a future term, and repairs are valid in any term, so the roles receive both unchecked.
 *   <li>The response to a forwarded command is still true in a later term, so the roles receive it too.
 * </ul>
 *
 * {@link SenderFilter} decides before that whether the sender is accepted. Extension messages change no term, so they
 * go to {@link RemovalCheck} and {@link FoundingCheck} instead.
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

    /** Returns whether a message has a lower term than this node. */
    boolean isOutdated(Message message) {
        return message.term() < context.term();
    }

    /** Handles a message. Returns whether the role has received it as a message of the current term. */
    boolean receive(Message message) {
        if (!filter.accepts(message, message.term() > context.term())) {
            ignored++;
            return false;
        }
        if (message instanceof PreVoteResponse response && response.currentTerm() > context.term()) {
            transitions.toFollowerInTerm(response.currentTerm(), NodeId.NONE);
        } else if (isValidInAnyTerm(message) || (message instanceof ForwardResponse && isOutdated(message))) {
            message.accept(transitions.role());
        } else if (isOutdated(message)) {
            Rejections.reject(context, message);
        } else if (message.term() == context.term() || !mustIgnore(message)) {
            follow(message);
            message.accept(transitions.role());
            return true;
        }
        return false;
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
