package io.jangada;

import static io.jangada.rig.Outcomes.change;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.NodeEvent;
import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.rig.RealRig;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A removed node that starts again with its folder, over TCP. */
@Timeout(120)
class RemovedFolderTest {
    @RegisterExtension
    final RealRig rig = RealRig.overTcp();

    private Jangada<String> builder(int id) {
        return rig.node(id, new Lines());
    }

    /** Also waits for the leader's own change that stores the incarnation, because it would block the next change. */
    private static void addLearner(RaftNode<String> leader, NodeId learner, String address) throws Exception {
        CompletableFuture<Membership> stored = new CompletableFuture<>();
        leader.observe(NodeEvent.MembershipChanged.class, event -> {
            Membership members = event.membership().membership();
            if (members.isLearner(learner) && members.infoOf(learner).incarnation() != 0) {
                stored.complete(members);
            }
        });
        change(leader, new MembershipStep.AddLearner(learner, MemberInfo.at(address)));
        stored.get();
        // This command commits all earlier entries.
        leader.propose(new byte[1]).get();
    }

    @Test
    void itLearnsOfARemovalDuringItsAbsence() throws Exception {
        try (RaftNode<String> stays = builder(1).start()) {
            try (RaftNode<String> leaves = builder(2).join().start()) {
                stays.readBarrier().get();
                addLearner(stays, NodeId.of(2), rig.address(2));
                leaves.readBarrier().get();
            }
            change(stays, new MembershipStep.Remove(NodeId.of(2)));
        }
        try (RaftNode<String> leaves = builder(2).join().stopWhenRemoved(true).start()) {
            CompletableFuture<NodeEvent> closed = new CompletableFuture<>();
            leaves.observe(NodeEvent.HealthChanged.class, closed::complete);
            try (RaftNode<String> stays = builder(1).start()) {
                assertThat(closed.get()).isEqualTo(new NodeEvent.HealthChanged(NodeStatus.Health.CLOSED, null));
                assertThat(leaves.status().removed()).isTrue();
                assertThat(stays.status().removed()).isFalse();
            }
        }
    }
}
