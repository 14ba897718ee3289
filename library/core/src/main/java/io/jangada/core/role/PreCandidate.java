package io.jangada.core.role;

import io.jangada.core.election.VoteRules;
import io.jangada.core.event.Event;
import io.jangada.core.message.PreVoteRequest;
import io.jangada.core.message.PreVoteResponse;
import io.jangada.core.message.VoteRequest;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.RoleName;

/**
 * Asks the other voters whether it could win an election, before it starts one in a new term (thesis §9.6). In the
 * current term, it can still vote for others.
 */
final class PreCandidate extends AbstractCandidate {
    private static final int MAX_DOUBLINGS = 4;

    /** True if this is the first round of requests. Only in it does the order of rivals matter. */
    private boolean first = true;
    /** True if a rival goes first, so that responses to the current requests do not count. */
    private boolean withdrawn;

    /**
     * The number of consecutive rounds without any response. It doubles the time to the next round, up to an election
     * timeout, so that a disconnected node sends few requests.
     */
    private int unanswered;

    PreCandidate(Context context, Transitions transitions) {
        super(context, transitions);
    }

    @Override
    RoleName name() {
        return RoleName.PRE_CANDIDATE;
    }

    @Override
    void enter() {
        resetVotes();
        requestVotes();
        withdrawn = false;
        long patience = context.timer.preVoteRetryNanos() << unanswered;
        electionDeadlineNanos =
                context.now() + Math.min(patience, context.config.timing().electionTimeoutMaxNanos());
        unanswered = Math.min(unanswered + 1, MAX_DOUBLINGS);
        if (wins(context.self(), VoteRules.own(context.log, context.damage))) {
            transitions.toCandidate(false);
        }
    }

    @Override
    void requestVote(NodeId node) {
        context.requestPreVote(node);
    }

    @Override
    public void onTick(Event.Tick event) {
        if (!context.mayStartElection()) {
            transitions.toFollower(NodeId.NONE);
        } else if (context.now() - electionDeadlineNanos >= 0) {
            first = false;
            enter();
        }
    }

    @Override
    public void onPeerConnected(Event.PeerConnected event) {
        super.onPeerConnected(event);
        if (unanswered > 1) {
            // Another node is reachable again, so the next round comes soon.
            unanswered = 0;
            electionDeadlineNanos = Math.min(electionDeadlineNanos, context.now() + context.timer.preVoteRetryNanos());
        }
    }

    @Override
    public void onPreVoteResponse(PreVoteResponse message) {
        unanswered = 0;
        boolean counts = message.term() == context.term() + 1 && !withdrawn;
        if (counts && wins(message.from(), message.granted())) {
            transitions.toCandidate(false);
        }
    }

    /**
     * Answers a rival. If two pre-candidates with equal logs both got positive responses, they would split the votes,
     * repeatedly in a small group. So one of them goes first, by priority and then by id. This happens once per
     * candidacy and delays the other one by less than an election timeout, in case the first one cannot win.
     */
    @Override
    public void onPreVoteRequest(PreVoteRequest message) {
        boolean rival = first
                && !withdrawn
                && message.term() == context.term() + 1
                && message.lastLogTerm() == context.log.lastTerm()
                && message.lastLogIndex() == context.log.lastIndex();
        if (rival && goesBefore(message.from())) {
            Rejections.reject(context, message);
            return;
        }
        super.onPreVoteRequest(message);
        if (rival) {
            withdrawn = true;
            electionDeadlineNanos = context.now() + 2 * context.timer.preVoteRetryNanos();
        }
    }

    private boolean goesBefore(NodeId rival) {
        int own = context.membership().infoOf(context.self()).priority();
        int other = context.membership().infoOf(rival).priority();
        return own != other ? own > other : context.self().compareTo(rival) > 0;
    }

    @Override
    public void onVoteRequest(VoteRequest message) {
        if (grants(message)) {
            transitions.toFollower(NodeId.NONE);
            transitions.role().onVoteRequest(message);
        } else {
            // This candidacy continues: a candidate that cannot win must not delay the others (§5.2).
            Rejections.reject(context, message);
        }
    }
}
