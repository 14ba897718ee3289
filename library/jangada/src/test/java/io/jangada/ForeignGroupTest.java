package io.jangada;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.core.RaftStatus;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.ports.FreePorts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node that was the only member of a group cannot join another group: their logs must never mix. */
@Timeout(120)
@Tag("slow")
class ForeignGroupTest {
    private static final NodeId ONE = NodeId.of(1);
    private static final NodeId TWO = NodeId.of(2);
    private static final Duration MINUTE = Duration.ofMinutes(1);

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
        return future.get(60, TimeUnit.SECONDS);
    }

    private static void await(RaftNode<?> node, Predicate<RaftStatus> condition) {
        CompletableFuture<Boolean> met = new CompletableFuture<>();
        node.onStatusChange(status -> {
            if (condition.test(status.raft())) {
                met.complete(true);
            }
        });
        met.join();
    }

    private static Membership membership(RaftNode<?> node) {
        return node.status().raft().currentMembership();
    }

    private static RaftNode<Integer> startAlone(Words machine, Path folder, NodeId id, String address, String word)
            throws Exception {
        RaftNode<Integer> node = Jangada.builder(machine)
                .directory(folder)
                .self(id, address)
                .requestTimeout(MINUTE)
                .start();
        await(node, status -> status.currentMembership().identity() != 0);
        for (int i = 0; i < 5; i++) {
            get(node.propose(word.getBytes(StandardCharsets.UTF_8)));
        }
        return node;
    }

    @Test
    void twoGroupsAreNeverMixed(@TempDir Path folder) throws Exception {
        Words atOne = new Words();
        Words atTwo = new Words();
        String addressOfTwo = FreePorts.addresses(1).get(0);
        try (RaftNode<Integer> one = startAlone(
                atOne, folder.resolve("1"), ONE, FreePorts.addresses(1).get(0), "one")) {
            try (RaftNode<Integer> two = startAlone(atTwo, folder.resolve("2"), TWO, addressOfTwo, "two")) {
                // Gives this group the later term: a node follows a leader with a later term.
                for (long next = one.status().raft().term() + 1; next <= 4; next++) {
                    long term = next;
                    get(one.stepDown());
                    await(one, status -> status.term() >= term && status.leads());
                }
                MembershipStep add = new MembershipStep.AddVoter(TWO, MemberInfo.at(addressOfTwo));
                // The timeout covers many heartbeats and several attempts to connect.
                CompletableFuture<?> added = one.changeMembership(MembershipChange.of(add), Duration.ofSeconds(2));
                get(one.propose("more".getBytes(StandardCharsets.UTF_8)));
                assertThat(added).failsWithin(MINUTE).withThrowableOfType(ExecutionException.class);
                assertThat(membership(two).members()).containsExactly(TWO);
                assertThat(get(two.read(atTwo::words))).containsOnly("two").hasSize(5);
                assertThat(get(one.read(atOne::words))).containsOnly("one", "more");
            }
            Words fresh = new Words();
            try (RaftNode<Integer> two = Jangada.builder(fresh)
                    .directory(folder.resolve("empty"))
                    .self(TWO, addressOfTwo)
                    .join()
                    .requestTimeout(MINUTE)
                    .start()) {
                await(one, status -> status.currentMembership().voters().contains(TWO));
                assertThat(get(two.read(fresh::words))).isEqualTo(atOne.words());
                assertThat(membership(two).identity()).isEqualTo(membership(one).identity());
            }
        }
    }
}
