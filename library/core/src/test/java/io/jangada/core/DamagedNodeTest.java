package io.jangada.core;

import static io.jangada.core.Core.A;
import static io.jangada.core.Core.B;
import static io.jangada.core.Core.ME;
import static io.jangada.core.Core.expectMessages;
import static io.jangada.core.Core.expectNothing;
import static io.jangada.core.Core.expectPromise;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.event.Effects;
import io.jangada.core.event.Event;
import io.jangada.core.event.Recovered;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.message.CommitNotice;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.PreVoteRequest;
import io.jangada.core.message.PreVoteResponse;
import io.jangada.core.message.RepairRequest;
import io.jangada.core.message.RepairResponse;
import io.jangada.core.message.VoteRequest;
import io.jangada.core.message.VoteResponse;
import io.jangada.core.model.Damage;
import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogBase;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.LogState;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipCodec;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.Promised;
import io.jangada.core.model.RoleName;
import io.jangada.core.model.Salvage;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.core.model.TermStart;
import io.jangada.core.step.WriteBatch;
import io.jangada.core.step.WriteBatch.SalvageFate;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * A node in term 4 with a damaged disk: entries 1@1 and 2@1 are intact, 3 and 4 are missing, 5@4 and 6@4 are intact
 * after the gap.
 */
class DamagedNodeTest {
    private static final HardState TERM_4 = new HardState(4, NodeId.NONE);
    private static final LogPosition NOWHERE = new LogPosition(0, 0);
    private static final LogPosition END = new LogPosition(6, 4);
    private static final Promised PROMISED = new Promised(END, END);
    private static final Salvage AFTER_GAP = new Salvage(5, 6, List.of(new TermStart(5, 4)), List.of());
    private static final Entry THREE = Entry.command(3, 1, new byte[] {3});
    private static final Entry FOUR = Entry.command(4, 4, new byte[] {4});

    private static LogState log(long last, Promised promised, List<Salvage> salvage) {
        List<TermStart> terms = last == 0 ? List.of() : List.of(new TermStart(1, 1));
        return new LogState(TERM_4, 1, last, 0, terms, List.of(), promised, salvage);
    }

    private static Core withGap() {
        return Core.recovered(new Recovered(log(2, PROMISED, List.of(AFTER_GAP)), 0));
    }

    /** Returns the node {@link #withGap()} after it has asked the others for entries 3 and 4. */
    private static Core asking() {
        Core core = withGap();
        core.tick();
        return core;
    }

    private static Core withoutEnd(Promised promised) {
        Core core = Core.recovered(new Recovered(log(2, promised, List.of()), 0));
        core.tick();
        return core;
    }

    /** Runs the timers until the node asks for pre-votes. */
    private static void stand(Core core) {
        while (core.raft.status().role() == RoleName.FOLLOWER) {
            core.timeOut();
        }
        core.expectRole(RoleName.PRE_CANDIDATE, 4);
    }

    private static RepairRequest request(NodeId to, long lastIndex, long lastTerm, long toIndex) {
        return new RepairRequest(ME, to, 4, new LogPosition(lastIndex, lastTerm), toIndex, new LogPosition(5, 4), END);
    }

    private static RepairResponse answer(NodeId from, Entry... entries) {
        return new RepairResponse(from, ME, 4, new LogPosition(2, 1), new LogPosition(5, 4), List.of(entries));
    }

    private static WriteBatch written(Effects effects) {
        WriteBatch write = effects.write();
        if (write == null) {
            throw new AssertionError("the step has no write");
        }
        return write;
    }

