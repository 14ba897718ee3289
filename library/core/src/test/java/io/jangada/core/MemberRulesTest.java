package io.jangada.core;

import static io.jangada.core.Core.A;
import static io.jangada.core.Core.B;
import static io.jangada.core.Core.ME;
import static io.jangada.core.Core.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.config.Options;
import io.jangada.core.event.Effects;
import io.jangada.core.event.Event;
import io.jangada.core.event.Recovered;
import io.jangada.core.internal.ReplicaIncarnation;
import io.jangada.core.membership.MembershipLog;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.message.ChangeRequest;
import io.jangada.core.message.ChangeResponse;
import io.jangada.core.message.ForwardOutcome;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.FoundingQuery;
import io.jangada.core.message.FoundingReport;
import io.jangada.core.message.FoundingReport.Finding;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.Message;
import io.jangada.core.message.PreVoteResponse;
import io.jangada.core.message.RemovalQuery;
import io.jangada.core.message.RemovalReport;
import io.jangada.core.message.RemovalReport.Source;
import io.jangada.core.message.ReplicaMessage;
import io.jangada.core.message.ReplicaNotice;
import io.jangada.core.message.SnapshotOutcome;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.message.SnapshotResponse;
import io.jangada.core.message.TimeoutNow;
import io.jangada.core.message.VoteRequest;
import io.jangada.core.message.VoteResponse;
import io.jangada.core.model.Entry;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogState;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.RoleName;
import io.jangada.core.model.TermStart;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Single rules about leases, replaced members, removals and strangers, which random runs rarely depend on. */
class MemberRulesTest {
    private static final NodeId OTHER = NodeId.of(4);
    private static final HardState TERM_4 = new HardState(4, NodeId.NONE);
    private static final Membership WITH_ME = Membership.ofVoters(Map.of(ME, folder(11), A, folder(12)));
    private static final Membership WITHOUT_ME = Membership.ofVoters(Map.of(A, folder(12)));

    private static MemberInfo folder(long incarnation) {
        return MemberInfo.UNKNOWN.withIncarnation(incarnation);
    }

    private static List<Message> responses(Effects effects) {
        return effects.promises().stream().map(Effects.Promise::message).toList();
    }

    private static Core leaderWithLease() {
        return Core.settledLeader(Options.DEFAULT.withLeaseReads(true));
    }

    @Test
    void aLeaseBindsAFormerLeaderAndAFollowerInALaterTerm() {
        Core core = leaderWithLease();
        core.now += 5_000 * MS;
        core.step(new Event.StepDown(1));
        assertThat(responses(core.receive(new VoteRequest(B, ME, 6, 9, 5, false))))
                .noneMatch(new VoteResponse(ME, B, 6, true)::equals);
        core.now += 5_000 * MS;
        core.receive(new HeartbeatRequest(A, ME, 7, 1, 0));
        core.receive(AppendResponse.matched(B, ME, 8, 0));
        assertThat(responses(core.receive(new VoteRequest(B, ME, 8, 9, 5, false))))
                .noneMatch(new VoteResponse(ME, B, 8, true)::equals);
    }

    @Test
    void aTransferWaitsForTheLeaseOfARead() {
        Core core = leaderWithLease();
        core.step(new Event.LeaseRead(List.of(1L)));
        assertThat(core.step(new Event.Transfer(2, A, 1_000 * MS)).messages()).noneMatch(TimeoutNow.class::isInstance);
    }

    @Test
    void aReplicaOfAnotherFolderReplacesNoMember() {
        Core core = Core.settledLeader();
        core.step(new Event.PeerConnected(A, 12));
        core.receive(new ReplicaMessage(new ReplicaNotice(A, ME), ReplicaIncarnation.of(99, 1), 0));
        assertThat(matchOfA(core)).isEqualTo(4);
    }

    @Test
    void onlyAPeerWhoseGroupIsKnownIsAskedAboutARemoval() {
        Core core =
                with(new Membership(List.of(ME, A, B), List.of(), List.of(), new TreeMap<>(), new TreeMap<>(), 7), 0);
        core.step(new Event.PeerConnected(A, 0));
        assertThat(core.after(1_000).messages())
                .filteredOn(RemovalQuery.class::isInstance)
                .containsExactly(new RemovalQuery(ME, A));
    }

