package io.jangada.node.request;

import io.jangada.api.error.ChangeRefusedException;
import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.api.error.RaftException;
import io.jangada.core.RaftStatus;
import io.jangada.core.event.Effects;
import io.jangada.core.event.Refusal;
import io.jangada.core.model.ChangeRefusal;
import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.core.replication.Origins;
import io.jangada.node.NodeConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;

/**
 * The membership changes that clients of this node have requested and that are not finished.
 *
 * <p>A change is submitted, appended by a leader and committed. After that, the current leader of the group carries it
 * out, for example by adding a voter after it has caught up. A change that no leader has accepted is held and submitted
 * again.
 */
public final class OpenChanges extends RequestTable<GroupOperation.Change> {
    private static final String ADVICE = "; look at the membership in the status of the node";

    private final NodeId self;
    private final LongSupplier barrierTerm;
    private final boolean holdUntilLeader;
    private long reportNanos;
    private long answerNanos;

    OpenChanges(NodeConfig config, LongSupplier barrierTerm) {
        this.barrierTerm = barrierTerm;
        this.self = config.raft().self();
        this.holdUntilLeader = config.raft().options().forwardProposals();
        configure(config);
    }

    @Override
    void configure(NodeConfig config) {
        super.configure(config);
        reportNanos = 3 * config.raft().timing().heartbeatIntervalNanos();
        answerNanos = TimeUnit.NANOSECONDS.convert(config.requestTimeout());
    }

    /** Records that a leader has appended a change to its log. */
    public void appended(Effects.Appended position) {
        GroupOperation.Change change = open.isEmpty() ? null : open.get(position.requestId());
        if (change != null && !change.isHeld() && change.index == 0) {
            change.index = position.index();
            change.entryTerm = position.term();
            change.bindIf(barrierTerm.getAsLong());
        }
    }

    /** Looks for the unanswered changes among new entries of the log. */
    public void written(List<Entry> entries) {
        if (open.isEmpty()) {
            return;
        }
        for (GroupOperation.Change change : open.values()) {
            for (Entry entry : entries) {
                if (entry.origin() == Origins.of(self, change.id) && entry.type() == EntryType.MEMBERSHIP) {
                    appended(new Effects.Appended(change.id, entry.index(), entry.term()));
                }
            }
        }
    }

    /**
     * Compares the open changes with the latest committed membership. Holds those that a change of the leader has
     * certainly discarded.
     *
     * @param terms returns the term of an entry, or 0 if it is compacted
     * @return the finished changes, which complete when this node has applied them
     */
    public List<Request.AppliedChange> committed(MembershipAt latest, long committedTo, LongUnaryOperator terms) {
        List<Request.AppliedChange> finished = new ArrayList<>();
        long committedTerm = terms.applyAsLong(committedTo);
        for (GroupOperation.Change change : List.copyOf(open.values())) {
            change.committed |= change.index != 0
                    && change.index <= latest.index()
                    && (committedTerm == change.entryTerm || terms.applyAsLong(change.index) == change.entryTerm);
            if (change.committed) {
                finishIfComplete(change, latest, finished);
            } else if (!change.isHeld() && change.term < committedTerm) {
                decide(change, latest, committedTo, terms);
            }
        }
        return finished;
    }

    private void decide(GroupOperation.Change change, MembershipAt latest, long committedTo, LongUnaryOperator terms) {
        boolean absent = change.index == 0
                ? latest.index() <= change.committedBefore
                : change.index > committedTo || terms.applyAsLong(change.index) != 0;
        if (absent && change.boundTerm != 0) {
            fail(
                    change,
                    new NotLeaderException("this node has lost its leadership, and with it the change. Decide again on "
                            + "the next leader"));
        } else if (absent) {
            change.index = 0;
            change.held(change.changedAtNanos - retryNanos);
        } else {
            fail(change, leadershipChangedError(change));
        }
    }

