package io.jangada.core.role;

import io.jangada.core.membership.GroupRelation;
import io.jangada.core.model.Entry;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;

/**
 * All transitions between roles.
 *
 * <pre>
 *               no leader               majority would vote             majority votes
 *   Follower ----------------> PreCandidate ----------------> Candidate ----------------> Leader
 *      ^  ^                        |    ^                        |                           |
 *      |  |                        |    +------------------------+                           |
 *      |  |  leader or higher term |       split vote: retry     |                           |
 *      |  +------------------------+-----------------------------+                           |
 *      |       higher term; no majority for an election timeout; disk hangs; step-down       |
 *      |       request; removed from the voters                                              |
 *      +-------------------------------------------------------------------------------------+
 *
 *   Follower ---- leadership transfer (TimeoutNow) ----> Candidate
 *   Leader ---- start of an epoch ----> Follower ----> Candidate
 *   Follower ---- majority has lost the leader ({@link EarlyPreVote}) ----> Candidate
 * </pre>
 *
 * The term rises to {@link Context#electionTerm} on each transition to Candidate. On a transition to Follower it rises
 * to the higher term that was received, if any. No other transition changes it.
 */
final class Transitions {
    private final Context context;
    private final FoundingCheck founding;
    private ActiveRole role;
    /** The latest term that this node has led since its start; -1 if there is none. */
    private long ledTerm = -1;

    /** True if this node has requested another one to start an election in that term. */
    private boolean requestedElection;

    /** Starts as a follower that knows no leader (§5.2). */
    Transitions(Context context, FoundingCheck founding) {
        this.context = context;
        this.founding = founding;
        this.role = new Follower(context, this, NodeId.NONE, context.now() + context.firstElectionTimeoutNanos());
        role.enter();
    }

    ActiveRole role() {
        return role;
    }

    /** Follows in a higher term. The leader may be unknown. */
    void toFollowerInTerm(long term, NodeId leader) {
        role.leave();
        context.adoptTerm(term);
        become(new Follower(context, this, leader, electionDeadline()));
    }

    /** Follows in the current term. The leader may be unknown. */
    void toFollower(NodeId leader) {
        role.leave();
        become(new Follower(context, this, leader, electionDeadline()));
    }

    /** Follows in the current term and waits longer than usual, so that another node wins the next election. */
    void toFollowerAfterStepDown() {
        role.leave();
        long pause = 2 * context.config.timing().electionTimeoutMaxNanos();
        become(new Follower(context, this, NodeId.NONE, electionDeadline() + pause));
    }

    /** Starts the pre-vote. If {@link FoundingCheck} does not allow that, follows and tries again soon. */
    void toPreCandidate() {
        role.leave();
        become(
                founding.mayStand()
                        ? new PreCandidate(context, this)
                        : new Follower(context, this, NodeId.NONE, founding.retryAtNanos()));
    }

    /** @param onRequest whether the leader transfers its leadership. Then no pre-vote is necessary (thesis §3.10) */
    void toCandidate(boolean onRequest) {
        role.leave();
        context.adoptTerm(context.electionTerm());
        context.vote(context.self());
        become(new Candidate(context, this, onRequest));
    }

    /** @param onRequest whether the previous leader has transferred its leadership to this node */
    void toLeader(boolean onRequest) {
        role.leave();
        // If no other node has led since this one, another transfer would probably fail too, and stop the group.
        boolean succeedsItself = context.log.lastTerm() == ledTerm;
        boolean stays = onRequest || succeedsItself;
        ledTerm = context.term();
        become(new Leader(context, this, onRequest, stays, succeedsItself && requestedElection));
    }

    /** Continues after the snapshot of an epoch. Its term ends any leadership, so the last leader stands at once. */
    void toEpoch(SnapshotMeta start) {
        boolean leads = role instanceof Leader;
        boolean hasLed = context.log.lastTerm() == ledTerm && role.leader().isNone();
        Membership latest = context.membership();
        // An operator can have recovered the group again, before this node had applied the start.
        boolean recovered =
                GroupRelation.between(start.membership().membership().identity(), latest.identity())
                        == GroupRelation.SUCCESSOR;
        long term = recovered ? start.term() + 1 : start.term();
        if (term > context.term()) {
            toFollowerInTerm(term, NodeId.NONE);
        } else if (!(role instanceof Follower)) {
            toFollower(NodeId.NONE);
        }
        context.install(start);
        if (recovered) {
            context.append(Entry.membership(start.index() + 1, term, latest));
        }
        if (leads && context.mayStartElection()) {
            toCandidate(true);
        } else if (hasLed && context.mayStartElection()) {
            toPreCandidate();
        }
    }

    private long electionDeadline() {
        return context.now() + context.electionTimeoutNanos();
    }

    private void become(ActiveRole next) {
        if (role instanceof Leader leader) {
            requestedElection = leader.hasRequestedElection();
        }
        role = next;
        next.enter();
    }
}
