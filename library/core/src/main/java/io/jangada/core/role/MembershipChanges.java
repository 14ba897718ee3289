package io.jangada.core.role;

import io.jangada.core.event.Event;
import io.jangada.core.membership.CatchUp;
import io.jangada.core.membership.ChangePlan;
import io.jangada.core.message.ChangeRequest;
import io.jangada.core.message.ChangeResponse;
import io.jangada.core.message.ForwardOutcome;
import io.jangada.core.model.ChangeRefusal;
import io.jangada.core.model.Entry;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.core.quorum.Quorum;
import io.jangada.core.read.HeartbeatRounds;
import io.jangada.core.replication.Origins;
import io.jangada.core.replication.Replicator;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The membership changes of one leader: it starts them, ends joint memberships (§6), and promotes learners that have
 * caught up.
 *
 * <p>Only one change is open at a time. The first one must wait until an entry of the leader's term is committed:
 * otherwise two leaders could commit changes whose majorities do not overlap.
 */
final class MembershipChanges {
    /** Enough for more than a thousand members with their addresses. */
    private static final int MAX_BYTES = 256 << 10;

    private final Context context;
    private final Replicator replicator;
    private final HeartbeatRounds rounds;
    private final SortedMap<NodeId, CatchUp> learners = new TreeMap<>();
    private final MemberStates states;
    private final long startNanos;
    private final long startIndex;

    MembershipChanges(Context context, Replicator replicator, HeartbeatRounds rounds) {
        this.context = context;
        this.replicator = replicator;
        this.rounds = rounds;
        this.states = new MemberStates(context, this::isLive);
        this.startNanos = context.now();
        this.startIndex = context.log.lastIndex();
    }

    MemberStates states() {
        return states;
    }

    /** Returns whether a change is open: the latest membership is joint or not committed. */
    boolean isOpen() {
        MembershipAt latest = context.memberships.latest();
        return latest.index() > context.log.commitIndex() || latest.membership().isJoint();
    }

    /**
     * Gives a new group its identity, or at least its known incarnations, before its first command. Otherwise a node
     * that was stopped soon after its first start could join another group unnoticed. The voters stay the same, so no
     * committed entry of this term is needed.
     */
    void identifyGroup() {
        Membership current = context.membership();
        Membership completed = withIncarnations(current);
        boolean isNew = current.identity() == 0 && completed.identity() != 0;
        boolean needsEvidence =
                current.identity() != 0 && context.config.options().incarnation() != 0;
        for (NodeId node : context.others()) {
            needsEvidence |= context.histories.isChecked(node);
        }
        boolean isFirst = needsEvidence && context.memberships.latest().index() == 0;
        if ((isFirst || (isNew && hasAllIncarnations(completed))) && !isOpen()) {
            append(completed);
        }
    }

    /**
     * Handles a change that a client of this node has requested. {@code obstacle} is a reason to reject it, or null.
     */
    void begin(Event.ChangeMembership event, @Nullable ChangeRefusal obstacle) {
        ChangeRefusal refusal = obstacle == null ? begin(event.change(), 0) : obstacle;
        if (refusal == null) {
            context.out()
                    .appended(event.requestId(), context.memberships.latest().index(), context.term());
        } else {
            context.out().changeRefused(event.requestId(), refusal);
        }
    }

    /** Handles a change that another node has forwarded. A repeated message is ignored. */
    void begin(ChangeRequest request, @Nullable ChangeRefusal obstacle) {
        if (!context.forwarded.firstTime(request, request.requestId())) {
            return;
        }
        long origin = Origins.of(request.from(), request.requestId());
        ChangeRefusal refusal = obstacle == null ? begin(request.change(), origin) : obstacle;
        context.out()
                .send(new ChangeResponse(
                        context.self(),
                        request.from(),
                        context.term(),
                        request.requestId(),
                        refusal == null ? ForwardOutcome.APPENDED : ForwardOutcome.REFUSED,
                        refusal,
                        refusal == null ? context.memberships.latest().index() : 0));
    }

