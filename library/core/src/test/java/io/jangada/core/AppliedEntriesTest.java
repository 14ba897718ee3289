package io.jangada.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.config.Limits;
import io.jangada.core.harness.CoreGroup;
import io.jangada.core.harness.CoreNode;
import io.jangada.core.model.LogPosition;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * State machines with a disk of their own may have applied entries that a damaged log has lost. A candidate without
 * these entries must not win.
 */
class AppliedEntriesTest {

    /** Nodes 1 and 2 have applied entries of term 3. Node 3 was disconnected and has an uncommitted entry of term 2. */
    private static CoreGroup group(int common) {
        List<Long> terms = List.of(1L, 1L, 1L).subList(0, common);
        List<Long> stale = List.of(1L, 1L, 1L, 2L).subList(3 - common, 4);
        CoreGroup group = new CoreGroup(3, Limits.DEFAULT, Map.of(1L, terms, 2L, terms, 3L, stale), 2);
        group.nodes().forEach(CoreNode::keepState);
        group.lose(message -> message.to().value() == 3 || message.from().value() == 3);
        CoreNode leader = group.elect(1);
        group.propose(leader);
        group.settle();
        group.pass(200);
        group.nodes().forEach(node -> node.crash(9));
        group.network().clear();
        group.lose(message -> false);
        return group;
    }

    private static boolean hasLeader(CoreGroup group) {
        return group.nodes().stream()
                .anyMatch(node -> !node.isDown() && node.status().leads());
    }

    /** Both logs lose all entries of term 3, as if the power had failed during the write. */
    @Test
    void aGroupWaitsIfOnlyStateMachinesHaveAnEntry() {
        CoreGroup group = group(1);
        for (long id : new long[] {1, 2}) {
            CoreNode node = group.node(id);
            node.disk().loseUnproven(Set.of(2L, 3L));
        }
        group.nodes().forEach(node -> group.restart(node, node.id().value()));
        group.pass(5_000);
        assertThat(hasLeader(group)).isFalse();
        assertThat(group.node(1).status().damage().promised().certain()).isEqualTo(new LogPosition(3, 3));
        assertThat(group.node(1).status().damage().hasGap()).isTrue();
        group.checkLogs();
    }

    /**
     * Node 2 loses an entry in the middle, and its last entries without a trace. Node 1 has all entries but starts
     * later.
     */
    @Test
    void aStaleCandidateIsRejectedUntilACompleteOneIsThere() {
        CoreGroup group = group(3);
        CoreNode two = group.node(2);
        two.disk().truncateAfter(3);
        two.disk().lose(Set.of(2L));
        group.restart(two, 2);
        group.restart(group.node(3), 3);
        group.pass(5_000);
        assertThat(hasLeader(group)).isFalse();
        group.restart(group.node(1), 1);
        group.pass(5_000);
        assertThat(hasLeader(group)).isTrue();
        assertThat(group.node(3).appliedIndex()).isEqualTo(group.node(1).appliedIndex());
        group.checkLogs();
    }
}
