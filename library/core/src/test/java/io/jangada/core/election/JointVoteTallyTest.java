package io.jangada.core.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.seeds.Seeds;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The result of an election in a joint membership. */
class JointVoteTallyTest {

    private static Membership joint(List<Long> voters, List<Long> outgoing, List<Long> learners) {
        return new Membership(ids(voters), ids(learners), ids(outgoing), new TreeMap<>(), new TreeMap<>());
    }

    private static List<NodeId> ids(List<Long> numbers) {
        return numbers.stream().map(NodeId::of).toList();
    }

    /** An election in one membership. */
    private record Election(Membership membership, VoteTally tally) {
        boolean count(NodeId voter) {
            tally.count(voter);
            return tally.isWon(membership);
        }
    }

    private static Election election(Membership membership) {
        return new Election(membership, new VoteTally());
    }

    @Test
    void aMajorityOfEachPartIsNeeded() {
        Election election = election(joint(List.of(3L, 4L, 5L), List.of(1L, 2L, 3L), List.of(9L)));
        assertThat(election.count(NodeId.of(1))).isFalse();
        assertThat(election.count(NodeId.of(2))).isFalse();
        assertThat(election.count(NodeId.of(9))).isFalse();
        assertThat(election.count(NodeId.of(4))).isFalse();
        assertThat(election.count(NodeId.of(4))).isFalse();
        assertThat(election.count(NodeId.of(5))).isTrue();
    }

    /** It votes until the change is finished. */
    @Test
    void aVoterThatIsBeingDemotedStillVotes() {
        Election election = election(joint(List.of(1L), List.of(1L, 2L), List.of(2L)));
        assertThat(election.count(NodeId.of(1))).isFalse();
        assertThat(election.count(NodeId.of(2))).isTrue();
    }

    private static List<Long> some(SplittableRandom random) {
        List<Long> nodes = new ArrayList<>();
        while (nodes.isEmpty()) {
            for (long node = 1; node <= 7; node++) {
                if (random.nextInt(2) == 0) {
                    nodes.add(node);
                }
            }
        }
        return nodes;
    }

    private static boolean won(List<Long> voters, Set<Long> granted) {
        long yes = voters.stream().filter(granted::contains).count();
        return yes > voters.size() - yes;
    }

    /** Counts again after each vote. Some votes are duplicates, or come from learners and non-members. */
    @Test
    void fiftyThousandElectionsAgreeWithCounting() {
        for (long seed = 0; seed < Seeds.count(50_000); seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            List<Long> voters = some(random);
            List<Long> outgoing = random.nextInt(3) == 0 ? List.of() : some(random);
            Election election = election(joint(voters, outgoing, List.of()));
            Set<Long> granted = new HashSet<>();
            for (int votes = random.nextInt(12); votes > 0; votes--) {
                long voter = random.nextInt(1, 10);
                granted.add(voter);
                boolean expected = won(voters, granted) && (outgoing.isEmpty() || won(outgoing, granted));
                if (election.count(NodeId.of(voter)) != expected) {
                    throw new AssertionError("seed " + seed + ": " + granted);
                }
            }
        }
    }
}