    private @Nullable ChangeRefusal begin(MembershipChange change, long origin) {
        MembershipAt latest = context.memberships.latest();
        if (!context.hasCommittedInTerm()) {
            return ChangeRefusal.NO_COMMIT_IN_TERM;
        }
        if (isOpen()) {
            return ChangeRefusal.CHANGE_OPEN;
        }
        if (change.expectedIndex() != MembershipChange.ANY && change.expectedIndex() != latest.index()) {
            return ChangeRefusal.INDEX_MISMATCH;
        }
        ChangePlan plan = ChangePlan.of(latest.membership(), change.steps());
        ChangeRefusal refusal = plan.refusal();
        for (MembershipStep step : change.steps()) {
            if (refusal == ChangeRefusal.NOTHING_TO_CHANGE && awaitsPromotion(step)) {
                return ChangeRefusal.CHANGE_OPEN;
            }
        }
        if (refusal == null && !change.force()) {
            refusal = risk(plan.next(), change);
        }
        if (refusal == null && !append(plan.next(), origin)) {
            refusal = ChangeRefusal.TOO_LARGE;
        }
        return refusal;
    }

    private boolean awaitsPromotion(MembershipStep step) {
        return !(step instanceof MembershipStep.Describe)
                && context.membership().promotions().containsKey(step.node());
    }

    /** Returns why a valid change would make the group unavailable, or null. */
    private @Nullable ChangeRefusal risk(Membership next, MembershipChange change) {
        for (MembershipStep step : change.steps()) {
            if (step instanceof MembershipStep.Promote && !isReady(step.node())) {
                return ChangeRefusal.LEARNER_BEHIND;
            }
        }
        if (!next.isJoint() || staysAvailable(next)) {
            return null;
        }
        // The voters get an election timeout for their first answer. Until then, the node repeats the change.
        boolean awaitsAnswers = !hasLiveMajority(next) && Quorum.isMajority(next.leaveJoint(), this::mayBeLive);
        return awaitsAnswers ? ChangeRefusal.NO_QUORUM : ChangeRefusal.WOULD_LOSE_QUORUM;
    }

    private boolean isReady(NodeId learner) {
        return (hasCaughtUp(learner) || hasWholeLog(learner)) && states.hasState(learner);
    }

    private boolean hasCaughtUp(NodeId learner) {
        CatchUp catchUp = learners.get(learner);
        return catchUp != null && catchUp.isDone(context.now());
    }

    /** A learner that was a voter until now needs no measurement first. */
    private boolean hasWholeLog(NodeId learner) {
        return isLive(learner) && replicator.matchIndex(learner) == context.log.lastIndex();
    }

    private boolean staysAvailable(Membership next) {
        return hasLiveMajority(next) && !reliesOnSkippedEntries(next);
    }

    /**
     * Returns whether a witness and the voters that lag would be a majority without a copy of some committed entries.
     * The witness may have removed the entries that a snapshot of this or an earlier leader covers. If it lags, it may
     * still skip all committed entries.
     */
    private boolean reliesOnSkippedEntries(Membership next) {
        long committed = context.log.commitIndex();
        for (NodeId voter : next.voters()) {
            if (next.infoOf(voter).isWitness()) {
                long skipped = replicator.matchIndex(voter) < committed
                        ? committed
                        : Math.max(context.log.snapshotIndex(), startIndex);
                return Quorum.isMajority(
                        next.leaveJoint(), node -> node.equals(voter) || replicator.matchIndex(node) < skipped);
            }
        }
        return false;
    }

    /** Returns whether a majority of the new voters has answered within an election timeout. */
    private boolean hasLiveMajority(Membership next) {
        return Quorum.isMajority(next.leaveJoint(), this::isLive);
    }

    private boolean isLive(NodeId node) {
        return rounds.hasAnswered(node) && mayBeLive(node);
    }

    private boolean mayBeLive(NodeId node) {
        return rounds.unheardForNanos(node, context.now())
                < context.config.timing().electionTimeoutMaxNanos();
    }

    /** Called when the commit index has risen. Ends a committed joint membership, even if another leader started it. */
    void committed() {
        if (context.membership().isJoint() && context.memberships.latest().index() <= context.log.commitIndex()) {
            append(context.membership().leaveJoint());
        }
    }

