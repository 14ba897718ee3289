package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.StateSnapshot;
import io.jangada.core.RaftStatus;
import io.jangada.core.model.SnapshotMeta;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Released programs can still call the deprecated {@code replaceBy}. Reflection avoids the compiler's warning. */
class StateReplacementTest {
    @Test
    void anOnlyVoterContinuesWithTheStoredSnapshot() throws IOException, ReflectiveOperationException {
        Group group = new Group(1, true);
        LocalNode<String> node = group.elect();
        RaftStatus status = node.status().raft();
        Group.RecordingMachine other = new Group.RecordingMachine();
        other.applied.add("restored");
        try (StateSnapshot state = other.snapshot().orElseThrow()) {
            SnapshotMeta stored = group.snapshots(status.self()).take(100, status.term(), status.membership(), state);
            LocalNode.class.getMethod("replaceBy", SnapshotMeta.class).invoke(node, stored);
        }
        group.pass(5_000);
        CompletableFuture<String> next = node.propose(Group.bytes("next"));
        group.settle();
        assertThat(next).isCompletedWithValue("next#2");
    }
}