    @Test
    void aSnapshotThatContradictsEntriesCommittedDuringItsTransferIsRejected() {
        SnapshotRequest request = new SnapshotRequest(A, ME, 4, Core.snapshot(2, 3), 100, new byte[0]);
        Effects effects = with(WITH_ME, 3).step(new Event.ChunkStaged(request, SnapshotOutcome.INSTALLED, 100));
        assertThat(responses(effects))
                .map(response -> ((SnapshotResponse) response).outcome())
                .containsExactly(SnapshotOutcome.REJECTED);
    }

    private static long matchOfA(Core core) {
        return core.raft.progress(core.now).get(0).matchIndex();
    }

    @Test
    void aLeaderForgetsTheLogOfAMemberThatIsAddedAgain() {
        Core core = Core.settledLeader();
        core.step(new Event.ChangeMembership(
                1, MembershipChange.of(new MembershipStep.Remove(A)).forced()));
        for (long index = 5; index <= 6; index++) {
            core.sync();
            core.receive(AppendResponse.matched(B, ME, 5, index));
        }
        core.step(new Event.ChangeMembership(2, MembershipChange.of(new MembershipStep.AddLearner(A, folder(0)))));
        assertThat(core.raft.status().currentMembership().learners()).containsExactly(A);
        assertThat(matchOfA(core)).isZero();
    }

    @Test
    void aLeaderForgetsTheLogOfAReplacedFolder() {
        Core core = Core.settledLeader();
        core.step(new Event.PeerConnected(A, 12));
        core.step(new Event.PeerConnected(A, 12));
        assertThat(matchOfA(core)).isEqualTo(4);
        core.step(new Event.PeerConnected(A, 13));
        assertThat(matchOfA(core)).isZero();
    }

    @Test
    void aLeaderForgetsTheLogAndTheLeaseOfAReplacedReplica() {
        Core core = leaderWithLease();
        core.now += 400 * MS;
        core.propose(1);
        core.sync();
        core.receive(AppendResponse.matched(A, ME, 5, 5));
        core.now += 200 * MS;
        assertThat(core.step(new Event.LeaseRead(List.of(2L))).readReady()).hasSize(1);
        Effects replaced = core.receive(new ReplicaMessage(new ReplicaNotice(A, ME), ReplicaIncarnation.of(12, 1), 0));
        assertThat(replaced.warnings()).singleElement().asString().contains("cannot take part");
        assertThat(matchOfA(core)).isZero();
        assertThat(core.step(new Event.LeaseRead(List.of(3L))).readReady()).isEmpty();
    }

    @Test
    void aStrangerNeitherRaisesTheTermNorProposes() {
        Core core = Core.settledLeader();
        core.receive(AppendResponse.matched(OTHER, ME, 9, 0));
        Core.expectNothing(core.receive(new ForwardRequest(OTHER, ME, 5, 1, Core.COMMAND)));
        core.expectRole(RoleName.LEADER, 5);
    }

    @Test
    void aFollowerIgnoresAChangeThatItMayHaveAppendedAndReportsARejection() {
        Core core = Core.following();
        ChangeRequest request = new ChangeRequest(B, ME, 5, 1, MembershipChange.of(new MembershipStep.Remove(A)));
        assertThat(responses(core.receive(request))).isEmpty();
        assertThat(core.receive(new ChangeResponse(A, ME, 5, 2, ForwardOutcome.NOT_LEADER, null, 0))
                        .refused())
                .hasSize(1);
    }

    /** Returns whether a new node reports its removal after a membership without it, and these two commit indexes. */
    private static boolean seesRemoval(long entryTerm, long firstCommit, long laterCommit) {
        Core core = Core.recovered(Recovered.NOTHING, Membership.NONE);
        core.receive(Core.append(4, 0, 0, firstCommit, Entry.membership(1, entryTerm, WITHOUT_ME)));
        core.sync();
        core.receive(Core.append(4, 1, entryTerm, laterCommit));
        core.after(10_000);
        return core.raft.isRemoved();
    }

    @Test
    void aMembershipShowsARemovalOnlyIfTheNodeSawItsCommit() {
        assertThat(seesRemoval(4, 0, 1)).isTrue();
        assertThat(seesRemoval(4, 1, 1)).as("committed before").isFalse();
        assertThat(seesRemoval(3, 0, 1)).as("of an earlier leader").isFalse();
        assertThat(seesRemoval(4, 0, 2)).as("with later entries").isFalse();
    }

