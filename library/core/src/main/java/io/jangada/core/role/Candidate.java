package io.jangada.core.role;

import io.jangada.core.election.VoteRules;
import io.jangada.core.event.Event;
import io.jangada.core.message.VoteRequest;
import io.jangada.core.message.VoteResponse;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.RoleName;

/**
 * Runs an election in a new term (§5.2). The node requests votes, and counts its own one, only after that one is
 * durable.
 */
final class Candidate extends AbstractCandidate {
    private final long ownVoteSequence;

    /** True if the leader has requested this election. Then the others vote although they still hear that leader. */
    private final boolean onRequest;

    Candidate(Context context, Transitions transitions, boolean onRequest) {
        super(context, transitions);
        this.ownVoteSequence = context.writes.hardStateSequence();
        this.electionDeadlineNanos = context.now() + context.electionTimeoutNanos();
        this.onRequest = onRequest;
    }

    @Override
    RoleName name() {
        return RoleName.CANDIDATE;
    }

    @Override
    void enter() {
        requestVotes();
    }

    @Override
    void requestVote(NodeId node) {
        context.sendAfterTerm(new VoteRequest(
                context.self(), node, context.term(), context.log.lastIndex(), context.log.lastTerm(), onRequest));
    }

    @Override
    public void onTick(Event.Tick event) {
        if (context.now() - electionDeadlineNanos >= 0) {
            transitions.toPreCandidate();
        }
    }

    @Override
    public void onPersisted(Event.Persisted event) {
        if (event.sequence() >= ownVoteSequence) {
            count(context.self(), VoteRules.own(context.log, context.damage));
        }
    }

    @Override
    public void onVoteRequest(VoteRequest message) {
        Rejections.reject(context, message);
    }

    @Override
    public void onVoteResponse(VoteResponse message) {
        count(message.from(), message.granted());
    }

    private void count(NodeId voter, boolean granted) {
        if (wins(voter, granted)) {
            transitions.toLeader(onRequest);
        }
    }
}
