package io.jangada;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.NodeEvent;
import io.jangada.api.NodeStatus.Health;
import io.jangada.api.RaftNode;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A removed node closes itself if it was told to. */
@Timeout(120)
class StopWhenRemovedTest {
    private final LocalNetwork network = new LocalNetwork();
    private final Path folder;
    private final RaftNode<Long> stays;
    private final RaftNode<Long> leaves;

    StopWhenRemovedTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        this.stays = builder(1, 2).start();
        this.leaves = builder(2, 1).stopWhenRemoved(true).start();
    }

    private Jangada<Long> builder(int id, int other) {
        return Jangada.<Long>builder((index, term, command) -> index)
                .self(NodeId.of(id), "localhost:" + (10_000 + id))
                .peer(NodeId.of(other), "localhost:" + (10_000 + other))
                .directory(folder.resolve("node" + id))
                .network(network);
    }

    @AfterEach
    void stop() {
        for (RaftNode<Long> node : List.of(stays, leaves)) {
            node.close();
        }
    }

    private static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(30, TimeUnit.SECONDS);
    }

    @Test
    void theRemovedNodeClosesItself() throws Exception {
        CompletableFuture<NodeEvent> closed = new CompletableFuture<>();
        leaves.observe(NodeEvent.HealthChanged.class, closed::complete);
        MembershipChange remove = MembershipChange.of(new MembershipStep.Remove(NodeId.of(2)));
        MembershipAt after = get(stays.changeMembership(remove, Duration.ofSeconds(20)));
        assertThat(after.membership().members()).containsExactly(NodeId.of(1));
        assertThat(get(closed)).isEqualTo(new NodeEvent.HealthChanged(Health.CLOSED, null));
        // The node releases its files, so another one can use the folder after this.
        leaves.close();
        builder(2, 1).start().close();
        assertThat(stays.status().health()).isEqualTo(Health.RUNNING);
    }
}