    private void finishIfComplete(
            GroupOperation.Change change, MembershipAt latest, List<Request.AppliedChange> finished) {
        Membership current = latest.membership();
        if (current.isJoint()) {
            return;
        }
        NodeId missingVoter = NodeId.NONE;
        NodeId keptVoter = NodeId.NONE;
        for (MembershipStep step : change.change.steps()) {
            boolean addsVoter = step instanceof MembershipStep.AddVoter || step instanceof MembershipStep.Replace;
            if (addsVoter && current.promotions().containsKey(step.node())) {
                return;
            }
            if (addsVoter && !current.voters().contains(step.node())) {
                missingVoter = step.node();
            }
            if (step instanceof MembershipStep.Replace replace && current.isVoter(replace.leaving())) {
                keptVoter = replace.leaving();
            }
        }
        if (missingVoter.isNone() && keptVoter.isNone()) {
            open.remove(change.id);
            finished.add(new Request.AppliedChange(change, latest));
        } else if (missingVoter.isNone()) {
            fail(
                    change,
                    new OutcomeUnknownException("the new member votes, but another change kept node " + keptVoter
                            + " as a voter" + ADVICE));
        } else if (current.isLearner(missingVoter)) {
            fail(change, new ChangeRefusedException(ChangeRefusal.CATCH_UP_FAILED));
        } else {
            fail(
                    change,
                    new OutcomeUnknownException(
                            "node " + missingVoter + " was added, but another change removed it" + ADVICE));
        }
    }

    /** Handles the rejection of a change by a leader. If the reason is temporary, the change is held. */
    public void refused(Effects.ChangeRefused refused, long nowNanos) {
        GroupOperation.Change change = open.get(refused.requestId());
        if (change == null || change.index != 0) {
            return;
        }
        ChangeRefusal reason = refused.reason();
        if (reason != change.temporaryRefusal) {
            change.refusedSinceNanos = nowNanos;
        }
        // A learner counts as caught up if it needs at most an election timeout, so it gets that time to report.
        if (reason == ChangeRefusal.NO_COMMIT_IN_TERM
                || reason == ChangeRefusal.TRANSFER_OPEN
                || reason == ChangeRefusal.NO_QUORUM
                || (reason == ChangeRefusal.LEARNER_BEHIND && nowNanos - change.refusedSinceNanos < retryNanos)) {
            change.temporaryRefusal = reason;
            change.held(nowNanos);
        } else {
            fail(change, new ChangeRefusedException(reason));
        }
    }

    void refused(Effects.Refused refused, long nowNanos) {
        GroupOperation.Change change = open.get(refused.requestId());
        if (change == null || change.index != 0) {
            return;
        }
        if (refused.reason() == Refusal.NOT_NOW || (refused.reason() == Refusal.NOT_LEADER && holdUntilLeader)) {
            change.temporaryRefusal = null;
            change.held(nowNanos);
        } else {
            fail(change, RequestErrors.of(refused));
        }
    }

    /** Handles a change of term, role or leader. Returns the held changes if there is a leader for them. */
    List<GroupOperation.Change> leadershipChanged(RaftStatus status) {
        return status.leader().isNone()
                ? List.of()
                : open.values().stream().filter(GroupOperation::isHeld).toList();
    }

    @Override
    RaftException overdue(GroupOperation.Change change, RaftStatus status) {
        if (!change.isHeld()) {
            return new OutcomeUnknownException(
                    "the change was not finished in time; it may still take effect later" + ADVICE);
        }
        ChangeRefusal reason = change.temporaryRefusal;
        return reason == null ? RequestErrors.noLeader(status) : new ChangeRefusedException(reason);
    }

    @Override
    boolean review(GroupOperation.Change change, RaftStatus status, long nowNanos) {
        if (!change.isHeld() && change.index == 0 && nowNanos - change.changedAtNanos >= answerNanos) {
            // Only the work after the append can take long. Before it, a missing answer means a lost message.
            fail(change, new OutcomeUnknownException("no leader has answered the change" + ADVICE));
        } else if (!change.isHeld() && !change.committed && RequestErrors.hasLeft(status)) {
            fail(change, leadershipChangedError(change));
        }
        return change.isHeld() && !status.leader().isNone() && nowNanos - change.changedAtNanos >= pauseOf(change);
    }

    /** A refused promotion is repeated early, because the next heartbeats can show that a learner has the state. */
    private long pauseOf(GroupOperation.Change change) {
        return change.temporaryRefusal == ChangeRefusal.LEARNER_BEHIND ? reportNanos : retryNanos;
    }

    private static OutcomeUnknownException leadershipChangedError(GroupOperation.Change change) {
        return new OutcomeUnknownException("leadership changed after the change was submitted in term " + change.term
                + "; it may or may not take effect" + ADVICE);
    }

    @Override
    RaftException stopped(GroupOperation.Change change, Supplier<RaftException> notSubmitted) {
        return change.isHeld()
                ? notSubmitted.get()
                : new OutcomeUnknownException("this node stopped during the change" + ADVICE);
    }
}
