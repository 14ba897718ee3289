package io.jangada.core.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.config.RaftConfig;
import io.jangada.core.event.Recovered;
import io.jangada.core.log.RaftLog;
import io.jangada.core.log.RaftLogs;
import io.jangada.core.log.WriteStream;
import io.jangada.core.membership.MembershipLog;
import io.jangada.core.message.PreVoteRequest;
import io.jangada.core.message.VoteRequest;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.LogState;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.Promised;
import io.jangada.core.model.TermStart;
import io.jangada.core.repair.LogDamage;
import io.jangada.seeds.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class VoteRulesTest {
    private static final NodeId ME = NodeId.of(1);
    private static final NodeId A = NodeId.of(2);
    private static final NodeId B = NodeId.of(3);

    private static LogDamage undamaged(RaftLog log) {
        return damage(Recovered.NOTHING, log);
    }

    private static LogDamage damage(Recovered recovered, RaftLog log) {
        MembershipLog memberships = new MembershipLog(new MembershipAt(0, Membership.NONE), List.of());
        return new LogDamage(RaftConfig.of(ME, Membership.NONE), recovered, log, new WriteStream(log), memberships);
    }

    private static boolean vote(NodeId votedFor, RaftLog log, long lastIndex, long lastTerm) {
        return VoteRules.vote(
                new HardState(5, votedFor), log, undamaged(log), new VoteRequest(A, ME, 5, lastIndex, lastTerm));
    }

    @Test
    void theTable() {
        RaftLog log = RaftLogs.of(1, 1, 3);
        assertThat(vote(NodeId.NONE, log, 3, 3)).isTrue();
        assertThat(vote(A, log, 3, 3)).isTrue();
        assertThat(vote(B, log, 3, 3)).isFalse();
        assertThat(vote(NodeId.NONE, log, 2, 3)).isFalse();
        assertThat(vote(NodeId.NONE, log, 4, 3)).isTrue();
        assertThat(vote(NodeId.NONE, log, 1, 4)).isTrue();
        assertThat(vote(NodeId.NONE, log, 900, 2)).isFalse();
    }

    @Test
    void fiftyThousandCasesAgreeWithThePaper() {
        for (long seed = 0; seed < Seeds.count(50_000); seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            List<Long> terms = new ArrayList<>();
            long term = 1;
            for (int more = random.nextInt(5); more > 0; more--) {
                term += random.nextInt(2);
                terms.add(term);
            }
            long myTerm = random.nextInt(1, 8);
            NodeId votedFor = List.of(NodeId.NONE, A, B).get(random.nextInt(3));
            long asked = random.nextInt(1, 8);
            long lastIndex = random.nextInt(6);
            long lastTerm = random.nextInt(6);
            boolean live = random.nextBoolean();
            RaftLog log = RaftLogs.of(terms);
            HardState state = new HardState(myTerm, votedFor);
            long mineTerm = terms.isEmpty() ? 0 : terms.get(terms.size() - 1);
            // §5.4.1: the term of the last entry decides, then its index.
            boolean upToDate = lastTerm > mineTerm || (lastTerm == mineTerm && lastIndex >= terms.size());
            boolean expected = asked == myTerm && !votedFor.equals(B) && upToDate;
            boolean expectedPre = !live && asked > myTerm && upToDate;
            boolean vote =
                    VoteRules.vote(state, log, undamaged(log), new VoteRequest(A, ME, asked, lastIndex, lastTerm));
            boolean pre = VoteRules.preVote(
                    state, log, undamaged(log), new PreVoteRequest(A, ME, asked, lastIndex, lastTerm), live);
            if (vote != expected || pre != expectedPre) {
                throw new AssertionError("seed " + seed);
            }
        }
    }

    private record Damaged(RaftLog log, LogDamage damage) {
        boolean own() {
            return VoteRules.own(log, damage);
        }
    }

    private static Damaged damaged(long lastIndex, Promised promised) {
        List<TermStart> terms = List.of(new TermStart(1, 2));
        LogState state =
                new LogState(new HardState(5, NodeId.NONE), 1, lastIndex, 0, terms, List.of(), promised, List.of());
        Recovered recovered = new Recovered(state, 0);
        RaftLog log = new RaftLog(recovered, 1_000);
        return new Damaged(log, damage(recovered, log));
    }

    private static boolean asked(Damaged node, long lastIndex, long lastTerm) {
        HardState free = new HardState(5, NodeId.NONE);
        boolean vote = VoteRules.vote(free, node.log(), node.damage(), new VoteRequest(A, ME, 5, lastIndex, lastTerm));
        assertThat(VoteRules.preVote(
                        free, node.log(), node.damage(), new PreVoteRequest(A, ME, 6, lastIndex, lastTerm), false))
                .isEqualTo(vote);
        return vote;
    }

    /**
     * The log has the entries 1 to 4 of term 2. Entries up to 6 of term 3 were durable, and an unfinished write reached
     * entry 8.
     */
    @Test
    void aDamagedNodeVotesAsIfItHadItsAcknowledgedEntries() {
        Damaged log = damaged(4, new Promised(new LogPosition(6, 3), new LogPosition(8, 3)));
        assertThat(asked(log, 4, 2)).isFalse();
        assertThat(asked(log, 900, 2)).isFalse();
        assertThat(asked(log, 5, 3)).isFalse();
        assertThat(asked(log, 6, 3)).isTrue();
        assertThat(asked(log, 7, 3)).isTrue();
        assertThat(asked(log, 8, 3)).isTrue();
        assertThat(asked(log, 1, 4)).isTrue();
        assertThat(log.own()).isFalse();
    }

    @Test
    void anUnfinishedWriteDoesNotCountInVotes() {
        Damaged log = damaged(4, new Promised(new LogPosition(4, 2), new LogPosition(5, 2)));
        assertThat(log.own()).isTrue();
        assertThat(asked(log, 3, 2)).isFalse();
        assertThat(asked(log, 4, 2)).isTrue();
        assertThat(asked(log, 5, 2)).isTrue();
        assertThat(damaged(5, Promised.NOTHING).own()).isTrue();
    }

    @Test
    void theTallyCountsEachVoterOnceAndNoNonMembers() {
        Membership five = Membership.ofVoters(ME, A, B, NodeId.of(4), NodeId.of(5));
        VoteTally tally = new VoteTally();
        for (NodeId voter : List.of(A, A, A, NodeId.of(9), B)) {
            tally.count(voter);
            assertThat(tally.isWon(five)).isFalse();
        }
        tally.count(ME);
        assertThat(tally.isWon(five)).isTrue();
    }
}
