package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.ResultAt;
import io.jangada.api.error.CommandTooLargeException;
import io.jangada.api.error.NodeClosedException;
import io.jangada.api.error.ReadTimeoutException;
import io.jangada.core.config.Limits;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.model.LogPosition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Results with positions, batches of commands, and barriers. */
class BatchesAndBarriersTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final Group group = new Group(3, true);
    private final LocalNode<String> leader = group.elect();
    private final LocalNode<String> follower = group.followerOf(leader);

    private static List<byte[]> commands(String... texts) {
        return List.of(texts).stream().map(Group::bytes).toList();
    }

    @Test
    void aResultCanHaveThePositionOfItsEntry() {
        for (LocalNode<String> node : List.of(leader, follower)) {
            CompletableFuture<ResultAt<String>> first = node.proposeForPosition(Group.bytes("a"));
            group.pass(100);
            List<LogPosition> next = new ArrayList<>();
            CompletableFuture<String> second = node.propose(Group.bytes("b"), next::add);
            group.pass(100);
            LogPosition position = first.join().position();
            assertThat(first.join().result()).startsWith("a#");
            assertThat(second).isCompleted();
            assertThat(next).containsExactly(new LogPosition(position.index() + 1, position.term()));
        }
    }

    @Test
    void theCommandsOfABatchTakeEffectInOrder() {
        List<CompletableFuture<String>> atLeader = leader.proposeAll(commands("a", "b", "c"));
        group.pass(100);
        List<CompletableFuture<String>> atFollower = follower.proposeAll(commands("d", "e"));
        group.pass(100);
        assertThat(atLeader).map(CompletableFuture::join).containsExactly("a#1", "b#2", "c#3");
        assertThat(atFollower).map(CompletableFuture::join).containsExactly("d#4", "e#5");
        assertThat(leader.proposeAll(List.of())).isEmpty();
    }

    @Test
    void eachCommandOfABatchHasItsOwnOutcome() {
        byte[] large = new byte[Limits.DEFAULT.maxCommandBytes() + 1];
        List<CompletableFuture<String>> all = leader.proposeAll(List.of(Group.bytes("a"), large, Group.bytes("b")));
        group.pass(100);
        assertThat(all.get(0)).isCompletedWithValue("a#1");
        assertThat(Outcome.failureOf(all.get(1))).isInstanceOf(CommandTooLargeException.class);
        assertThat(all.get(2)).isCompletedWithValue("b#2");
        List<byte[]> tooMany = Collections.nCopies((1 << 16) + 1, new byte[1]);
        assertThatThrownBy(() -> leader.proposeAll(tooMany))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("65536");
    }

    /** Only batches that wait count against the limit of the queue. */
    @Test
    void batchesDoNotUseUpTheQueue() {
        List<byte[]> half = Collections.nCopies(1 << 15, Group.bytes("a"));
        List<CompletableFuture<String>> last = List.of();
        for (int i = 0; i < 5; i++) {
            last = leader.proposeAll(half);
            group.pass(100);
        }
        assertThat(last).allMatch(future -> future.isDone() && !future.isCompletedExceptionally());
    }

    @Test
    void aBarrierWaitsForTheCommandsBeforeIt() {
        group.notSent = message -> message instanceof ForwardRequest;
        CompletableFuture<String> command = follower.propose(Group.bytes("a"));
        CompletableFuture<Long> barrier = follower.barrier(SECOND);
        CompletableFuture<Long> read = follower.readBarrier();
        group.pass(300);
        assertThat(read).isCompleted();
        assertThat(barrier).isNotDone();
        group.notSent = message -> false;
        group.connectAll();
        group.pass(100);
        assertThat(command).isCompletedWithValue("a#1");
        assertThat(barrier).isCompleted();
        assertThat(barrier.join()).isGreaterThan(read.join());
    }

    @Test
    void aBarrierEndsInTime() {
        group.lost = message -> true;
        CompletableFuture<String> command = follower.propose(Group.bytes("a"));
        CompletableFuture<Long> late = follower.barrier(Duration.ofMillis(100));
        CompletableFuture<Long> closed = follower.barrier(SECOND);
        group.pass(200);
        assertThat(Outcome.failureOf(late)).isInstanceOf(ReadTimeoutException.class);
        assertThat(command).isNotDone();
        follower.close();
        assertThat(Outcome.failureOf(closed)).isInstanceOf(NodeClosedException.class);
        assertThat(Outcome.failureOf(follower.barrier(SECOND))).isInstanceOf(NodeClosedException.class);
    }

    /** The loop takes 4,096 commands in a turn, and a batch has one place in the queue. */
    @ParameterizedTest
    @CsvSource({"true, 60, 1000", "true, 13, 5000", "true, 9000, 1", "false, 7, 1000"})
    void aBarrierWaitsForBatchesThatNeedSeveralTurns(boolean onLeader, int batches, int size) {
        LocalNode<String> node = onLeader ? leader : follower;
        List<String> applied = group.machine(node.status().raft().self()).applied;
        List<CompletableFuture<String>> results = new ArrayList<>();
        for (int i = 0; i < batches; i++) {
            results.addAll(node.proposeAll(Collections.nCopies(size, Group.bytes("a"))));
        }
        CompletableFuture<Integer> seen = node.barrier(SECOND).thenApply(index -> applied.size());
        group.pass(500);
        assertThat(results).allMatch(result -> result.isDone() && !result.isCompletedExceptionally());
        assertThat(seen).isCompletedWithValue(batches * size);
    }

    @Test
    void aBarrierWaitsForACommandWhoseFutureTheCallerHasCompleted() {
        group.notSent = message -> message instanceof ForwardRequest;
        follower.propose(Group.bytes("a")).complete("no longer of interest");
        List<String> applied = group.machine(follower.status().raft().self()).applied;
        CompletableFuture<List<String>> seen = follower.barrier(SECOND).thenApply(index -> List.copyOf(applied));
        group.pass(300);
        group.notSent = message -> false;
        group.connectAll();
        group.pass(100);
        assertThat(seen).isCompletedWithValue(List.of("a"));
    }

    @Test
    void aBarrierWaitsForARepeatedCommandButNotForLaterOnes() {
        group.notSent = message -> message instanceof ForwardRequest;
        CompletableFuture<String> earlier = follower.propose(Group.bytes("a"));
        CompletableFuture<Long> barrier = follower.barrier(Duration.ofSeconds(4));
        group.pass(200);
        group.notSent = message -> false;
        group.lost = message -> message instanceof AppendResponse;
        group.connectAll();
        group.settle();
        group.notSent = message -> message instanceof ForwardRequest;
        CompletableFuture<String> later = follower.propose(Group.bytes("c"));
        group.settle();
        assertThat(barrier).isNotDone();
        group.lost = message -> false;
        group.pass(200);
        assertThat(earlier).isCompletedWithValue("a#1");
        assertThat(barrier).isCompleted();
        assertThat(later).isNotDone();
    }

    @Test
    void aBarrierEndsInTimeAfterAReadWithALaterDeadline() {
        group.lost = message -> true;
        CompletableFuture<Long> read = follower.readBarrier();
        CompletableFuture<Long> barrier = follower.barrier(Duration.ofMillis(20));
        group.pass(20);
        assertThat(Outcome.failureOf(barrier)).isInstanceOf(ReadTimeoutException.class);
        assertThat(read).isNotDone();
    }
}
