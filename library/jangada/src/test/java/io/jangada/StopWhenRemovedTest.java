package io.jangada;

import static io.jangada.rig.Outcomes.MINUTE;
import static io.jangada.rig.Outcomes.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.NodeEvent;
import io.jangada.api.NodeStatus.Health;
import io.jangada.api.RaftNode;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.rig.RealRig;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A removed node closes itself if it was told to. */
@Timeout(120)
class StopWhenRemovedTest {
    @RegisterExtension
    final RealRig rig = RealRig.local();

    private final RaftNode<Long> stays;
    private final RaftNode<Long> leaves;

    StopWhenRemovedTest() throws IOException {
        this.stays = rig.start(builder(1));
        this.leaves = rig.start(builder(2).stopWhenRemoved(true));
    }

    private Jangada<Long> builder(int id) {
        return rig.member(id, 2, (index, term, command) -> index);
    }

    @Test
    void theRemovedNodeClosesItself() throws Exception {
        CompletableFuture<NodeEvent> closed = new CompletableFuture<>();
        leaves.observe(NodeEvent.HealthChanged.class, closed::complete);
        MembershipChange remove = MembershipChange.of(new MembershipStep.Remove(NodeId.of(2)));
        MembershipAt after = get(stays.changeMembership(remove, MINUTE));
        assertThat(after.membership().members()).containsExactly(NodeId.of(1));
        assertThat(get(closed)).isEqualTo(new NodeEvent.HealthChanged(Health.CLOSED, null));
        // The node releases its files, so another one can use the folder after this.
        leaves.close();
        builder(2).start().close();
        assertThat(stays.status().health()).isEqualTo(Health.RUNNING);
    }
}
