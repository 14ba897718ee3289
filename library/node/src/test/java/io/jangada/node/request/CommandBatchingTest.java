package io.jangada.node.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.config.Options;
import io.jangada.node.Group;
import io.jangada.node.LocalNode;
import io.jangada.node.SnapshotPolicy;
import io.jangada.node.Worker;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Commands wait for a batch only while that is useful, and never for long. */
class CommandBatchingTest {
    private final Group group = new Group(new Group.Setup(1, Options.DEFAULT, SnapshotPolicy.ON_REQUEST));
    private final LocalNode<String> node = group.elect();
    private final Worker loop = node.workers().get(0);
    private final Worker journal = node.workers().get(1);
    private final Worker applier = node.workers().get(2);
    private CompletableFuture<String> latest = new CompletableFuture<>();
    private int signals;

    @BeforeEach
    void beginAWrite() {
        group.settle();
        loop.onWork(() -> signals++);
        for (int i = 0; i < 2; i++) {
            assertThat(proposalWakesTheLoop(1)).isTrue();
            assertThat(appendedInTurn()).isOne();
        }
    }

    private boolean proposalWakesTheLoop(long bytes) {
        signals = 0;
        latest = node.propose(new byte[(int) bytes]);
        return signals > 0;
    }

    private long appendedInTurn() {
        long before = node.status().raft().lastIndex();
        loop.runOnce(group.nowNanos);
        return node.status().raft().lastIndex() - before;
    }

    @Test
    void commandsWaitUntilThePreviousWriteIsDurable() {
        assertThat(proposalWakesTheLoop(1)).isFalse();
        assertThat(proposalWakesTheLoop(1)).isFalse();
        assertThat(appendedInTurn()).isZero();
        journal.runOnce(group.nowNanos);
        assertThat(appendedInTurn()).isEqualTo(2);
    }

    @Test
    void aStalledDiskDelaysCommandsOnlyBriefly() {
        assertThat(proposalWakesTheLoop(1)).isFalse();
        assertThat(loop.runOnce(group.nowNanos)).isEqualTo(group.nowNanos + CommandBatching.MAX_WAIT_NANOS);
        group.nowNanos += CommandBatching.MAX_WAIT_NANOS;
        assertThat(appendedInTurn()).isOne();
    }

    @Test
    void aFullBatchDoesNotWait() {
        assertThat(proposalWakesTheLoop(CommandBatching.FULL_BYTES / 2)).isFalse();
        assertThat(proposalWakesTheLoop(CommandBatching.FULL_BYTES / 2)).isTrue();
        assertThat(appendedInTurn()).isEqualTo(2);
        assertThat(proposalWakesTheLoop(1)).isFalse();
    }

    @Test
    void anOperationEndsTheWait() {
        assertThat(proposalWakesTheLoop(1)).isFalse();
        node.stepDown();
        assertThat(appendedInTurn()).isOne();
    }

    @Test
    void commandsOfCallbacksWakeTheLoopAfterTheLastResult() {
        CompletableFuture<Boolean> woken = latest.thenApply(result -> proposalWakesTheLoop(1));
        journal.runOnce(group.nowNanos);
        loop.runOnce(group.nowNanos);
        applier.runOnce(group.nowNanos);
        assertThat(woken).isCompletedWithValue(false);
        assertThat(signals).isOne();
        assertThat(appendedInTurn()).isOne();
    }
}
