package io.jangada;

import static io.jangada.rig.Outcomes.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.api.error.ChangeRefusedException;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.config.Timing;
import io.jangada.core.model.ChangeRefusal;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.rig.RealRig;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A learner gets its vote only when its state machine has the state. */
@Timeout(120)
class PromotionTest {
    private static final NodeId SECOND = NodeId.of(2);

    @RegisterExtension
    final RealRig rig = RealRig.overTcp().inMemory();

    private final CompletableFuture<Boolean> called = new CompletableFuture<>();
    private final CompletableFuture<Boolean> mayContinue = new CompletableFuture<>();

    private Jangada<String> node(int id, StateMachine<String> machine) {
        return rig.node(id, machine)
                .timing(Timing.ofMillis(20, 500, 3_000))
                .snapshotLimits(SnapshotLimits.DEFAULT.withTrailingEntries(0));
    }

    private static CompletableFuture<MembershipAt> change(RaftNode<?> node, MembershipStep step) {
        return node.changeMembership(MembershipChange.of(step), MINUTE);
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void aPromotionWaitsForTheStateMachine(boolean fromSnapshot, boolean automatic) throws IOException {
        MemberInfo info = rig.info(2);
        try (RaftNode<String> leader = node(1, new Count()).start();
                RaftNode<String> learner = node(2, new Blocked()).join().start()) {
            leader.propose(new byte[1]).join();
            if (fromSnapshot) {
                leader.takeSnapshot().join();
            }
            CompletableFuture<MembershipAt> added = change(
                    leader,
                    automatic
                            ? new MembershipStep.AddVoter(SECOND, info)
                            : new MembershipStep.AddLearner(SECOND, info));
            called.join();
            // The refusal takes many heartbeats, in which an automatic promotion would happen.
            for (ChangeRefusal reason = null; reason != ChangeRefusal.LEARNER_BEHIND; ) {
                Throwable why = catchThrowable(change(leader, new MembershipStep.Promote(SECOND))::join);
                assertThat(why).hasCauseInstanceOf(ChangeRefusedException.class);
                assertThat(leader.status().raft().currentMembership().isVoter(SECOND))
                        .isFalse();
                reason = ((ChangeRefusedException) Objects.requireNonNull(why.getCause())).reason();
            }
            mayContinue.complete(true);
            added.join();
            learner.readBarrier().join();
            while (!leader.status().raft().currentMembership().isVoter(SECOND)) {
                change(leader, new MembershipStep.Promote(SECOND))
                        .exceptionally(refused -> null)
                        .join();
            }
        } finally {
            mayContinue.complete(true);
        }
    }

    @Test
    void aNewMemberGetsStateFromBeforeTheFirstCommandWithTheSnapshot() throws IOException {
        Count seeded = new Count();
        seeded.value = 1_000;
        try (RaftNode<String> leader =
                        node(1, seeded).snapshotLimits(SnapshotLimits.DEFAULT).start();
                RaftNode<String> learner = node(2, new Count()).join().start()) {
            leader.propose(new byte[1]).join();
            leader.takeSnapshot().join();
            change(leader, new MembershipStep.AddVoter(SECOND, rig.info(2))).join();
            learner.readBarrier().join();
            assertThat(learner.propose(new byte[1]).join()).isEqualTo("1002");
        }
    }

    private final class Blocked implements StateMachine<String> {
        @Override
        public String apply(long index, long term, byte[] command) {
            block();
            return "";
        }

        @Override
        public void restore(long index, long term, InputStream state) {
            block();
        }

        private void block() {
            called.complete(true);
            mayContinue.join();
        }
    }
}
