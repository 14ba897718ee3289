package io.jangada.node;

import static io.jangada.node.Group.idOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.error.NotLeaderException;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.TimeoutNow;
import io.jangada.core.model.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Calls of {@code proposeAll} on a leader that transfers its leadership. */
class BatchAtTransferTest {
    private final Group group = new Group(3, true);
    private final LocalNode<String> leader;
    private final LocalNode<String> target;

    BatchAtTransferTest() {
        for (NodeId id : group.membership.members()) {
            group.otherMachines.put(id, () -> (index, term, command) -> Long.toString(index));
            group.restart(id);
        }
        group.connectAll();
        leader = group.elect();
        target = group.followerOf(leader);
        group.pass(200);
        group.lost = message -> message instanceof TimeoutNow;
        leader.transferLeadership(idOf(target), Duration.ofSeconds(5));
        group.pass(10);
    }

    private static long indexOf(CompletableFuture<String> result) {
        return Long.parseLong(result.getNow("0"));
    }

    @ParameterizedTest
    @CsvSource({"1, 50, 10", "3, 3000, 1", "3, 7, 200000"})
    void batchesWaitForTheNextLeaderAndStayTogether(int count, int size, int bytes) {
        List<List<CompletableFuture<String>>> batches = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            leader.propose(new byte[1]);
            batches.add(leader.proposeAll(Collections.nCopies(size, new byte[bytes])));
        }
        group.pass(10);
        // The second message with many bytes is lost, so the new leader appends its own commands before those.
        AtomicInteger large = new AtomicInteger();
        group.lost = message -> message instanceof ForwardRequest request
                && request.command().length > 1_000
                && large.incrementAndGet() == 2;
        group.passUntil(() -> {
            target.propose(new byte[1]);
            return batches.get(count - 1).get(size - 1).isDone();
        });
        assertThat(target.status().raft().leads()).isTrue();
        for (List<CompletableFuture<String>> batch : batches) {
            for (int i = 0; i < size; i++) {
                assertThat(batch.get(i)).isCompletedWithValue(Long.toString(indexOf(batch.get(0)) + i));
            }
        }
    }

    @Test
    void theRestOfABatchFailsIfTheNextLeaderReplicatesOnlyItsStart() {
        List<CompletableFuture<String>> batch = leader.proposeAll(Collections.nCopies(7, new byte[200_000]));
        // The answer of the new leader is lost, and so is everything after its first append with a part of the batch.
        AtomicBoolean silent = new AtomicBoolean();
        group.lost = message -> message.from().equals(idOf(target))
                && (message instanceof ForwardRequest
                        || silent.get()
                        || (message instanceof AppendRequest append
                                && append.entries().stream().anyMatch(entry -> entry.payload().length == 200_000)
                                && (!append.to().equals(idOf(leader)) || silent.getAndSet(true))));
        group.passUntil(() -> batch.stream().allMatch(CompletableFuture::isDone));
        assertThat(batch.get(0)).isCompleted();
        assertThat(batch.get(6).handle((index, failure) -> failure).join()).isInstanceOf(NotLeaderException.class);
    }

    @ParameterizedTest
    @CsvSource({"5000, 1", "12, 200000"})
    void aBatchThatExceedsOneMessageTakesEffectInOrder(int size, int bytes) {
        List<CompletableFuture<String>> batch = leader.proposeAll(Collections.nCopies(size, new byte[bytes]));
        group.lost = message -> false;
        group.passUntil(batch.get(size - 1)::isDone);
        assertThat(target.status().raft().leads()).isTrue();
        assertThat(batch.stream().map(BatchAtTransferTest::indexOf).toList())
                .doesNotContain(0L)
                .isSorted();
    }
}
