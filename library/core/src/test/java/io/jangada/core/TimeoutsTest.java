package io.jangada.core;

import static io.jangada.core.Core.A;
import static io.jangada.core.Core.B;
import static io.jangada.core.Core.ME;
import static io.jangada.core.Core.MS;
import static io.jangada.core.Core.expectMessages;
import static io.jangada.core.Core.expectNothing;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.config.Limits;
import io.jangada.core.config.Options;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.config.Timing;
import io.jangada.core.election.ElectionTimer;
import io.jangada.core.event.Effects;
import io.jangada.core.event.Event;
import io.jangada.core.event.Recovered;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.message.Message;
import io.jangada.core.message.PreVoteRequest;
import io.jangada.core.message.PreVoteResponse;
import io.jangada.core.model.Entry;
import io.jangada.core.model.LogState;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.RoleName;
import io.jangada.core.protocol.Raft;
import io.jangada.seeds.Seeds;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The timeouts of a starting node, and the waits between requests to nodes that do not answer. */
class TimeoutsTest {
    private static final Membership THREE = Membership.ofVoters(ME, A, B);
    private static final Message[] PRE_VOTES = {new PreVoteRequest(ME, A, 5, 3, 4), new PreVoteRequest(ME, B, 5, 3, 4)};

    /** Returns the random timeouts of a {@link Core} in the same order. */
    private final ElectionTimer timeouts = timer(7);

    private static ElectionTimer timer(long seed) {
        return new ElectionTimer(Timing.DEFAULT, new SplittableRandom(seed));
    }

    private static long firstDeadline(long seed, Membership membership, boolean leases) {
        Options options = Options.DEFAULT.withLeaseReads(leases).withEarlyStart(true);
        RaftConfig config = new RaftConfig(ME, membership, Timing.DEFAULT, Limits.DEFAULT, options);
        return Raft.start(config, new Recovered(LogState.EMPTY, 0), seed, 0).nextDeadline();
    }

    @Test
    void aStartingNodeWaitsOnlyForTheRandomPartOfTheTimeout() {
        for (long seed = 1; seed <= Seeds.count(50); seed++) {
            long wait = timer(seed).electionTimeoutNanos();
            assertThat(firstDeadline(seed, THREE, false))
                    .isEqualTo(wait - 500 * MS)
                    .isBetween(0L, 500 * MS);
        }
    }

    @Test
    void withLeasesAStartingNodeWaitsForTheWholeTimeout() {
        for (long seed = 1; seed <= Seeds.count(50); seed++) {
            assertThat(firstDeadline(seed, THREE, true)).isEqualTo(timer(seed).electionTimeoutNanos());
        }
    }

    @Test
    void aSingleNodeWaitsOnlyWithLeases() {
        Membership alone = Membership.ofVoters(ME);
        assertThat(firstDeadline(1, alone, false)).isZero();
        assertThat(firstDeadline(1, alone, true)).isEqualTo(500 * MS);
    }

    @Test
    void aStartingNodeLetsHigherPrioritiesGoFirst() {
        MemberInfo preferred = new MemberInfo("", 1, 0);
        Membership other = Membership.ofVoters(Map.of(ME, new MemberInfo("", 0, 0), A, preferred));
        Membership itself = Membership.ofVoters(Map.of(ME, preferred, A, new MemberInfo("", 0, 0)));
        long wait = timer(3).electionTimeoutNanos();
        assertThat(firstDeadline(3, other, false)).isEqualTo(wait);
        assertThat(firstDeadline(3, itself, false)).isEqualTo(wait - 500 * MS);
    }

    @Test
    void afterTheStartTheWholeTimeoutApplies() {
        Core core = Core.following();
        timeouts.electionTimeoutNanos();
        assertThat(core.raft.nextDeadline()).isEqualTo(core.now + timeouts.electionTimeoutNanos());
    }

    /** Returns a pre-candidate that has asked once. {@code timeouts} returns its next waits. */
    private Core asking() {
        Core core = Core.preCandidate();
        timeouts.electionTimeoutNanos();
        assertThat(core.raft.nextDeadline()).isEqualTo(core.now + timeouts.preVoteRetryNanos());
        return core;
    }

    /** Expects that the node asks again at its deadline, and then waits for this time. */
    private static void expectPreVotes(Core core, long waitNanos) {
        expectMessages(core.timeOut(), PRE_VOTES);
        core.expectRole(RoleName.PRE_CANDIDATE, 4);
        assertThat(core.raft.nextDeadline()).isEqualTo(core.now + waitNanos);
    }

    @Test
    void withoutAnswersTheWaitDoublesUpToTheLongestTimeout() {
        Core core = asking();
        expectPreVotes(core, 2 * timeouts.preVoteRetryNanos());
        expectPreVotes(core, 4 * timeouts.preVoteRetryNanos());
        for (int i = 0; i < 100; i++) {
            timeouts.preVoteRetryNanos();
            expectPreVotes(core, 1_000 * MS);
        }
    }

