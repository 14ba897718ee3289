package io.jangada.node.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.error.ChangeRefusedException;
import io.jangada.api.error.NodeClosedException;
import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.api.error.RaftException;
import io.jangada.core.RaftStatus;
import io.jangada.core.config.Options;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.config.Timing;
import io.jangada.core.event.Effects;
import io.jangada.core.event.Refusal;
import io.jangada.core.model.ChangeRefusal;
import io.jangada.core.model.Damage;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.RoleName;
import io.jangada.node.NodeConfig;
import io.jangada.node.Outcome;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Each membership change ends exactly once, with the correct outcome. The tests create the answers of the core
 * themselves.
 */
class OpenChangesTest {
    private static final NodeId A = NodeId.of(1);
    private static final NodeId B = NodeId.of(2);
    private static final NodeId C = NodeId.of(3);
    private static final long SECOND = 1_000_000_000L;

    private final OpenChanges changes = new OpenChanges(config(true), () -> 0);
    private long nowNanos;

    private static NodeConfig config(boolean forward) {
        RaftConfig defaults = RaftConfig.of(A, Membership.ofVoters(A, B));
        return NodeConfig.of(new RaftConfig(
                A, defaults.membership(), Timing.DEFAULT, defaults.limits(), Options.DEFAULT.withForwarding(forward)));
    }

    private GroupOperation.Change submitted(MembershipStep step) {
        GroupOperation.Change change =
                new GroupOperation.Change(MembershipChange.of(step), 60 * SECOND, new RequestFuture<>());
        changes.put(1, change);
        change.submitted(4, nowNanos);
        return change;
    }

    private GroupOperation.Change appendedAt10(MembershipStep step) {
        GroupOperation.Change change = submitted(step);
        changes.appended(new Effects.Appended(1, 10, 4));
        return change;
    }

    private static MembershipStep addVoterC() {
        return new MembershipStep.AddVoter(C, MemberInfo.UNKNOWN);
    }

    private static Membership membership(List<NodeId> voters, List<NodeId> learners, List<NodeId> outgoing) {
        return new Membership(voters, learners, outgoing, new TreeMap<>(), new TreeMap<>());
    }

    private static Membership promotingC() {
        return new Membership(
                List.of(A, B), List.of(C), List.of(), new TreeMap<>(Map.of(C, NodeId.NONE)), new TreeMap<>());
    }

    private static RaftStatus status(long term, NodeId leader) {
        return new RaftStatus(
                A, RoleName.FOLLOWER, term, leader, 1, 0, 0, 0, 0, new MembershipAt(0, promotingC()), Damage.NONE);
    }

    private List<Request.AppliedChange> committed(long index, Membership membership, long term) {
        return changes.committed(new MembershipAt(index, membership), Math.max(index, 10), at -> term);
    }

    @Test
    void aSimpleChangeIsFinishedWhenItsEntryIsApplied() {
        GroupOperation.Change change = appendedAt10(new MembershipStep.AddLearner(C, MemberInfo.UNKNOWN));
        assertThat(changes.committed(new MembershipAt(1, promotingC()), 9, at -> 4))
                .isEmpty();
        MembershipAt after = new MembershipAt(10, membership(List.of(A, B), List.of(C), List.of()));
        List<Request.AppliedChange> finished = changes.committed(after, 10, at -> 4);
        assertThat(finished).hasSize(1);
        assertThat(finished.get(0).readIndex).isEqualTo(10);
        assertThat(change.future).isNotDone();
        assertThat(finished.get(0).run(() -> 0)).isTrue();
        assertThat(change.future).isCompletedWithValue(after);
        assertThat(changes.size()).isZero();
    }

    @Test
    void aChangeOfVotersIsFinishedAfterTheJointMembershipEvenUnderANewLeader() {
        GroupOperation.Change change = appendedAt10(new MembershipStep.Remove(B));
        assertThat(committed(10, membership(List.of(A), List.of(), List.of(A, B)), 4))
                .isEmpty();
        assertThat(changes.leadershipChanged(status(5, B))).isEmpty();
        assertThat(change.future).isNotDone();
        assertThat(committed(12, membership(List.of(A), List.of(), List.of()), 5))
                .hasSize(1);
    }

