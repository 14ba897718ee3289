package io.jangada.contract;

import static io.jangada.rig.Outcomes.MINUTE;
import static io.jangada.rig.Outcomes.bytes;
import static io.jangada.rig.Outcomes.failure;
import static io.jangada.rig.Outcomes.idOf;
import static io.jangada.rig.Outcomes.propose;
import static io.jangada.rig.StableLeader.QUICK;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.RaftNode;
import io.jangada.api.ResultAt;
import io.jangada.contract.ContractNodes.Trio;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.NodeId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The promises of {@code docs/library/requests.md}. */
@Timeout(180)
final class ProposalsContractTest {
    @RegisterExtension
    final ContractNodes nodes = new ContractNodes();

    @Test
    void aCommandReturnsTheResultOfTheLocalStateMachine() throws Exception {
        Trio<NodeId> group = nodes.trio(id -> (index, term, command) -> NodeId.of(id));
        for (RaftNode<NodeId> node : group.all()) {
            assertThat(propose(node, "a")).isEqualTo(idOf(node));
        }
    }

    @Test
    void thePositionOfACommandIsTheOneThatApplyGets() throws Exception {
        Trio<LogPosition> group = nodes.trio(id -> (index, term, command) -> new LogPosition(index, term));
        for (RaftNode<LogPosition> node : group.all()) {
            ResultAt<LogPosition> result = node.proposeForPosition(bytes("a")).get();
            assertThat(result.position()).isEqualTo(result.result());
            CompletableFuture<LogPosition> reported = new CompletableFuture<>();
            assertThat(node.propose(bytes("b"), reported::complete).get()).isEqualTo(reported.get());
        }
    }

    @Test
    void aBarrierWaitsForSingleCommandsAndBatchesInTheOrderOfTheirCalls() throws Exception {
        RaftNode<String> follower = nodes.trio().follower();
        CompletableFuture<String> first = follower.propose(bytes("a"));
        List<CompletableFuture<String>> batch = follower.proposeAll(List.of(bytes("b"), bytes("c")));
        CompletableFuture<ResultAt<String>> last = follower.proposeForPosition(bytes("d"));
        long applied = follower.barrier(MINUTE).get();
        assertThat(nodes.state(follower).text()).isEqualTo("a b c d");
        assertThat(List.of(first.get(), batch.get(0).get(), batch.get(1).get())).containsExactly("a", "a b", "a b c");
        assertThat(applied).isGreaterThanOrEqualTo(last.get().position().index());
    }

    @Test
    void aNodeHoldsACommandUntilItHasALeader() throws Exception {
        RaftNode<String> first = nodes.startMember(1, new WordList(), builder -> builder.timing(QUICK));
        CompletableFuture<String> held = first.propose(bytes("a"));
        nodes.startMember(2, new WordList(), builder -> builder.timing(QUICK));
        nodes.startMember(3, new WordList(), builder -> builder.timing(QUICK));
        assertThat(held.get()).isEqualTo("a");
    }

    @Test
    void aCallbackCanProposeButCannotWaitForItsNode() throws Exception {
        RaftNode<String> node = nodes.single(new WordList());
        assertThat(node.propose(bytes("a"))
                        .thenCompose(result -> node.propose(bytes("b")))
                        .get())
                .isEqualTo("a b");
        failure(
                IllegalStateException.class,
                node.read(() -> node.propose(bytes("c")).join()));
        assertThat(propose(node, "d")).endsWith("d");
    }
}