    private static Core with(Membership configured, long commitIndex, MembershipAt... entries) {
        LogState log = new LogState(TERM_4, 1, 3, 0, List.of(new TermStart(1, 4)), List.of(entries));
        return Core.recovered(new Recovered(log, commitIndex), configured, 11);
    }

    private static boolean believes(Core core, long term, long index, Source source) {
        core.step(new Event.PeerConnected(A, 12));
        core.after(1_000);
        core.receive(new RemovalReport(A, ME, term, index, source));
        return core.raft.isRemoved();
    }

    @Test
    void aReportCountsOnlyIfItIsLaterThanTheAddition() {
        MembershipAt added = new MembershipAt(2, WITH_ME);
        assertThat(believes(with(Membership.NONE, 0, added), 4, 3, Source.NON_LEADER))
                .isTrue();
        assertThat(believes(with(Membership.NONE, 0, added), 4, 2, Source.LEADER))
                .isFalse();
        assertThat(believes(with(Membership.NONE, 0, added), 5, 1, Source.LEADER))
                .isTrue();
        assertThat(believes(with(Membership.NONE, 0, added, new MembershipAt(3, WITHOUT_ME)), 4, 3, Source.NON_LEADER))
                .isTrue();
        assertThat(believes(with(WITH_ME, 0), 4, 3, Source.NON_LEADER)).isFalse();
        assertThat(believes(with(WITH_ME, 0), 4, 3, Source.LEADER)).isFalse();
    }

    private static Finding findingOf(Core core) {
        Effects effects = core.receive(new FoundingQuery(OTHER, ME));
        return ((FoundingReport) (effects.messages().isEmpty() ? responses(effects) : effects.messages()).get(0))
                .finding();
    }

    @Test
    void eachEntryShowsThatTheGroupExistsButOnlyACommittedOneRejects() {
        MembershipAt changed = new MembershipAt(2, WITH_ME);
        assertThat(findingOf(with(WITH_ME, 0))).isEqualTo(Finding.GROUP_EXISTS);
        assertThat(findingOf(with(WITH_ME, 0, changed))).isEqualTo(Finding.GROUP_EXISTS);
        assertThat(findingOf(with(WITH_ME, 2, changed))).isEqualTo(Finding.REJECTED);
    }

    /** Returns whether a leader may remove the two voters that have entry 5, and keep a witness and a lagging voter. */
    private static boolean shrinksToAWitness(long matchOfWitness) {
        NodeId witness = NodeId.of(5);
        MemberInfo full = MemberInfo.UNKNOWN;
        Core core = with(
                Membership.ofVoters(Map.of(ME, full, A, full, B, full, OTHER, full, witness, MemberInfo.witnessAt(""))),
                0);
        core.timeOut();
        List.of(A, B).forEach(node -> core.receive(new PreVoteResponse(node, ME, 5, 4, true)));
        core.sync();
        List.of(A, B).forEach(node -> core.receive(new VoteResponse(node, ME, 5, true)));
        core.propose(1);
        core.sync();
        List.of(B, OTHER).forEach(node -> core.receive(AppendResponse.matched(node, ME, 5, 5)));
        core.receive(AppendResponse.matched(A, ME, 5, 4));
        core.receive(AppendResponse.matched(witness, ME, 5, matchOfWitness));
        MembershipChange change = MembershipChange.of(new MembershipStep.Remove(B), new MembershipStep.Remove(OTHER));
        return core.step(new Event.ChangeMembership(2, change)).changesRefused().isEmpty();
    }

    @Test
    void aWitnessThatLagsMayStillSkipAllCommittedEntries() {
        assertThat(shrinksToAWitness(5)).isTrue();
        assertThat(shrinksToAWitness(4)).isFalse();
    }

    @Test
    void compactionKeepsTheMembershipOfItsIndexAndAResetNone() {
        MembershipAt first = new MembershipAt(2, WITH_ME);
        MembershipLog log =
                new MembershipLog(new MembershipAt(0, WITHOUT_ME), List.of(first, new MembershipAt(5, WITHOUT_ME)));
        log.compactTo(2);
        assertThat(List.of(log.at(0), log.at(4))).containsOnly(first);
        log.resetTo(first);
        assertThat(log.previous()).isEqualTo(WITH_ME);
    }
}