    @Test
    void aVoterIsAddedWhenItVotes() {
        GroupOperation.Change change = appendedAt10(addVoterC());
        assertThat(committed(10, promotingC(), 4)).isEmpty();
        assertThat(committed(20, membership(List.of(A, B, C), List.of(), List.of(A, B)), 4))
                .isEmpty();
        assertThat(change.future).isNotDone();
        assertThat(committed(21, membership(List.of(A, B, C), List.of(), List.of()), 4))
                .hasSize(1);
    }

    @Test
    void aNewVoterThatCannotCatchUpFailsTheChange() {
        GroupOperation.Change change = appendedAt10(addVoterC());
        assertThat(committed(10, promotingC(), 4)).isEmpty();
        assertThat(committed(30, membership(List.of(A, B), List.of(C), List.of()), 4))
                .isEmpty();
        assertThat(Outcome.failureOf(change.future))
                .isInstanceOfSatisfying(
                        ChangeRefusedException.class,
                        refused -> assertThat(refused.reason()).isEqualTo(ChangeRefusal.CATCH_UP_FAILED));
    }

    @Test
    void aNewMemberThatAnotherChangeRemovesLeavesTheOutcomeUnknown() {
        GroupOperation.Change change = appendedAt10(addVoterC());
        assertThat(committed(10, promotingC(), 4)).isEmpty();
        assertThat(committed(30, membership(List.of(A, B), List.of(), List.of()), 4))
                .isEmpty();
        assertThat(Outcome.failureOf(change.future)).isInstanceOf(OutcomeUnknownException.class);
    }

    /** Callers delete the old member's data when the future completes. */
    @Test
    void aReplacementFailsIfAnotherChangeHasKeptTheOldVoter() {
        GroupOperation.Change change = appendedAt10(new MembershipStep.Replace(C, MemberInfo.UNKNOWN, B));
        assertThat(committed(10, promotingC(), 4)).isEmpty();
        assertThat(committed(30, membership(List.of(B, C), List.of(), List.of()), 4))
                .isEmpty();
        assertThat(Outcome.failureOf(change.future))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("node 2 as a voter");
    }

    @Test
    void aChangeWhoseEntryIsReplacedIsSubmittedAgain() {
        GroupOperation.Change change = appendedAt10(addVoterC());
        assertThat(committed(10, promotingC(), 5)).isEmpty();
        assertThat(changes.expire(status(5, B), nowNanos)).containsExactly(change);
    }

    @Test
    void aChangeThatTheNextLeaderCommitsSucceeds() {
        appendedAt10(new MembershipStep.AddLearner(C, MemberInfo.UNKNOWN));
        assertThat(changes.leadershipChanged(status(5, B))).isEmpty();
        assertThat(changes.committed(new MembershipAt(10, promotingC()), 11, at -> at == 10 ? 4 : 5))
                .hasSize(1);
    }

