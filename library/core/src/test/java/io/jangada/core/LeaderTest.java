package io.jangada.core;

import static io.jangada.core.Core.A;
import static io.jangada.core.Core.B;
import static io.jangada.core.Core.ME;
import static io.jangada.core.Core.append;
import static io.jangada.core.Core.command;
import static io.jangada.core.Core.expectMessages;
import static io.jangada.core.Core.expectNothing;
import static io.jangada.core.Core.expectPromise;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.config.Limits;
import io.jangada.core.event.Effects;
import io.jangada.core.event.Event;
import io.jangada.core.event.Proposal;
import io.jangada.core.event.Refusal;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.message.CommitNotice;
import io.jangada.core.message.ForwardOutcome;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.ForwardResponse;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.message.Message;
import io.jangada.core.message.PreVoteRequest;
import io.jangada.core.message.PreVoteResponse;
import io.jangada.core.message.ReadIndexRequest;
import io.jangada.core.message.ReadIndexResponse;
import io.jangada.core.message.VoteRequest;
import io.jangada.core.message.VoteResponse;
import io.jangada.core.model.Entry;
import io.jangada.core.model.HardState;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.RoleName;
import io.jangada.core.protocol.Raft;
import io.jangada.core.step.WriteBatch;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeaderTest {

    @Test
    void aProposalIsWrittenAndSentAtTheSameTime() {
        Core core = Core.settledLeader();
        Effects effects = core.propose(7, 8);
        List<Entry> entries = List.of(command(5, 5), command(6, 5));
        assertThat(effects.write()).isEqualTo(new WriteBatch(3, null, WriteBatch.KEEP_ALL, entries));
        assertThat(effects.messages())
                .containsExactly(
                        new AppendRequest(ME, A, 5, 4, 5, entries, 4), new AppendRequest(ME, B, 5, 4, 5, entries, 4));
        assertThat(effects.promises()).isEmpty();
        assertThat(effects.appended()).containsExactly(new Effects.Appended(7, 5, 5), new Effects.Appended(8, 6, 5));
    }

    @Test
    void aTakenEntryLeavesTheMemoryWhenAllFollowersHaveIt() {
        Core core = Core.settledLeader();
        core.step(new Event.Propose(List.of(new Proposal(7, new byte[1 << 20]))));
        core.sync();
        core.receive(AppendResponse.matched(A, ME, 5, 5));
        core.raft.entriesTaken(5);
        assertThat(core.raft.entries(5, 5, 1)).hasSize(1);
        core.receive(AppendResponse.matched(B, ME, 5, 5));
        core.raft.entriesTaken(4);
        assertThat(core.raft.entries(5, 5, 1)).hasSize(1);
        core.raft.entriesTaken(5);
        assertThat(core.raft.entries(5, 5, 1)).isEmpty();
    }

    @Test
    void itsOwnEntryCountsOnlyWhenItIsDurable() {
        Core core = Core.settledLeader();
        core.propose(7);
        Effects one = core.receive(AppendResponse.matched(A, ME, 5, 5));
        assertThat(core.raft.status().commitIndex()).isEqualTo(4);
        assertThat(one.applyTo()).isZero();
        assertThat(core.sync().applyTo()).isEqualTo(5);
    }

    @Test
    void twoFollowersCommitWithoutTheLeadersDiskWhichAppliesLater() {
        Core core = Core.settledLeader();
        core.propose(7);
        core.receive(AppendResponse.matched(A, ME, 5, 5));
        Effects two = core.receive(AppendResponse.matched(B, ME, 5, 5));
        assertThat(core.raft.status().commitIndex()).isEqualTo(5);
        assertThat(two.applyTo()).isZero();
        expectMessages(two, new CommitNotice(ME, A, 5, 5), new CommitNotice(ME, B, 5, 5));
        assertThat(core.sync().applyTo()).isEqualTo(5);
    }

    @Test
    void aCommitNoticeGoesAtOnceToIdleFollowers() {
        Core core = Core.settledLeader();
        core.propose(7);
        core.sync();
        expectMessages(core.receive(AppendResponse.matched(A, ME, 5, 5)), new CommitNotice(ME, A, 5, 5));
        // The other follower has an unanswered append. It learns the commit index after its answer.
        expectMessages(core.receive(AppendResponse.matched(B, ME, 5, 5)), new CommitNotice(ME, B, 5, 5));
    }

    @Test
    void aRejectionIsFollowedByAProbeWithEntriesFromTheDisk() {
        Core core = Core.leader();
        Effects refused = core.receive(AppendResponse.refused(A, ME, 5, 3, 1, 2));
        Effects.Load load = new Effects.Load(A, 5, 3, 4, 1 << 20);
        assertThat(refused.loads()).containsExactly(load);
        assertThat(refused.messages()).isEmpty();
        // During the read, nothing is sent and no second read starts.
        assertThat(core.after(50).loads()).isEmpty();
        List<Entry> entries = List.of(command(3, 4), Entry.noOp(4, 5));
        expectMessages(core.step(new Event.Loaded(load, entries)), new AppendRequest(ME, A, 5, 2, 1, entries, 0));
        expectNothing(core.step(new Event.Loaded(load, entries)));
    }

    @Test
    void aLateRejectionIsIgnored() {
        Core core = Core.settledLeader();
        expectNothing(core.receive(AppendResponse.refused(A, ME, 5, 3, 1, 2)));
        expectNothing(core.receive(AppendResponse.refused(A, ME, 5, 9, 1, 2)));
    }

    @Test
    void sendsAHeartbeatEveryInterval() {
        Core core = Core.settledLeader();
        assertThat(core.raft.nextDeadline()).isEqualTo(core.now + 50 * Core.MS);
        expectNothing(core.after(49));
        expectMessages(core.after(1), new HeartbeatRequest(ME, A, 5, 1, 4), new HeartbeatRequest(ME, B, 5, 1, 4));
        expectNothing(core.after(49));
        expectMessages(core.after(1), new HeartbeatRequest(ME, A, 5, 2, 4), new HeartbeatRequest(ME, B, 5, 2, 4));
    }

    @Test
    void aHeartbeatCommitsOnlyEntriesThatTheFollowerIsKnownToHave() {
        Core core = Core.leader();
        core.sync();
        core.receive(AppendResponse.matched(A, ME, 5, 4));
        assertThat(core.after(50).messages())
                .contains(new HeartbeatRequest(ME, A, 5, 1, 4), new HeartbeatRequest(ME, B, 5, 1, 0));
    }

    @Test
    void withoutAMajorityForAnElectionTimeoutItStepsDown() {
        Core core = Core.settledLeader();
        for (int i = 1; i < 20; i++) {
            core.after(50);
            core.expectRole(RoleName.LEADER, 5);
        }
        Effects effects = core.after(50);
        core.expectRole(RoleName.FOLLOWER, 5);
        expectNothing(effects);
        assertThat(core.raft.status().leader()).isEqualTo(NodeId.NONE);
    }

    @Test
    void oneFollowerThatAnswersKeepsItLeading() {
        Core core = Core.settledLeader();
        for (int round = 1; round < 40; round++) {
            core.after(50);
            core.receive(new HeartbeatResponse(A, ME, 5, round, 4));
        }
        core.expectRole(RoleName.LEADER, 5);
    }

    @Test
    void aReadTakesOneRoundAndGetsTheCommitIndexOfItsStart() {
        Core core = Core.settledLeader();
        Effects asked = core.read(7);
        expectMessages(asked, new HeartbeatRequest(ME, A, 5, 1, 4), new HeartbeatRequest(ME, B, 5, 1, 4));
        expectNothing(core.read(8));
        Effects answer = core.receive(new HeartbeatResponse(B, ME, 5, 1, 4));
        assertThat(answer.readReady()).containsExactly(new Effects.ReadReady(7, 4));
        // The second read came after the start of the round, so it needs its own.
        expectMessages(answer, new HeartbeatRequest(ME, A, 5, 2, 4), new HeartbeatRequest(ME, B, 5, 2, 4));
    }

    @Test
    void theRequestOfAFollowerConfirmsOnlyItsOwnRead() {
        Core core = Core.settledLeader();
        core.read(7);
        Effects answer = core.receive(new ReadIndexRequest(B, ME, 5, 77));
        expectPromise(answer, new ReadIndexResponse(ME, B, 5, 77, true, 4), 1);
        assertThat(answer.readReady()).isEmpty();
    }

    @Test
    void waitingReadsAreRejectedWhenItStepsDown() {
        Core core = Core.leader();
        core.read(7);
        core.receive(new ReadIndexRequest(B, ME, 5, 77));
        Effects effects = core.receive(new HeartbeatResponse(A, ME, 6, 2, 4));
        assertThat(effects.refused()).containsExactly(new Effects.Refused(7, Refusal.NOT_LEADER, NodeId.NONE));
        expectPromise(effects, new ReadIndexResponse(ME, B, 5, 77, false, 0), 1);
    }

    @Test
    void readsHaveALimit() {
        Core core = Core.leader(new Limits(64, 100, 3, 200, 400, 150, 1));
        core.read(7);
        assertThat(core.read(8).refused()).containsExactly(new Effects.Refused(8, Refusal.OVERLOADED, ME));
        expectPromise(core.receive(new ReadIndexRequest(B, ME, 5, 9)), new ReadIndexResponse(ME, B, 5, 9, false, 0), 1);
    }

    @Test
    void forwardedProposalsAreAppendedOnceAndAnsweredAtOnce() {
        Core core = Core.settledLeader();
        ForwardRequest request = new ForwardRequest(A, ME, 5, 9, Core.COMMAND);
        Effects effects = core.receive(request);
        assertThat(effects.messages())
                .startsWith(new ForwardResponse(ME, A, 5, 9, ForwardOutcome.APPENDED, 5, 5))
                .hasSize(3);
        assertThat(effects.write()).isNotNull();
        expectNothing(core.receive(request));
    }

    @Test
    void forwardedProposalsOfOneStepAreSentEvenIfTheLastIsACopy() {
        Core core = Core.settledLeader();
        ForwardRequest first = new ForwardRequest(A, ME, 5, 9, Core.COMMAND);
        Effects effects = new Effects();
        core.raft.receiveAll(List.of(first, new ForwardRequest(A, ME, 5, 10, Core.COMMAND), first), core.now, effects);
        assertThat(effects.messages())
                .filteredOn(AppendRequest.class::isInstance)
                .extracting(message -> ((AppendRequest) message).entries().size())
                .containsExactly(2, 2);
        assertThat(Raft.canShareStep(first, new ForwardRequest(A, ME, 6, 11, Core.COMMAND)))
                .isFalse();
        assertThat(Raft.canShareStep(first, AppendResponse.matched(A, ME, 5, 6)))
                .isFalse();
    }

    @Test
    void rejectsProposalsWhileTheLimitsAreReached() {
        Core core = Core.settledLeader(new Limits(64, 100, 3, 200, 64, 150, 20));
        assertThat(core.propose(1, 2, 3).refused()).containsExactly(new Effects.Refused(3, Refusal.OVERLOADED, ME));
        Event tooLarge = new Event.Propose(List.of(new Proposal(4, new byte[65])));
        assertThat(core.step(tooLarge).refused()).containsExactly(new Effects.Refused(4, Refusal.TOO_LARGE, ME));
        expectMessages(
                core.receive(new ForwardRequest(A, ME, 5, 9, Core.COMMAND)),
                new ForwardResponse(ME, A, 5, 9, ForwardOutcome.OVERLOADED, 0, 0));
        core.sync();
        core.receive(AppendResponse.matched(A, ME, 5, 6));
        assertThat(core.propose(5).refused()).isEmpty();
    }

    /** Otherwise a leader whose disk is slower than those of its followers would need unlimited memory. */
    @Test
    void entriesThatItsDiskLacksCountAgainstTheLimit() {
        Core core = Core.settledLeader(new Limits(64, 100, 3, 200, 64, 150, 20));
        core.propose(1, 2);
        core.receive(AppendResponse.matched(A, ME, 5, 6));
        core.receive(AppendResponse.matched(B, ME, 5, 6));
        assertThat(core.raft.status().commitIndex()).isEqualTo(6);
        assertThat(core.propose(3).refused()).hasSize(1);
        core.sync();
        assertThat(core.propose(4).refused()).isEmpty();
    }

    @Test
    void rejectsVotesAndLeadersOfItsOwnTerm() {
        Core core = Core.settledLeader();
        expectPromise(core.receive(new VoteRequest(B, ME, 5, 9, 5)), new VoteResponse(ME, B, 5, false), 1);
        expectPromise(core.receive(new PreVoteRequest(B, ME, 6, 9, 5)), new PreVoteResponse(ME, B, 6, 5, false), 1);
        expectPromise(core.receive(append(5, 4, 5, 4)), AppendResponse.refused(ME, A, 5, 0, 0, 0), 1);
        expectNothing(core.receive(new HeartbeatRequest(A, ME, 5, 1, 9)));
        core.expectRole(RoleName.LEADER, 5);
    }

    @Test
    void aNewConnectionRepeatsUnansweredAppends() {
        Core core = Core.settledLeader();
        core.propose(7);
        expectMessages(
                core.step(new Event.PeerConnected(A)), new AppendRequest(ME, A, 5, 4, 5, List.of(command(5, 5)), 4));
        expectNothing(core.step(new Event.PeerConnected(NodeId.of(9))));
    }

    /** Its data folder was restored from an older copy, so it cannot know that entries are missing. */
    @Test
    void aFollowerThatHasGoneBackIsReportedAndGetsTheEntriesAgain() {
        Core core = Core.settledLeader();
        core.after(50);
        expectMessages(
                core.receive(new HeartbeatResponse(A, ME, 5, 1, 2)), new AppendRequest(ME, A, 5, 4, 5, List.of(), 4));
        Effects rejected = core.receive(AppendResponse.refused(A, ME, 5, 4, 1, 2));
        assertThat(rejected.loads()).containsExactly(new Effects.Load(A, 5, 3, 4, 1 << 20));
        assertThat(rejected.warnings())
                .singleElement()
                .asString()
                .contains("member 2 has gone back", "entry 4", "entry 2");
        assertThat(core.raft.status().commitIndex()).isEqualTo(4);
    }

    /** The follower has rejected an append that this node sent in an earlier term. */
    @Test
    void theRejectionOfAnOlderTermIsNoMismatch() {
        Core core = Core.settledLeader();
        core.step(new Event.PeerConnected(A));
        Message rejection = Core.follower(new HardState(5, NodeId.NONE), Core.LOG)
                .receive(append(4, 4, 4, 0))
                .promises()
                .get(0)
                .message();
        AppendResponse response = (AppendResponse) rejection;
        expectNothing(core.receive(AppendResponse.refused(
                A, ME, 5, response.matchIndex(), response.conflictTerm(), response.conflictIndex())));
        assertThat(core.raft.progress(core.now).get(0).matchIndex()).isEqualTo(4);
    }

    /**
     * Otherwise the leader would read all missing entries from the disk with each heartbeat while a follower is down.
     */
    @Test
    void anUnansweredProbeIsRepeatedWithoutEntries() {
        Core core = Core.leader();
        assertThat(core.after(50).messages())
                .containsExactly(
                        new AppendRequest(ME, A, 5, 3, 4, List.of(), 0),
                        new AppendRequest(ME, B, 5, 3, 4, List.of(), 0),
                        new HeartbeatRequest(ME, A, 5, 1, 0),
                        new HeartbeatRequest(ME, B, 5, 1, 0));
        expectMessages(
                core.receive(AppendResponse.matched(A, ME, 5, 3)),
                new AppendRequest(ME, A, 5, 3, 4, List.of(Entry.noOp(4, 5)), 0));
    }

    /**
     * With a round trip above the heartbeat interval, an election timeout must not pass before the append is repeated.
     */
    @Test
    void aLossIsFoundEvenIfTheRoundTripExceedsTheInterval() {
        Core core = Core.settledLeader();
        core.propose(7);
        core.after(50);
        core.after(50);
        Effects effects = core.receive(new HeartbeatResponse(A, ME, 5, 1, 4));
        expectMessages(effects, new AppendRequest(ME, A, 5, 4, 5, List.of(command(5, 5)), 4));
    }

    /** A late answer also moves the next index. */
    @Test
    void entriesThatALateAnswerConfirmsAreNotSentAgain() {
        Core core = Core.settledLeader(new Limits(64, 64, 1, 64, 4_000, 4_000, 20));
        core.propose(1, 2, 3, 4);
        core.step(new Event.PeerConnected(A));
        core.receive(AppendResponse.matched(A, ME, 5, 5));
        Effects effects = core.receive(AppendResponse.matched(A, ME, 5, 7));
        expectMessages(effects, new AppendRequest(ME, A, 5, 7, 5, List.of(command(8, 5)), 4));
    }

    @Test
    void aHungDiskEndsItsLeadershipAndASlowOneDoesNot() {
        Core core = Core.settledLeader();
        core.propose(7);
        for (int round = 1; round < 40; round++) {
            core.after(50);
            core.receive(new HeartbeatResponse(A, ME, 5, round, 5));
            core.expectRole(RoleName.LEADER, 5);
        }
        core.sync();
        core.propose(8);
        for (int round = 40; round < 79; round++) {
            core.after(50);
            core.receive(new HeartbeatResponse(A, ME, 5, round, 6));
            core.expectRole(RoleName.LEADER, 5);
        }
        core.after(50);
        core.after(50);
        core.expectRole(RoleName.FOLLOWER, 5);
    }
}
