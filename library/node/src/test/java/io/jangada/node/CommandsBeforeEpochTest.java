package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.membership.Epochs;
import io.jangada.core.message.ForwardResponse;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.model.NodeId;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class CommandsBeforeEpochTest {
    /** The snapshot of the epoch would hide whether the leader has appended a forwarded command. */
    @Test
    void aCommandHasItsResultEvenIfNoRejectionArrivesBeforeTheEpoch() {
        Group group = new Group(3, true);
        long today = Instant.parse("2027-01-01T00:00:00Z").toEpochMilli();
        for (long id = 1; id <= 3; id++) {
            group.skewMillis.put(NodeId.of(id), today);
            // The first election after a restore skips as many terms.
            group.redeliver(new HeartbeatRequest(NodeId.of(id % 3 + 1), NodeId.of(id), Epochs.skippedTerms(0), 1, 0));
        }
        group.pass(100);
        List.copyOf(group.nodes.keySet()).forEach(group::restart);
        group.lost = message ->
                message instanceof ForwardResponse && message.term() > 0 && !Epochs.isInEpoch(message.term());

        List<CompletableFuture<String>> results = group.nodes.values().stream()
                .map(node -> node.propose(Group.bytes("at " + Group.idOf(node))))
                .toList();
        group.passUntil(() -> results.stream().allMatch(CompletableFuture::isDone));

        assertThat(results).allSatisfy(result -> assertThat(result.join()).startsWith("at "));
        assertThat(group.node(1).status().raft().term()).matches(Epochs::isInEpoch);
        assertThat(group.machine(NodeId.of(1)).applied)
                .isSubsetOf("at 1", "at 2", "at 3")
                .doesNotHaveDuplicates();
    }
}
