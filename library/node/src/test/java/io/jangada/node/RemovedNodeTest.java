package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.ReadTimeoutException;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A node that was removed from its group reports this, instead of waiting for a leader. */
class RemovedNodeTest {
    private final Group group = new Group(3, true);
    private final LocalNode<String> leader = group.elect();

    private void remove(LocalNode<String> node) {
        NodeId id = node.status().raft().self();
        CompletableFuture<MembershipAt> removed = group.followerOf(node)
                .changeMembership(MembershipChange.of(new MembershipStep.Remove(id)), Duration.ofSeconds(5));
        group.pass(2_000);
        assertThat(removed).isCompleted();
    }

    private void assertSaysSo(LocalNode<String> node) {
        CompletableFuture<String> command = node.propose(Group.bytes("a"));
        CompletableFuture<Long> read = node.readBarrier();
        group.pass(100);
        String why = "was removed from its group";
        assertThat(Outcome.failureOf(command))
                .isInstanceOf(NotLeaderException.class)
                .hasMessageContaining(why);
        assertThat(Outcome.failureOf(read))
                .isInstanceOf(ReadTimeoutException.class)
                .hasMessageContaining(why);
    }

    @Test
    void aRemovedFollowerRejectsRequestsAtOnce() {
        LocalNode<String> node = group.followerOf(leader);
        remove(node);
        assertSaysSo(node);
    }

    @Test
    void aRemovedLeaderRejectsRequestsAtOnce() {
        remove(leader);
        assertSaysSo(leader);
    }
}
