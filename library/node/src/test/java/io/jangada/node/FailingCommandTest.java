package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.NodeStatus.Health;
import io.jangada.api.ReadLevel;
import io.jangada.api.error.NodeFailedException;
import io.jangada.core.model.NodeId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * A command that the state machine fails on stops every node, again at each start. Each exception names the command and
 * the way out.
 */
class FailingCommandTest {
    private static final NodeId FIRST = NodeId.of(1);

    private final Group group = new Group(1, true);
    private final LocalNode<String> node = group.elect();

    private static void assertNamesTheCommand(LocalNode<String> failed) {
        assertThat(failed.status().health()).isEqualTo(Health.FAILED);
        List<CompletableFuture<?>> answers =
                List.of(failed.takeSnapshot(), failed.read(ReadLevel.LOCAL, () -> 1), failed.propose(Group.bytes("b")));
        failed.workers().forEach(worker -> worker.runOnce(0));
        assertThat(answers)
                .allSatisfy(answer -> assertThat(Outcome.failureOf(answer))
                        .isInstanceOf(NodeFailedException.class)
                        .hasMessageContaining("the command at index 2 (term 1, 6 bytes)")
                        .hasMessageContaining(
                                "upgrade this node. Otherwise correct the state machine so that it returns a result")
                        .hasCauseInstanceOf(AssertionError.class));
    }

    @Test
    void eachExceptionNamesTheCommandEvenAfterARestart() {
        group.machine(FIRST).durable = true;
        group.machine(FIRST).failWith = new AssertionError("a bug of the state machine");
        CompletableFuture<String> poison = node.propose(Group.bytes("poison"));
        group.settle();
        assertThat(poison).isCompletedExceptionally();
        assertNamesTheCommand(node);
        LocalNode<String> again = group.restart(FIRST);
        group.pass(2_000);
        assertNamesTheCommand(again);
        group.machine(FIRST).failWith = null;
        LocalNode<String> repaired = group.restart(FIRST);
        group.pass(2_000);
        assertThat(repaired.status().health()).isEqualTo(Health.RUNNING);
        assertThat(group.machine(FIRST).applied).containsExactly("poison");
    }
}
