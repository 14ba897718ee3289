package io.jangada.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.harness.CoreGroup;
import io.jangada.core.harness.CoreNode;
import io.jangada.core.model.EntryType;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.core.step.Effects;
import io.jangada.core.step.Event;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Groups under random faults: the properties of Figure 3 always hold, and the group serves when the faults end. */
class RandomRunTest {
    private static final int SEEDS = Boolean.getBoolean("jangada.long") ? 300 : 100;
    private static final int STEPS = 4_000;

    /** A run with clients that read, and with an operator who changes members and transfers leadership. */
    private static final class ClientRun extends RandomRun {
        private final boolean changesMembers;
        /** The number of committed entries when each read began. */
        private final Map<Long, Integer> committedBefore = new HashMap<>();

        ClientRun(long seed, boolean changesMembers) {
            this(new SplittableRandom(seed), changesMembers);
        }

        private ClientRun(SplittableRandom random, boolean changesMembers) {
            super(random, faults(random));
            this.changesMembers = changesMembers;
            if (changesMembers) {
                startSpares();
            }
        }

        private static Faults faults(SplittableRandom random) {
            // Half of the groups compact their logs, sometimes beyond the entries that slow followers have.
            int snapshotOneIn = random.nextBoolean() ? 15 : 0;
            return new Faults(random.nextInt(1, 6), snapshotOneIn, 20, false);
        }

        @Override
        void step() {
            int event = random.nextInt(100);
            if (event < 55 && !group.network().isEmpty()) {
                network();
            } else if (event < 70) {
                disk(anyNode());
            } else if (event < 90) {
                time();
            } else if (event < 94) {
                client(anyNode());
            } else if (event < 98) {
                operator(anyNode());
            } else {
                power(anyNode());
            }
        }

        private void client(CoreNode node) {
            if (node.isDown()) {
                return;
            }
            if (random.nextInt(3) > 0) {
                group.propose(node);
            } else {
                int before = group.committed().size();
                committedBefore.put(group.read(node), before);
            }
        }

        private void operator(CoreNode node) {
            if (node.isDown() || !changesMembers) {
                return;
            }
            NodeId other = anyNode().id();
            switch (random.nextInt(10)) {
                case 0 -> group.step(node, new Event.Transfer(1, other, 500 * CoreGroup.MILLISECOND));
                case 1 -> group.step(node, new Event.StepDown(1));
                case 2 -> group.step(node, new Event.AbortTransfer());
                case 3 -> group.change(node, new MembershipStep.AddLearner(other, MemberInfo.UNKNOWN));
                case 4 -> group.change(node, new MembershipStep.AddVoter(other, MemberInfo.UNKNOWN));
                case 5 -> group.change(node, new MembershipStep.Promote(other));
                case 6 -> group.change(node, new MembershipStep.Demote(other));
                case 7 -> group.change(node, new MembershipStep.Remove(other));
                default -> replace(node, other);
            }
        }

        private void replace(CoreNode node, NodeId joining) {
            NodeId leaving = anyNode().id();
            if (!leaving.equals(joining)) {
                group.change(node, new MembershipStep.Replace(joining, MemberInfo.UNKNOWN, leaving));
            }
        }

        private void power(CoreNode node) {
            if (node.isDown()) {
                group.restart(node, random.nextLong());
            } else if (random.nextInt(3) == 0) {
                node.crash(random.nextInt(3));
            } else {
                group.step(node, new Event.PeerConnected(anyNode().id()));
            }
        }

        /** Checks that each read sees every entry that was committed before it began. */
        @Override
        void check() {
            for (CoreNode node : group.nodes()) {
                for (Effects.ReadReady ready : node.readReady()) {
                    assertThat(ready.index())
                            .as("read %s at node %s", ready.requestId(), node.id())
                            .isGreaterThanOrEqualTo(committedBefore.getOrDefault(ready.requestId(), 0));
                }
                node.readReady().clear();
            }
        }
    }

    @Test
    void theSafetyPropertiesHoldAndTheGroupServesAfterwards() {
        runAll(false);
    }

    @Test
    void theyHoldWhileMembersAndLeadersChange() {
        runAll(true);
    }

    private static void runAll(boolean changesMembers) {
        long committed = 0;
        long memberships = 0;
        long installs = 0;
        for (long seed = 1; seed <= SEEDS; seed++) {
            try {
                ClientRun run = new ClientRun(seed, changesMembers);
                run.run(STEPS);
                committed += run.group.committed().size();
                memberships += run.group.committed().stream()
                        .filter(entry -> entry.type() == EntryType.MEMBERSHIP)
                        .count();
                run.recover(4_000);
                installs +=
                        run.group.nodes().stream().mapToLong(CoreNode::installs).sum();
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
        // Runs in which little happens would prove little.
        assertThat(committed).isGreaterThan(20L * SEEDS);
        assertThat(memberships).isGreaterThanOrEqualTo(changesMembers ? 4L * SEEDS : 0);
        assertThat(installs).isGreaterThan(SEEDS / 4);
    }
}
