package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.BatchingStateMachine;
import io.jangada.core.model.Entry;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Batches of commands, and the memberships between them. */
class BatchingTest {
    private final Group group = new Group(1, true);
    private final List<String> calls = new ArrayList<>();
    private final LocalNode<String> node;
    private int missingResults;

    private final class Batches implements BatchingStateMachine<String> {
        @Override
        public List<String> applyAll(List<Entry> commands) {
            calls.add(commands.size() + " commands");
            return commands.stream()
                    .skip(missingResults)
                    .map(command -> "at " + command.index())
                    .toList();
        }

        @Override
        public void membershipApplied(long index, long term, Membership membership) {
            calls.add(membership.members().size() + " members at " + index);
        }
    }

    BatchingTest() {
        group.otherMachines.put(NodeId.of(1), Batches::new);
        group.restart(NodeId.of(1));
        node = group.elect();
    }

    private List<CompletableFuture<String>> propose(int commands, int bytes) {
        List<CompletableFuture<String>> results = node.proposeAll(Collections.nCopies(commands, new byte[bytes]));
        group.settle();
        return results;
    }

    @Test
    void eachCommandOfABatchGetsItsResult() {
        List<CompletableFuture<String>> results = propose(1_030, 1);
        assertThat(calls).containsExactly("1024 commands", "6 commands");
        for (int i = 0; i < results.size(); i++) {
            assertThat(results.get(i)).isCompletedWithValue("at " + (i + 2));
        }
    }

    @Test
    void largeCommandsEndABatchEarly() {
        assertThat(propose(5, 1 << 18).get(4)).isCompletedWithValue("at 6");
        assertThat(calls).containsExactly("4 commands", "1 commands");
    }

    @Test
    void aMembershipIsAppliedBetweenTheSameCommandsAfterARestart() {
        propose(2, 1);
        MembershipStep add = new MembershipStep.AddLearner(NodeId.of(2), MemberInfo.UNKNOWN);
        CompletableFuture<?> added = node.changeMembership(MembershipChange.of(add), Duration.ofSeconds(1));
        group.settle();
        assertThat(added).isCompleted();
        propose(3, 1);
        assertThat(calls).containsExactly("2 commands", "2 members at 4", "3 commands");
        calls.clear();
        group.restart(NodeId.of(1));
        group.elect();
        assertThat(calls).containsExactly("2 commands", "2 members at 4", "3 commands");
    }

    @Test
    void aMissingResultStopsTheNode() {
        missingResults = 1;
        assertThat(propose(3, 1)).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(node.status().failure()).hasMessageContaining("2 results for 3 commands");
    }
}
