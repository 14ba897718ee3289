package io.jangada.contract.order;

import static io.jangada.contract.order.SteppedMembers.idOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.error.NotLeaderException;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.TimeoutNow;
import io.jangada.node.LocalNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Calls of {@code proposeAll} on a leader that transfers its leadership. */
class BatchAtTransferTest {
    private final SteppedMembers<Long> members;
    private final LocalNode<Long> leader;
    private final LocalNode<Long> target;

    BatchAtTransferTest(@TempDir Path folder) {
        members = new SteppedMembers<>(folder, () -> (index, term, command) -> index);
        leader = members.leader();
        target = members.followers().get(0);
        members.lost = message -> message instanceof TimeoutNow;
        leader.transferLeadership(idOf(target), Duration.ofSeconds(5));
        members.pass(10);
    }

    @AfterEach
    void close() {
        members.close();
    }

    @ParameterizedTest
    @CsvSource({"1, 50, 10", "3, 3000, 1", "3, 7, 200000"})
    void batchesWaitForTheNextLeaderAndStayTogether(int count, int size, int bytes) {
        List<List<CompletableFuture<Long>>> batches = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            leader.propose(new byte[1]);
            batches.add(leader.proposeAll(Collections.nCopies(size, new byte[bytes])));
        }
        members.pass(10);
        // The second message with many bytes is lost, so the new leader appends its own commands before those.
        AtomicInteger large = new AtomicInteger();
        members.lost = message -> message instanceof ForwardRequest request
                && request.command().length > 1_000
                && large.incrementAndGet() == 2;
        members.passUntil(() -> {
            target.propose(new byte[1]);
            return batches.get(count - 1).get(size - 1).isDone();
        });
        assertThat(target.status().raft().leads()).isTrue();
        for (List<CompletableFuture<Long>> batch : batches) {
            for (int i = 0; i < size; i++) {
                assertThat(batch.get(i)).isCompletedWithValue(batch.get(0).getNow(0L) + i);
            }
        }
    }

    @Test
    void theRestOfABatchFailsIfTheNextLeaderReplicatesOnlyItsStart() {
        List<CompletableFuture<Long>> batch = leader.proposeAll(Collections.nCopies(7, new byte[200_000]));
        // The answer of the new leader is lost, and so is everything after its first append with a part of the batch.
        AtomicBoolean silent = new AtomicBoolean();
        members.lost = message -> message.from().equals(idOf(target))
                && (message instanceof ForwardRequest
                        || silent.get()
                        || (message instanceof AppendRequest append
                                && append.entries().stream().anyMatch(entry -> entry.payload().length == 200_000)
                                && (!append.to().equals(idOf(leader)) || silent.getAndSet(true))));
        members.passUntil(() -> batch.stream().allMatch(CompletableFuture::isDone));
        assertThat(batch.get(0)).isCompleted();
        assertThat(batch.get(6).handle((index, failure) -> failure).join()).isInstanceOf(NotLeaderException.class);
    }

    @ParameterizedTest
    @CsvSource({"5000, 1", "12, 200000"})
    void aBatchThatExceedsOneMessageTakesEffectInOrder(int size, int bytes) {
        List<CompletableFuture<Long>> batch = leader.proposeAll(Collections.nCopies(size, new byte[bytes]));
        members.lost = message -> false;
        members.passUntil(batch.get(size - 1)::isDone);
        assertThat(target.status().raft().leads()).isTrue();
        assertThat(batch.stream().map(result -> result.getNow(0L)).toList())
                .doesNotContain(0L)
                .isSorted();
    }
}