    @Test
    void anUnansweredChangeIsRepeatedOnlyIfNoMembershipHasFollowedIt() {
        GroupOperation.Change change = submitted(addVoterC());
        change.committedBefore = 5;
        committed(5, promotingC(), 5);
        assertThat(changes.expire(status(5, B), nowNanos)).containsExactly(change);

        change.submitted(5, nowNanos);
        committed(6, promotingC(), 6);
        assertThat(Outcome.failureOf(change.future)).isInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void aChangeThatNoLeaderAcceptedIsSubmittedAgain() {
        GroupOperation.Change change = submitted(addVoterC());
        changes.refused(new Effects.Refused(1, Refusal.NOT_LEADER, NodeId.NONE), nowNanos);
        assertThat(change.isHeld()).isTrue();
        assertThat(changes.leadershipChanged(status(4, NodeId.NONE))).isEmpty();
        assertThat(changes.leadershipChanged(status(5, B))).containsExactly(change);
        assertThat(changes.expire(status(4, B), SECOND)).containsExactly(change);
        assertThat(changes.expire(status(4, B), 60 * SECOND)).isEmpty();
        assertThat(Outcome.failureOf(change.future)).isInstanceOf(NotLeaderException.class);
    }

    @Test
    void withoutForwardingTheLeaderIsNamed() {
        OpenChanges strict = new OpenChanges(config(false), () -> 0);
        GroupOperation.Change change =
                new GroupOperation.Change(MembershipChange.of(addVoterC()), SECOND, new RequestFuture<>());
        strict.put(1, change);
        change.submitted(4, 0);
        strict.refused(new Effects.Refused(1, Refusal.NOT_LEADER, B), 0);
        assertThat(Outcome.failureOf(change.future))
                .isInstanceOfSatisfying(
                        NotLeaderException.class,
                        refused -> assertThat(refused.leader()).isEqualTo(B));
    }

    @Test
    void aRejectedChangeFailsWithTheReason() {
        GroupOperation.Change change = submitted(addVoterC());
        changes.refused(new Effects.ChangeRefused(1, ChangeRefusal.CHANGE_OPEN), nowNanos);
        assertThat(Outcome.failureOf(change.future))
                .isInstanceOf(ChangeRefusedException.class)
                .hasMessageContaining("in progress");
    }

    @Test
    void aTemporaryRejectionIsRetriedAndReportedAtTheDeadline() {
        GroupOperation.Change change = submitted(addVoterC());
        changes.refused(new Effects.ChangeRefused(1, ChangeRefusal.NO_COMMIT_IN_TERM), nowNanos);
        assertThat(changes.expire(status(4, B), SECOND)).containsExactly(change);
        assertThat(changes.expire(status(4, B), 60 * SECOND)).isEmpty();
        assertThat(Outcome.failureOf(change.future))
                .isInstanceOfSatisfying(
                        ChangeRefusedException.class,
                        refused -> assertThat(refused.reason()).isEqualTo(ChangeRefusal.NO_COMMIT_IN_TERM));
    }

    /** The leader rejects a healthy learner too, until the learner's next report arrives. */
    @Test
    void aPromotionIsRepeatedForAnElectionTimeout() {
        GroupOperation.Change change = submitted(new MembershipStep.Promote(C));
        long pause = 3 * Timing.DEFAULT.heartbeatIntervalNanos();
        Effects.ChangeRefused behind = new Effects.ChangeRefused(1, ChangeRefusal.LEARNER_BEHIND);
        while (nowNanos < Timing.DEFAULT.electionTimeoutMinNanos()) {
            changes.refused(behind, nowNanos);
            nowNanos += pause;
            assertThat(changes.expire(status(4, B), nowNanos)).containsExactly(change);
            change.submitted(4, nowNanos);
        }
        changes.refused(behind, nowNanos);
        assertThat(Outcome.failureOf(change.future))
                .isInstanceOfSatisfying(
                        ChangeRefusedException.class,
                        refused -> assertThat(refused.reason()).isEqualTo(ChangeRefusal.LEARNER_BEHIND));
    }

    @Test
    void aChangeWithoutAnAnswerEndsBeforeItsDeadline() {
        GroupOperation.Change change = submitted(addVoterC());
        assertThat(changes.expire(status(4, B), 5 * SECOND - 1)).isEmpty();
        assertThat(change.future).isNotDone();
        assertThat(changes.expire(status(4, B), 5 * SECOND)).isEmpty();
        assertThat(Outcome.failureOf(change.future))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("no leader has answered");
    }

    @Test
    void anAppendedChangeHasUntilItsDeadline() {
        GroupOperation.Change change = appendedAt10(addVoterC());
        assertThat(changes.expire(status(4, B), 60 * SECOND - 1)).isEmpty();
        assertThat(change.future).isNotDone();
        assertThat(changes.nextDeadline(60 * SECOND - 1)).isEqualTo(60 * SECOND);
        assertThat(changes.expire(status(4, B), 60 * SECOND)).isEmpty();
        assertThat(Outcome.failureOf(change.future))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("not finished in time");
    }

    @Test
    void closingFailsEachChangeWithItsOutcome() {
        GroupOperation.Change open = appendedAt10(addVoterC());
        GroupOperation.Change held =
                new GroupOperation.Change(MembershipChange.of(addVoterC()), SECOND, new RequestFuture<>());
        changes.put(2, held);
        changes.failAll(RequestErrors::closed);
        assertThat(Outcome.failureOf(open.future)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(Outcome.failureOf(held.future)).isInstanceOf(NodeClosedException.class);
    }

    @Test
    void aCommittedChangeIsNeverReportedAsSafeToRetry() {
        GroupOperation.Change change = appendedAt10(new MembershipStep.Remove(B));
        List<Request.AppliedChange> finished = committed(10, membership(List.of(A), List.of(), List.of()), 4);
        finished.get(0).fail(RequestErrors.closed());
        assertThat(Outcome.failureOf(change.future))
                .isInstanceOfSatisfying(
                        RaftException.class,
                        why -> assertThat(why.safeToRetry()).isFalse());
    }
}