    /**
     * Called once per heartbeat interval. Measures the learners, and starts a change if one is due.
     *
     * @param acceptsWork whether this leader may start a change
     */
    void onHeartbeat(boolean acceptsWork) {
        Membership current = context.membership();
        learners.keySet().removeIf(node -> !current.isLearner(node));
        for (NodeId learner : current.learners()) {
            learners.computeIfAbsent(
                            learner, node -> new CatchUp(context.config.timing().electionTimeoutMinNanos()))
                    .observe(isLive(learner), replicator.matchIndex(learner), context.log.lastIndex(), context.now());
        }
        if (acceptsWork && context.hasCommittedInTerm() && !isOpen()) {
            beginOwnChange(current);
        }
    }

    /** Discards the measurement of the earlier replica, and warns if the later one cannot become the member. */
    void replicaReplaced(NodeId node) {
        learners.remove(node);
        states.forget(node::equals);
        if (context.membership().isVoter(node)) {
            context.out()
                    .warn("the new replica on host " + node + " cannot take part: the previous one was deleted while"
                            + " it was a voter. Remove the member, then add it again");
        }
    }

    void timingChanged() {
        long nanos = context.config.timing().electionTimeoutMinNanos();
        learners.values().forEach(catchUp -> catchUp.setMaxRoundNanos(nanos));
    }

    /**
     * Returns whether no change is open or due. Then discards the measurements of the learners, because the time
     * without heartbeats would count as a slow round.
     */
    boolean pause() {
        if (isOpen()
                || states.needsReports()
                || !withIncarnations(context.membership()).equals(context.membership())) {
            return false;
        }
        learners.clear();
        return true;
    }

    private void beginOwnChange(Membership current) {
        List<NodeId> ready = new ArrayList<>();
        List<NodeId> tooSlow = new ArrayList<>();
        for (NodeId learner : current.promotions().keySet()) {
            CatchUp catchUp = learners.get(learner);
            if (hasCaughtUp(learner)) {
                if (states.hasState(learner)) {
                    ready.add(learner);
                }
            } else if (catchUp != null
                    && catchUp.slowRounds() >= context.config.options().promotionRounds()) {
                tooSlow.add(learner);
            }
        }
        if (!tooSlow.isEmpty()) {
            append(ChangePlan.givingUp(current, tooSlow).next());
        } else if (!ready.isEmpty()) {
            promote(ChangePlan.promoting(withIncarnations(current), ready));
        } else {
            storeIncarnations(current);
        }
    }

    private void promote(ChangePlan plan) {
        if (plan.refusal() == null && staysAvailable(plan.next())) {
            append(plan.next());
        }
    }

    /**
     * Adds the new incarnations of members to the membership. Waits up to an election timeout for all of them, so that
     * a new group writes one entry instead of several.
     */
    private void storeIncarnations(Membership current) {
        Membership completed = withIncarnations(current);
        boolean waited = context.now() - startNanos >= context.config.timing().electionTimeoutMaxNanos();
        if (!completed.equals(current) && (waited || hasAllIncarnations(completed))) {
            append(completed);
        }
    }

    private Membership withIncarnations(Membership current) {
        if (current.identity() != 0 && current.learners().isEmpty() && hasAllIncarnations(current)) {
            return current;
        }
        long own = context.config.options().incarnation();
        return context.replicas.addTo(context.incarnations.addTo(current, context.self(), own, this::hasJoined));
    }

    /** A connection alone proves nothing: its node may have been rejected, or belong to another group. */
    private boolean hasJoined(NodeId node) {
        return replicator.matchIndex(node) > 0
                || (context.membership().isVoter(node) && context.histories.startsAlike(node));
    }

    private static boolean hasAllIncarnations(Membership membership) {
        for (NodeId node : membership.members()) {
            if (membership.infoOf(node).incarnation() == 0) {
                return false;
            }
        }
        return true;
    }

    private void append(Membership next) {
        append(next, 0);
    }

    /** Appends a membership. Returns false if it is too large. */
    private boolean append(Membership next, long origin) {
        Entry entry = Entry.membership(context.log.lastIndex() + 1, context.term(), context.replicas.addTo(next));
        if (entry.payload().length > MAX_BYTES) {
            return false;
        }
        context.append(new Entry(entry.index(), entry.term(), entry.type(), entry.payload(), origin));
        states.forget(node -> !next.isLearner(node));
        replicator.membershipChanged(context.memberships.latest(), context.now());
        replicator.sendToAll(context.now(), context.out());
        return true;
    }
}
