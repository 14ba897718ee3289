package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.NodeEvent;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A node learns of its removal although its log does not show that it is committed. */
class RestartAfterRemovalTest {
    private final Group group = new Group(3, true);
    private final LocalNode<String> leader;
    private final NodeId id;

    RestartAfterRemovalTest() {
        for (NodeId node : group.membership.members()) {
            group.incarnations.put(node, 100 + node.value());
            group.restart(node);
        }
        group.connectAll();
        leader = group.elect();
        group.pass(200);
        id = group.followerOf(leader).status().raft().self();
    }

    private CompletableFuture<MembershipAt> change(MembershipStep step) {
        CompletableFuture<MembershipAt> changed =
                leader.changeMembership(MembershipChange.of(step), Duration.ofSeconds(5));
        group.pass(3_000);
        return changed;
    }

    private void assertLearnsAfterRestart() {
        long term = leader.status().raft().term();
        LocalNode<String> node = group.restart(id);
        group.connectAll();
        List<NodeEvent> events = new ArrayList<>();
        node.observe(NodeEvent.Removed.class, events::add);
        group.pass(2_500);
        assertThat(node.status().removed()).isTrue();
        assertThat(events).hasSize(1);
        CompletableFuture<String> command = node.propose(Group.bytes("a"));
        group.settle();
        assertThat(Outcome.failureOf(command)).hasMessageContaining("was removed from its group");
        assertThat(leader.status().raft().term()).isEqualTo(term);
    }

    @Test
    void withTheRemovalInItsLog() {
        assertThat(change(new MembershipStep.Remove(id))).isCompleted();
        assertLearnsAfterRestart();
    }

    @Test
    void withTheRemovalInItsSnapshot() {
        assertThat(change(new MembershipStep.Remove(id))).isCompleted();
        CompletableFuture<SnapshotMeta> taken = group.node(id.value()).takeSnapshot();
        group.settle();
        assertThat(taken).isCompleted();
        assertLearnsAfterRestart();
    }

    @Test
    void aLearnerThatWasAbsentLearnsItFromAFollower() {
        assertThat(change(new MembershipStep.Demote(id))).isCompleted();
        group.cutOff.add(id);
        assertThat(change(new MembershipStep.Remove(id))).isCompleted();
        group.cutOff.clear();
        loseMessagesOfTheLeaderTo(id);
        assertLearnsAfterRestart();
    }

    @Test
    void aFormerLeaderLearnsItAlthoughItsLogHasALaterUncommittedMembership() {
        NodeId former = leader.status().raft().self();
        group.cutOff.add(former);
        for (int i = 0; i < 5; i++) {
            assertThat(leader.propose(Group.bytes("lost"))).isNotDone();
        }
        group.settle();
        change(new MembershipStep.Demote(id));
        CompletableFuture<MembershipAt> removed = group.elect()
                .changeMembership(MembershipChange.of(new MembershipStep.Remove(former)), Duration.ofSeconds(5));
        group.pass(10_000);
        assertThat(removed).isCompleted();
        assertThat(removed.join().index())
                .isLessThan(leader.status().raft().membership().index());

        group.cutOff.clear();
        group.pass(2_500);

        assertThat(leader.status().removed()).isTrue();
    }

    private void loseMessagesOfTheLeaderTo(NodeId node) {
        group.lost = message -> message.to().equals(node)
                && message.from().equals(leader.status().raft().self());
    }

    @Test
    void aNewMemberDoesNotBelieveAFollowerThatLags() {
        NodeId added = NodeId.of(4);
        group.add(added);
        group.cutOff.add(id);
        assertThat(change(new MembershipStep.AddLearner(added, MemberInfo.UNKNOWN)))
                .isCompleted();
        group.cutOff.addAll(group.membership.members());
        group.cutOff.remove(id);
        LocalNode<String> node = group.restart(added);
        group.connectAll();
        group.pass(3_000);
        assertThat(node.status().removed()).isFalse();
    }

    @Test
    void anUncommittedRemovalDoesNotCount() {
        assertThat(change(new MembershipStep.Demote(id))).isCompleted();
        group.lost = AppendResponse.class::isInstance;
        assertThat(change(new MembershipStep.Remove(id))).isNotDone();
        LocalNode<String> node = group.restart(id);
        group.connectAll();
        group.pass(3_000);
        assertThat(node.status().raft().currentMembership().isMember(id)).isFalse();
        assertThat(node.status().removed()).isFalse();
    }
}
