package io.jangada;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node that was the only member of a group cannot join another group: their logs must never mix. */
@Timeout(60)
class ForeignGroupTest {
    private static final NodeId ONE = NodeId.of(1);
    private static final NodeId TWO = NodeId.of(2);

    private static final class Words implements StateMachine<Integer> {
        private final List<String> words = new ArrayList<>();

        @Override
        public synchronized Integer apply(long index, long term, byte[] command) {
            words.add(new String(command, StandardCharsets.UTF_8));
            return words.size();
        }

        synchronized List<String> words() {
            return List.copyOf(words);
        }
    }

    private static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(20, TimeUnit.SECONDS);
    }

    private static void await(BooleanSupplier condition) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).as("time of waiting").isLessThan(deadline);
            Thread.sleep(20);
        }
    }

    private static Membership membership(RaftNode<?> node) {
        return node.status().raft().currentMembership();
    }

    private static RaftNode<Integer> startAlone(Words machine, Path folder, NodeId id, String address, String word)
            throws Exception {
        RaftNode<Integer> node =
                Jangada.builder(machine).directory(folder).self(id, address).start();
        await(() -> membership(node).identity() != 0);
        for (int i = 0; i < 5; i++) {
            get(node.propose(word.getBytes(StandardCharsets.UTF_8)));
        }
        return node;
    }

    @Test
    void twoGroupsAreNeverMixed(@TempDir Path folder) throws Exception {
        Words atOne = new Words();
        Words atTwo = new Words();
        String addressOfTwo = FreeAddresses.take(1).get(0);
        try (RaftNode<Integer> one = startAlone(
                atOne, folder.resolve("1"), ONE, FreeAddresses.take(1).get(0), "one")) {
            try (RaftNode<Integer> two = startAlone(atTwo, folder.resolve("2"), TWO, addressOfTwo, "two")) {
                // Gives this group the later term: a node follows a leader with a later term.
                for (long next = one.status().raft().term() + 1; next <= 4; next++) {
                    long term = next;
                    get(one.stepDown());
                    await(() -> one.status().raft().term() >= term
                            && one.status().raft().leads());
                }
                MembershipStep add = new MembershipStep.AddVoter(TWO, MemberInfo.at(addressOfTwo));
                CompletableFuture<?> added = one.changeMembership(MembershipChange.of(add), Duration.ofSeconds(1));
                // Long enough for many heartbeats and several attempts to connect.
                for (int i = 0; i < 15; i++) {
                    get(one.propose("more".getBytes(StandardCharsets.UTF_8)));
                    Thread.sleep(100);
                }
                assertThat(added).isCompletedExceptionally();
                assertThat(membership(two).members()).containsExactly(TWO);
                assertThat(get(two.read(atTwo::words))).containsOnly("two").hasSize(5);
                assertThat(get(one.read(atOne::words))).containsOnly("one", "more");
            }
            Words fresh = new Words();
            try (RaftNode<Integer> two = Jangada.builder(fresh)
                    .directory(folder.resolve("empty"))
                    .self(TWO, addressOfTwo)
                    .join()
                    .start()) {
                await(() -> membership(one).voters().contains(TWO));
                assertThat(get(two.read(fresh::words))).isEqualTo(atOne.words());
                assertThat(membership(two).identity()).isEqualTo(membership(one).identity());
            }
        }
    }
}
