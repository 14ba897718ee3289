package io.jangada;

import static io.jangada.rig.Outcomes.MINUTE;
import static io.jangada.rig.Outcomes.await;
import static io.jangada.rig.Outcomes.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.rig.RealRig;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A node that was the only member of a group cannot join another group: their logs must never mix. */
@Timeout(120)
class ForeignGroupTest {
    private static final NodeId TWO = NodeId.of(2);

    @RegisterExtension
    final RealRig rig = RealRig.overTcp();

    private static final class Words implements StateMachine<Integer> {
        private final List<String> words = new ArrayList<>();

        @RegisterExtension
        final RealRig rig = RealRig.overTcp();

        @Override
        public synchronized Integer apply(long index, long term, byte[] command) {
            words.add(new String(command, StandardCharsets.UTF_8));
            return words.size();
        }

        synchronized List<String> words() {
            return List.copyOf(words);
        }
    }

    private static Membership membership(RaftNode<?> node) {
        return node.status().raft().currentMembership();
    }

    private RaftNode<Integer> startAlone(Words machine, int id, String word) throws Exception {
        RaftNode<Integer> node = rig.node(id, machine).start();
        await(node, status -> status.raft().currentMembership().identity() != 0);
        for (int i = 0; i < 5; i++) {
            get(node.propose(word.getBytes(StandardCharsets.UTF_8)));
        }
        return node;
    }

    @Test
    void twoGroupsAreNeverMixed() throws Exception {
        Words atOne = new Words();
        Words atTwo = new Words();

        try (RaftNode<Integer> one = startAlone(atOne, 1, "one")) {
            try (RaftNode<Integer> two = startAlone(atTwo, 2, "two")) {
                // Gives this group the later term: a node follows a leader with a later term.
                long term = two.status().raft().term();
                get(one.stepDown());
                await(
                        one,
                        status -> status.raft().term() > term && status.raft().leads());
                MembershipStep add = new MembershipStep.AddVoter(TWO, rig.info(2));
                // The timeout covers many heartbeats and several attempts to connect.
                CompletableFuture<?> added = one.changeMembership(MembershipChange.of(add), Duration.ofSeconds(2));
                get(one.propose("more".getBytes(StandardCharsets.UTF_8)));
                assertThat(added).failsWithin(MINUTE).withThrowableOfType(ExecutionException.class);
                assertThat(membership(two).members()).containsExactly(TWO);
                assertThat(get(two.read(atTwo::words))).containsOnly("two").hasSize(5);
                assertThat(get(one.read(atOne::words))).containsOnly("one", "more");
            }
            Words fresh = new Words();
            try (RaftNode<Integer> two =
                    rig.node(2, fresh).directory(rig.path("empty")).join().start()) {
                await(one, status -> status.raft().currentMembership().voters().contains(TWO));
                assertThat(get(two.read(fresh::words))).isEqualTo(atOne.words());
                assertThat(membership(two).identity()).isEqualTo(membership(one).identity());
            }
        }
    }
}
