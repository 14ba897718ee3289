package io.jangada.contract;

import static io.jangada.rig.Outcomes.MINUTE;
import static io.jangada.rig.Outcomes.bytes;
import static io.jangada.rig.Outcomes.change;
import static io.jangada.rig.Outcomes.failure;
import static io.jangada.rig.Outcomes.idOf;
import static io.jangada.rig.Outcomes.propose;
import static io.jangada.rig.Outcomes.until;
import static io.jangada.rig.StableLeader.QUICK;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.api.Witness;
import io.jangada.api.error.ChangeRefusedException;
import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.RaftException;
import io.jangada.contract.ContractNodes.Trio;
import io.jangada.core.model.ChangeRefusal;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The promises of {@code docs/library/first-members.md}. */
@Timeout(180)
final class MembershipContractTest {
    @RegisterExtension
    final ContractNodes nodes = new ContractNodes();

    private static final NodeId FOUR = NodeId.of(4);

    @Test
    void aFollowerReplacesTheLeaderWhichThenRejectsAllRequests() throws Exception {
        Trio<String> group = nodes.trio();
        propose(group.leader(), "a");
        RaftNode<String> added = nodes.joining(4, new WordList());
        Membership changed = change(
                        group.follower(), new MembershipStep.Replace(FOUR, nodes.info(4), idOf(group.leader())))
                .membership();
        assertThat(changed.voters()).containsExactlyInAnyOrder(idOf(group.follower()), idOf(group.third()), FOUR);
        assertThat(changed.learners()).isEmpty();
        assertThat(changed.isJoint()).isFalse();
        assertThat(propose(added, "b")).isEqualTo("a b");
        until(() -> group.leader().status().removed());
        assertThat(group.leader().status().health()).isEqualTo(NodeStatus.Health.RUNNING);
        failure(NotLeaderException.class, group.leader().propose(bytes("c")));
        failure(RaftException.class, group.leader().read(() -> 1));
    }

    @Test
    void aLearnerServesRequestsAndCanBePromotedAndDemoted() throws Exception {
        RaftNode<String> first = nodes.single(new WordList());
        RaftNode<String> learner = nodes.joining(4, new WordList());
        assertThat(change(first, new MembershipStep.AddLearner(FOUR, nodes.info(4)))
                        .membership()
                        .learners())
                .containsExactly(FOUR);
        assertThat(propose(learner, "a")).isEqualTo("a");
        assertThat(nodes.read(learner)).isEqualTo("a");
        assertThat(change(first, new MembershipStep.Promote(FOUR)).membership().voters())
                .contains(FOUR);
        assertThat(change(learner, new MembershipStep.Demote(FOUR)).membership().learners())
                .containsExactly(FOUR);
        learner.close();
        assertThat(propose(first, "b")).isEqualTo("a b");
    }

    @Test
    void theStepsOfAChangeTakeEffectTogetherOrNotAtAll() throws Exception {
        RaftNode<String> node = nodes.single(new WordList());
        MembershipStep add = new MembershipStep.AddLearner(FOUR, nodes.info(4));
        MembershipChange wrong = MembershipChange.of(add, new MembershipStep.Remove(NodeId.of(9)));
        failure(ChangeRefusedException.class, node.changeMembership(wrong, MINUTE));
        assertThat(node.status().raft().currentMembership().members()).containsExactly(NodeId.of(1));
        assertThat(change(node, add, new MembershipStep.AddLearner(NodeId.of(5), nodes.info(5)))
                        .membership()
                        .learners())
                .containsExactlyInAnyOrder(FOUR, NodeId.of(5));
    }

    @Test
    void aChangeWithIfAtIsRefusedAfterAnotherChange() throws Exception {
        RaftNode<String> node = nodes.single(new WordList());
        long index =
                change(node, new MembershipStep.AddLearner(FOUR, nodes.info(4))).index();
        assertThat(node.status().raft().membership().index()).isEqualTo(index);
        MembershipChange remove =
                MembershipChange.of(new MembershipStep.Remove(FOUR)).ifAt(index);
        node.changeMembership(remove, MINUTE).get();
        change(node, new MembershipStep.AddLearner(FOUR, nodes.info(4)));
        assertThat(failure(ChangeRefusedException.class, node.changeMembership(remove, MINUTE))
                        .reason())
                .isEqualTo(ChangeRefusal.INDEX_MISMATCH);
        assertThat(node.status().raft().currentMembership().learners()).containsExactly(FOUR);
    }

    @Test
    void theLeaderTransfersAndAnyMemberCanAskForIt() throws Exception {
        Trio<String> group = nodes.trio();
        failure(NotLeaderException.class, group.follower().transferLeadership(NodeId.NONE, MINUTE));
        assertThat(group.leader().transferLeadership(NodeId.NONE, MINUTE).get())
                .isIn(idOf(group.follower()), idOf(group.third()));
        assertThat(propose(group.leader(), "a")).isEqualTo("a");
        assertThat(group.leader().requestTransfer(idOf(group.leader()), MINUTE).get())
                .isEqualTo(idOf(group.leader()));
        assertThat(propose(group.follower(), "b")).isEqualTo("a b");
    }

    @Test
    void aVoterWithAHigherPriorityGetsTheLeadership() throws Exception {
        RaftNode<String> first = nodes.single(new WordList());
        RaftNode<String> preferred = nodes.joining(4, new WordList());
        change(
                first,
                new MembershipStep.AddVoter(
                        FOUR, new MemberInfo(nodes.address(4), nodes.info(4).priority() + 1, 0)));
        // A leader waits for some election timeouts before it yields.
        List.of(first, preferred).forEach(node -> node.reconfigure(settings -> settings.withTiming(QUICK)));
        until(() -> preferred.status().raft().leads());
        assertThat(propose(first, "a")).isEqualTo("a");
    }

    @Test
    void aWitnessIsPartOfTheQuorumButServesNothingAndStaysAWitness() throws Exception {
        RaftNode<String> first = nodes.single(new WordList());
        RaftNode<String> second = nodes.joining(2, new WordList());
        RaftNode<String> witness = nodes.joining(4, new Witness<String>());
        change(first, new MembershipStep.AddVoter(NodeId.of(2), nodes.info(2)));
        change(first, new MembershipStep.AddVoter(FOUR, MemberInfo.witnessAt(nodes.address(4))));
        failure(RaftException.class, witness.propose(bytes("a")));
        failure(RaftException.class, witness.read(() -> 1));
        MembershipChange full = MembershipChange.of(new MembershipStep.Describe(FOUR, nodes.info(4)));
        assertThat(failure(ChangeRefusedException.class, first.changeMembership(full, MINUTE))
                        .reason())
                .isEqualTo(ChangeRefusal.WITNESS_IS_PERMANENT);
        MembershipChange another =
                MembershipChange.of(new MembershipStep.AddVoter(NodeId.of(5), MemberInfo.witnessAt(nodes.address(5))));
        assertThat(failure(ChangeRefusedException.class, first.changeMembership(another, MINUTE))
                        .reason())
                .isEqualTo(ChangeRefusal.TOO_MANY_WITNESSES);
        second.close();
        assertThat(propose(first, "b")).isEqualTo("b");
    }
}
