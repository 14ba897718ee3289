package io.jangada.core.role;

import io.jangada.core.election.VoteRules;
import io.jangada.core.election.VoteTally;
import io.jangada.core.message.PreVoteRequest;
import io.jangada.core.message.PreVoteResponse;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.NodeId;
import java.util.Comparator;
import java.util.Set;
import java.util.TreeSet;

/**
 * The pre-vote of a follower whose leader is unreachable, before its election timeout. The node stays a follower of
 * that leader until it wins, so a wrong report has no effect unless a quorum has one too.
 *
 * <p>All followers of a dead process ask at about the same time. To avoid a split vote, each supports only a rival that
 * goes before it, and then withdraws. If that rival cannot win, the election timeouts apply as usual.
 */
final class EarlyPreVote {
    private final Context context;
    private final VoteTally tally = new VoteTally();
    private final Set<NodeId> rejectedRivals = new TreeSet<>();
    private boolean withdrawn;

    EarlyPreVote(Context context) {
        this.context = context;
    }

    private boolean stands() {
        return !withdrawn
                && context.mayStartElection()
                && context.log.lastIndex() > 0
                && VoteRules.own(context.log, context.damage);
    }

    /** Requests the pre-votes of all voters except the leader. */
    void requestVotes(NodeId leader) {
        for (NodeId node : context.others()) {
            if (stands() && !node.equals(leader) && context.membership().isVoter(node)) {
                context.requestPreVote(node);
            }
        }
    }

    /** Returns whether this node may support a rival. */
    boolean yieldsTo(PreVoteRequest rival) {
        if (!stands() || rival.term() <= context.term()) {
            return true;
        }
        withdrawn = goesFirst(rival);
        if (!withdrawn && rejectedRivals.add(rival.from())) {
            // The rival may have rejected the first request, because it had not lost the leader yet.
            context.requestPreVote(rival.from());
        }
        return withdrawn;
    }

    private boolean goesFirst(PreVoteRequest rival) {
        LogPosition last = new LogPosition(rival.lastLogIndex(), rival.lastLogTerm());
        if (!last.equals(context.log.last())) {
            return last.isAfter(context.log.last());
        }
        Comparator<NodeId> order = Comparator.comparing((NodeId node) -> !context.draining.contains(node))
                .thenComparingInt(node -> context.membership().infoOf(node).priority())
                // The position spreads the groups of a dead host over the other hosts.
                .thenComparingLong(node -> node.value() ^ (last.index() + last.term()));
        return order.compare(rival.from(), context.self()) > 0;
    }

    /** Counts a response, and returns whether this node can win an election. */
    boolean wins(PreVoteResponse response) {
        if (!stands() || !response.granted() || response.term() != context.term() + 1) {
            return false;
        }
        tally.count(context.self());
        tally.count(response.from());
        return tally.isWon(context.membership());
    }
}