    @Test
    void asksAllOthersAtOnceAndAdoptsTheIntactEntriesWhenTheGapIsFilled() {
        Core core = withGap();
        assertThat(core.raft.nextDeadline()).isEqualTo(core.now);
        expectMessages(core.tick(), request(A, 2, 1, 4), request(B, 2, 1, 4));
        expectNothing(core.receive(answer(B)));
        Effects part = core.receive(answer(A, THREE));
        assertThat(part.write())
                .isEqualTo(
                        new WriteBatch(1, null, null, WriteBatch.KEEP_ALL, List.of(THREE), PROMISED, SalvageFate.KEEP));
        assertThat(part.messages()).contains(request(A, 3, 1, 4));
        Effects rest =
                core.receive(new RepairResponse(A, ME, 4, new LogPosition(3, 1), new LogPosition(5, 4), List.of(FOUR)));
        assertThat(rest.write())
                .isEqualTo(new WriteBatch(2, null, null, WriteBatch.KEEP_ALL, List.of(FOUR), null, SalvageFate.ADOPT));
        assertThat(core.raft.status().lastIndex()).isEqualTo(6);
        assertThat(core.raft.status().persistedIndex()).isEqualTo(2);
        assertThat(core.raft.status().damage()).isEqualTo(new Damage(0, 0, PROMISED, List.of(), List.of()));
        Effects durable = core.sync();
        assertThat(durable.write())
                .isEqualTo(new WriteBatch(
                        3, null, null, WriteBatch.KEEP_ALL, List.of(), Promised.NOTHING, SalvageFate.KEEP));
        assertThat(core.raft.status().persistedIndex()).isEqualTo(6);
        assertThat(core.raft.status().damage()).isEqualTo(Damage.NONE);
    }

    /**
     * Ignores entries that are not contiguous, have falling terms, have a later term than the next intact entry or are
     * after the gap, and responses to another request.
     */
    @Test
    void ignoresAnswersThatDoNotFit() {
        Core core = asking();
        for (RepairResponse wrong : List.of(
                answer(A, FOUR),
                answer(A, THREE, Entry.noOp(5, 4)),
                answer(A, Entry.noOp(3, 5)),
                answer(A, Entry.noOp(3, 4), Entry.noOp(4, 1)),
                answer(A, THREE, FOUR, Entry.noOp(5, 4)),
                new RepairResponse(A, ME, 4, new LogPosition(2, 3), new LogPosition(5, 4), List.of(THREE)),
                new RepairResponse(A, ME, 4, new LogPosition(2, 1), new LogPosition(5, 3), List.of(THREE)))) {
            assertThat(core.receive(wrong).write()).as("%s", wrong).isNull();
        }
        assertThat(core.raft.status().lastIndex()).isEqualTo(2);
        assertThat(core.raft.status().damage().firstMissing()).isEqualTo(3);
        assertThat(core.raft.status().damage().lastMissing()).isEqualTo(4);
    }

    @Test
    void asksAgainAtIntervalsAndAfterANewConnection() {
        Core core = asking();
        core.receive(answer(A));
        expectNothing(core.after(50));
        assertThat(core.after(50).messages()).containsExactly(request(A, 2, 1, 4));
        Effects back = core.step(new Event.PeerConnected(B));
        assertThat(back.messages()).containsExactly(request(B, 2, 1, 4));
        expectNothing(core.step(new Event.Persisted(0)));
    }

    @Test
    void votesAsIfItHadAllAcknowledgedEntries() {
        Core core = asking();
        expectPromise(core.receive(new VoteRequest(A, ME, 5, 5, 4)), new VoteResponse(ME, A, 5, false), 1);
        expectPromise(core.receive(new VoteRequest(B, ME, 5, 6, 4)), new VoteResponse(ME, B, 5, true), 2);
    }

    @Test
    void anUnfinishedWriteIsNoDamage() {
        Core core = Core.recovered(new Recovered(log(2, new Promised(NOWHERE, END), List.of(AFTER_GAP)), 0));
        assertThat(core.raft.status().damage().isNone()).isTrue();
        Effects first = core.tick();
        assertThat(first.messages()).isEmpty();
        assertThat(first.write())
                .isEqualTo(new WriteBatch(
                        1, null, null, WriteBatch.KEEP_ALL, List.of(), Promised.NOTHING, SalvageFate.DROP));
        expectPromise(core.receive(new VoteRequest(A, ME, 5, 2, 1)), new VoteResponse(ME, A, 5, true), 2);
    }

