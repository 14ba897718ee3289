package io.jangada.core.role;

import io.jangada.core.election.VoteTally;
import io.jangada.core.model.NodeId;

/**
 * The common part of pre-candidates and candidates. Both know no leader, and follow one as soon as it sends a message.
 */
abstract sealed class AbstractCandidate extends NonLeader permits PreCandidate, Candidate {
    private VoteTally tally = new VoteTally();

    AbstractCandidate(Context context, Transitions transitions) {
        super(context, transitions);
    }

    /** Requests the vote of one node. */
    abstract void requestVote(NodeId node);

    final void resetVotes() {
        tally = new VoteTally();
    }

    /** Requests the votes of all other voters. */
    final void requestVotes() {
        for (NodeId node : context.others()) {
            if (context.membership().isVoter(node)) {
                requestVote(node);
            }
        }
    }

    /** Counts an answer and returns whether the election is won. */
    final boolean wins(NodeId voter, boolean granted) {
        if (granted) {
            tally.count(voter);
        }
        return tally.isWon(context.membership());
    }

    @Override
    final NodeId leader() {
        return NodeId.NONE;
    }

    @Override
    final boolean leaderIsLive() {
        return false;
    }
}