    @Test
    void withAWideRangeOfTimeoutsTheWaitDoublesFourTimes() {
        Timing timing = Timing.ofMillis(50, 500, 60_000);
        RaftConfig config = new RaftConfig(ME, THREE, timing, Limits.DEFAULT, Options.DEFAULT);
        Raft raft = Raft.start(config, new Recovered(LogState.EMPTY, 0), 7, 0);
        ElectionTimer waits = new ElectionTimer(timing, new SplittableRandom(7));
        waits.electionTimeoutNanos();
        for (int request = 0; request < 70; request++) {
            long now = raft.nextDeadline();
            raft.step(new Event.Tick(), now, new Effects());
            long wait = waits.preVoteRetryNanos() << Math.min(request, 4);
            assertThat(raft.nextDeadline()).as("request %d", request).isEqualTo(now + wait);
        }
    }

    @Test
    void anyAnswerResetsTheWait() {
        Core core = asking();
        expectPreVotes(core, 2 * timeouts.preVoteRetryNanos());
        expectPreVotes(core, 4 * timeouts.preVoteRetryNanos());
        long deadline = core.raft.nextDeadline();
        expectNothing(core.receive(new PreVoteResponse(A, ME, 5, 4, false)));
        assertThat(core.raft.nextDeadline()).isEqualTo(deadline);
        expectPreVotes(core, timeouts.preVoteRetryNanos());
        expectPreVotes(core, 2 * timeouts.preVoteRetryNanos());
    }

    @Test
    void aNewConnectionResetsTheWait() {
        Core core = asking();
        // The first wait is the shortest possible one.
        long deadline = core.raft.nextDeadline();
        expectNothing(core.step(new Event.PeerConnected(A)));
        assertThat(core.raft.nextDeadline()).isEqualTo(deadline);
        expectPreVotes(core, 2 * timeouts.preVoteRetryNanos());
        expectPreVotes(core, 4 * timeouts.preVoteRetryNanos());
        core.now += MS;
        expectNothing(core.step(new Event.PeerConnected(A)));
        assertThat(core.raft.nextDeadline()).isEqualTo(core.now + timeouts.preVoteRetryNanos());
        // A second connection does not extend it.
        deadline = core.raft.nextDeadline();
        core.now += MS;
        expectNothing(core.step(new Event.PeerConnected(B)));
        assertThat(core.raft.nextDeadline()).isEqualTo(deadline);
        expectPreVotes(core, timeouts.preVoteRetryNanos());
    }

    @Test
    void lettingARivalGoFirstDoesNotExtendTheWait() {
        Core core = asking();
        core.receive(new PreVoteRequest(B, ME, 5, 3, 4));
        assertThat(core.raft.nextDeadline()).isEqualTo(core.now + 2 * timeouts.preVoteRetryNanos());
        expectPreVotes(core, 2 * timeouts.preVoteRetryNanos());
    }

    /** Returns a leader whose first entry A has acknowledged. B has not answered for nearly an election timeout. */
    private static Core leaderWithASilentFollower() {
        Core core = Core.leader();
        core.sync();
        core.receive(AppendResponse.matched(A, ME, 5, 4));
        for (long round = 1; round < 10; round++) {
            expectMessages(core.after(50), probe(B), heartbeat(A, round, 4), heartbeat(B, round, 0));
            core.receive(new HeartbeatResponse(A, ME, 5, round, 4));
        }
        return core;
    }

    private static AppendRequest probe(NodeId node) {
        return new AppendRequest(ME, node, 5, 3, 4, List.of(), 4);
    }

    private static HeartbeatRequest heartbeat(NodeId node, long round, long commit) {
        return new HeartbeatRequest(ME, node, 5, round, commit);
    }

    @Test
    void aSilentFollowerGetsOnlyHeartbeatsUntilItAnswers() {
        Core core = leaderWithASilentFollower();
        for (long round = 10; round < 30; round++) {
            expectMessages(core.after(50), heartbeat(A, round, 4), heartbeat(B, round, 0));
            core.receive(new HeartbeatResponse(A, ME, 5, round, 4));
        }
        expectMessages(core.receive(new HeartbeatResponse(B, ME, 5, 29, 3)), probe(B));
        expectNothing(core.receive(new HeartbeatResponse(B, ME, 5, 29, 3)));
        // It is reachable, so lost appends are repeated with each heartbeat.
        expectMessages(core.after(50), probe(B), heartbeat(A, 30, 4), heartbeat(B, 30, 0));
        expectMessages(
                core.receive(AppendResponse.matched(B, ME, 5, 3)),
                new AppendRequest(ME, B, 5, 3, 4, List.of(Entry.noOp(4, 5)), 4));
    }

    @Test
    void aNewConnectionEndsTheSilenceOfAFollower() {
        Core core = leaderWithASilentFollower();
        expectMessages(core.after(50), heartbeat(A, 10, 4), heartbeat(B, 10, 0));
        expectMessages(
                core.step(new Event.PeerConnected(B)), new AppendRequest(ME, B, 5, 3, 4, List.of(Entry.noOp(4, 5)), 4));
    }

    @Test
    void aHeartbeatResponseRepeatsOnlyOverdueAppends() {
        Core core = Core.leader();
        core.sync();
        core.receive(AppendResponse.matched(A, ME, 5, 4));
        core.after(50);
        expectNothing(core.receive(new HeartbeatResponse(B, ME, 5, 1, 3)));
    }
}