    /** Entry 3 is damaged, and the power has failed during the write of the entries 4 to 6. */
    @Test
    void anUnfinishedWriteAfterDamageIsRemovedWhenTheDamageIsRepaired() {
        Core core =
                Core.recovered(new Recovered(log(2, new Promised(new LogPosition(3, 1), END), List.of(AFTER_GAP)), 0));
        core.tick();
        expectPromise(core.receive(new PreVoteRequest(A, ME, 5, 2, 1)), new PreVoteResponse(ME, A, 5, 4, false), 0);
        expectPromise(core.receive(new PreVoteRequest(A, ME, 5, 3, 1)), new PreVoteResponse(ME, A, 5, 4, true), 0);
        core.receive(answer(A, THREE));
        assertThat(written(core.sync()).salvage()).isEqualTo(SalvageFate.DROP);
        assertThat(core.raft.status().damage().isNone()).isTrue();
    }

    /** No other node can fill the gap, so it must not wait for the entries. */
    @Test
    void aSingleNodeContinuesWithoutTheEntriesAfterATornWrite() {
        Recovered torn = new Recovered(log(2, new Promised(NOWHERE, END), List.of(AFTER_GAP)), 0);
        Core core = Core.recovered(torn, Membership.ofVoters(ME));
        Effects stands = core.tick();
        core.expectRole(RoleName.CANDIDATE, 5);
        assertThat(written(stands).hardState()).isEqualTo(new HardState(5, ME));
        assertThat(written(stands).salvage()).isEqualTo(SalvageFate.DROP);
        WriteBatch first = written(core.sync());
        core.expectRole(RoleName.LEADER, 5);
        assertThat(first.entries()).containsExactly(Entry.noOp(3, 5));
    }

    @Test
    void itsOwnVoteDoesNotCountIfItLacksAcknowledgedEntries() {
        Core core = asking();
        stand(core);
        core.receive(new PreVoteResponse(A, ME, 5, 4, true));
        core.expectRole(RoleName.PRE_CANDIDATE, 4);
        core.receive(new PreVoteResponse(B, ME, 5, 4, true));
        core.expectRole(RoleName.CANDIDATE, 5);
        core.sync();
        core.receive(new VoteResponse(A, ME, 5, true));
        core.expectRole(RoleName.CANDIDATE, 5);
        Effects won = core.receive(new VoteResponse(B, ME, 5, true));
        core.expectRole(RoleName.LEADER, 5);
        // The votes of all others prove that no entry after the gap was committed.
        WriteBatch first = written(won);
        assertThat(first.entries()).containsExactly(Entry.noOp(3, 5));
        assertThat(first.salvage()).isEqualTo(SalvageFate.DROP);
        assertThat(first.promised()).isEqualTo(PROMISED);
    }

    @Test
    void aMajorityIsEnoughAfterUnfinishedWrites() {
        Core core = withoutEnd(new Promised(NOWHERE, END));
        stand(core);
        core.receive(new PreVoteResponse(A, ME, 5, 4, true));
        core.expectRole(RoleName.CANDIDATE, 5);
        core.receive(new VoteResponse(A, ME, 5, true));
        core.sync();
        core.expectRole(RoleName.LEADER, 5);
    }

    /**
     * The node is the only voter until it gets back a lost entry that makes two learners voters. Its own vote counts
     * only after that, when it is not a majority.
     */
    @Test
    void countsVotesByTheMembershipThatARepairRestores() {
        Membership alone = new Membership(List.of(ME), List.of(A, B), List.of(), new TreeMap<>(), new TreeMap<>());
        Promised promised = new Promised(new LogPosition(3, 1), new LogPosition(3, 1));
        Core core = Core.recovered(new Recovered(log(2, promised, List.of()), 0), alone);
        RepairRequest question = core.tick().messages().stream()
                .filter(RepairRequest.class::isInstance)
                .map(RepairRequest.class::cast)
                .findFirst()
                .orElseThrow();
        core.expectRole(RoleName.PRE_CANDIDATE, 4);
        Entry three = new Entry(3, 1, EntryType.MEMBERSHIP, MembershipCodec.encode(Membership.ofVoters(ME, A, B)));
        core.receive(new RepairResponse(A, ME, 4, question.previous(), question.successor(), List.of(three)));
        core.timeOut();
        core.expectRole(RoleName.PRE_CANDIDATE, 4);
        core.receive(new PreVoteResponse(A, ME, 5, 4, true));
        core.sync();
        core.expectRole(RoleName.CANDIDATE, 5);
        core.receive(new VoteResponse(B, ME, 5, true));
        core.expectRole(RoleName.LEADER, 5);
    }

    /** It waits an election timeout for the repair before the leader must send the entries again. */
    @Test
    void ignoresAppendsThatDoNotFitAndThenReportsItsLoss() {
        Core core = asking();
        core.receive(new HeartbeatRequest(A, ME, 4, 1, 6));
        AppendRequest probe = new AppendRequest(A, ME, 4, 6, 4, List.of(), 6);
        assertThat(core.receive(probe).promises()).isEmpty();
        core.now += 500 * Core.MS;
        Effects refused = core.receive(probe);
        assertThat(refused.promises())
                .containsExactly(new Effects.Promise(new AppendResponse(ME, A, 4, false, 6, 1, 2, true), 0));
        Effects sent = core.receive(new AppendRequest(A, ME, 4, 2, 1, List.of(THREE), 6));
        assertThat(sent.write())
                .isEqualTo(
                        new WriteBatch(1, null, null, WriteBatch.KEEP_ALL, List.of(THREE), PROMISED, SalvageFate.DROP));
        assertThat(core.raft.status().damage().promised()).isEqualTo(PROMISED);
    }

    /**
     * The leader of term 5 has counted other entries 3 and 4 of this node, which were damaged. The repair has brought
     * the entries of the deposed leader of term 4 back, so the commit index does not refer to them.
     */
    @Test
    void aCommitIndexWithoutATermDoesNotCommitRepairedEntries() {
        Core core = asking();
        core.receive(answer(A, THREE, FOUR));
        core.sync();
        assertThat(core.raft.status().persistedIndex()).isEqualTo(6);
        core.receive(new HeartbeatRequest(B, ME, 5, 1, 4));
        core.receive(new CommitNotice(B, ME, 5, 4));
        assertThat(core.raft.status().commitIndex()).isZero();
    }

    @Test
    void answersWithIntactEntriesAfterItsGap() {
        Core core = asking();
        RepairRequest forFive =
                new RepairRequest(A, ME, 9, new LogPosition(4, 4), 5, new LogPosition(6, 4), new LogPosition(6, 4));
        Effects asked = core.receive(forFive);
        Effects.RepairRead read = new Effects.RepairRead(forFive, 5, 1 << 20);
        assertThat(asked.repairReads()).containsExactly(read);
        // Each node gets only one response at a time.
        assertThat(core.receive(forFive).repairReads()).isEmpty();
        List<Entry> five = List.of(Entry.noOp(5, 4));
        expectPromise(
                core.step(new Event.ReadForRepair(read, five)),
                new RepairResponse(ME, A, 4, forFive.previous(), forFive.successor(), five),
                0);
        RepairRequest unknown =
                new RepairRequest(A, ME, 4, new LogPosition(1, 1), 3, new LogPosition(4, 3), new LogPosition(4, 3));
        expectPromise(
                core.receive(unknown),
                new RepairResponse(ME, A, 4, unknown.previous(), unknown.successor(), List.of()),
                0);
    }

    /** A later leader that never had the lost entries may have replaced the end of this log. */
    @Test
    void theEndOfALogIsSentOnlyToALogThatItContinues() {
        Core core = Core.follower();
        RepairRequest other =
                new RepairRequest(A, ME, 4, new LogPosition(2, 3), 3, new LogPosition(3, 4), new LogPosition(3, 4));
        expectPromise(
                core.receive(other), new RepairResponse(ME, A, 4, other.previous(), other.successor(), List.of()), 0);
        RepairRequest same =
                new RepairRequest(A, ME, 4, new LogPosition(2, 1), 3, new LogPosition(3, 4), new LogPosition(3, 4));
        assertThat(core.receive(same).repairReads()).containsExactly(new Effects.RepairRead(same, 3, 1 << 20));
    }

    @Test
    void aLeaderLowersAMatchIndexForAReportedLossButNotForALateRejection() {
        Core core = Core.settledLeader();
        expectNothing(core.receive(AppendResponse.refused(A, ME, 5, 4, 1, 2)));
        Effects again = core.receive(new AppendResponse(A, ME, 5, false, 4, 1, 2, true));
        assertThat(again.loads()).containsExactly(new Effects.Load(A, 5, 3, 4, 1 << 20));
        assertThat(core.raft.progress(core.now).get(0).matchIndex()).isEqualTo(2);
        assertThat(core.raft.status().commitIndex()).isEqualTo(4);
    }

    /** The membership in force may be after the gap. */
    @Test
    void adoptedEntriesBringTheirMemberships() {
        Membership alone = Membership.ofVoters(ME, A);
        Salvage part = new Salvage(5, 6, List.of(new TermStart(5, 4)), List.of(new MembershipAt(6, alone)));
        Core core = Core.recovered(new Recovered(log(2, PROMISED, List.of(part)), 0));
        core.tick();
        Effects filled = core.receive(answer(A, THREE, FOUR));
        assertThat(filled.membership()).isEqualTo(new MembershipAt(6, alone));
        assertThat(core.raft.status().membership()).isEqualTo(new MembershipAt(6, alone));
    }

    @Test
    void aStateMachineMayBeAheadOfADamagedLog() {
        Core core = Core.recovered(new Recovered(log(2, PROMISED, List.of(AFTER_GAP)), 6));
        assertThat(core.raft.status().commitIndex()).isEqualTo(2);
        assertThat(core.raft.status().damage().promised()).isEqualTo(PROMISED);
    }

    /** The log then begins after the snapshot and includes the intact entries there. */
    @Test
    void aSnapshotFillsTheGap() {
        Core core = Core.recovered(new Recovered(log(2, PROMISED, List.of(AFTER_GAP)), Core.snapshot(5, 4), 5));
        assertThat(core.raft.status().firstIndex()).isEqualTo(6);
        assertThat(core.raft.status().lastIndex()).isEqualTo(6);
        assertThat(core.tick().write())
                .isEqualTo(new WriteBatch(
                        1,
                        null,
                        new LogBase(5, 4, false),
                        WriteBatch.KEEP_ALL,
                        List.of(),
                        PROMISED,
                        SalvageFate.ADOPT));
        assertThat(core.raft.status().persistedIndex()).isEqualTo(5);
        assertThat(written(core.sync()).promised()).isEqualTo(Promised.NOTHING);
        assertThat(core.raft.status().persistedIndex()).isEqualTo(6);
        Core inGap = Core.recovered(new Recovered(log(2, PROMISED, List.of(AFTER_GAP)), Core.snapshot(3, 1), 3));
        assertThat(written(inGap.tick()))
                .isEqualTo(new WriteBatch(
                        1, null, new LogBase(3, 1, false), WriteBatch.KEEP_ALL, List.of(), PROMISED, SalvageFate.KEEP));
        assertThat(inGap.raft.status().damage().firstMissing()).isEqualTo(4);
    }

    /**
     * If the first message is an append, its batch moves the log after the snapshot, adopts the intact entries and has
     * the new entries that follow them.
     */
    @Test
    void aSnapshotFillsTheGapInTheSameBatchAsAnAppend() {
        Core core = Core.recovered(new Recovered(log(2, PROMISED, List.of(AFTER_GAP)), Core.snapshot(5, 4), 5));
        Entry seven = Entry.noOp(7, 4);
        assertThat(written(core.receive(new AppendRequest(A, ME, 4, 6, 4, List.of(seven), 6))))
                .isEqualTo(new WriteBatch(
                        1,
                        null,
                        new LogBase(5, 4, false),
                        WriteBatch.KEEP_ALL,
                        List.of(seven),
                        PROMISED,
                        SalvageFate.ADOPT));
        assertThat(core.raft.status().lastIndex()).isEqualTo(7);
    }

    @Test
    void aConflictingSnapshotRemovesTheIntactEntries() {
        Core core = Core.recovered(new Recovered(log(2, PROMISED, List.of(AFTER_GAP)), Core.snapshot(5, 3), 5));
        WriteBatch first = written(core.tick());
        assertThat(first.base()).isEqualTo(new LogBase(5, 3, true));
        assertThat(first.salvage()).isEqualTo(SalvageFate.DROP);
        assertThat(first.promised()).isEqualTo(PROMISED);
        assertThat(core.raft.status().lastIndex()).isEqualTo(5);
    }

    /** The log 11..12 of term 4 is intact, but the snapshot before it is lost. */
    @Test
    void aLogWithoutItsBeginningWaitsForASnapshot() {
        LogState log = new LogState(TERM_4, 11, 12, 3, List.of(new TermStart(11, 4)), List.of());
        Core core = Core.recovered(new Recovered(log, 0));
        assertThat(core.raft.status().lastIndex()).isZero();
        assertThat(core.raft.status().damage().promised().certain()).isEqualTo(new LogPosition(12, 4));
        expectNothing(core.tick());
        expectPromise(core.receive(new VoteRequest(A, ME, 5, 11, 4)), new VoteResponse(ME, A, 5, false), 1);
        // A leader that still has all entries sends them, and the log starts again from index 1.
        Entry one = Entry.noOp(1, 1);
        WriteBatch first = written(core.receive(new AppendRequest(A, ME, 5, 0, 0, List.of(one), 0)));
        assertThat(first.base()).isEqualTo(new LogBase(0, 0, true));
        assertThat(first.entries()).containsExactly(one);
        assertThat(first.salvage()).isEqualTo(SalvageFate.DROP);
        assertThat(first.promised()).isEqualTo(core.raft.status().damage().promised());
    }

    /** Before the reset, it uses the membership of entry 12. The reset log, which ends at entry 1, does not have it. */
    @Test
    void aResetLogUsesTheInitialMembership() {
        Membership first = Membership.ofVoters(ME, A, B);
        Membership later = Membership.ofVoters(ME, A, NodeId.of(9));
        LogState log =
                new LogState(TERM_4, 11, 12, 3, List.of(new TermStart(11, 4)), List.of(new MembershipAt(12, later)));
        Core core = Core.recovered(new Recovered(log, 0));
        assertThat(core.raft.status().membership()).isEqualTo(new MembershipAt(0, later));
        Effects begun = core.receive(new AppendRequest(A, ME, 5, 0, 0, List.of(Entry.noOp(1, 1)), 0));
        assertThat(begun.membership()).isEqualTo(new MembershipAt(0, first));
        assertThat(core.raft.status().membership()).isEqualTo(new MembershipAt(0, first));
    }

    /** The snapshot is older than the beginning of the log. */
    @Test
    void aLogThatIsResetToAnOldSnapshotUsesItsMembership() {
        Membership later = Membership.ofVoters(ME, A, NodeId.of(9));
        LogState log =
                new LogState(TERM_4, 11, 12, 3, List.of(new TermStart(11, 4)), List.of(new MembershipAt(12, later)));
        SnapshotMeta old = Core.snapshot(5, 1);
        Core core = Core.recovered(new Recovered(log, old, 5));
        assertThat(core.raft.status().membership()).isEqualTo(new MembershipAt(5, later));
        core.receive(new AppendRequest(A, ME, 5, 5, 1, List.of(Entry.noOp(6, 1)), 0));
        assertThat(core.raft.status().membership()).isEqualTo(old.membership());
    }
}
