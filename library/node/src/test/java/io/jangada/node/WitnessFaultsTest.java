package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.config.Options;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.Message;
import io.jangada.core.model.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Groups with a witness under random faults, in virtual time. At the end, the full members with the longest logs are
 * lost, and the remaining majority must continue with every acknowledged command.
 */
class WitnessFaultsTest {
    @Test
    void aBareMajorityKeepsAllCommands() {
        runSeeds(0, 9);
    }

    @Test
    @Tag("long")
    void aBareMajorityKeepsAllCommandsWithManySeeds() {
        runSeeds(1_000, 600);
    }

    private static void runSeeds(int first, int count) {
        int led = 0;
        int compacted = 0;
        for (int seed = first; seed < first + count; seed++) {
            Run run = new Run(seed);
            run.disturb();
            run.loseTheBestMinority();
            led += run.witnessLed ? 1 : 0;
            compacted += run.group.node(run.size).status().raft().firstIndex() > 1 ? 1 : 0;
        }
        assertThat(led).as("runs in which a witness has led").isGreaterThan(count / 10);
        assertThat(compacted).as("runs in which a witness has compacted").isGreaterThan(count / 2);
    }

    private static final class Run {
        final int size;
        final Group group;
        boolean witnessLed;
        private final int seed;
        private final int full;
        private final Random random;
        private final List<CompletableFuture<String>> results = new ArrayList<>();
        private final List<Message> delayed = new ArrayList<>();

        Run(int seed) {
            this.seed = seed;
            this.random = new Random(seed);
            this.full = 2 + seed % 3;
            this.size = full + 1;
            this.group = new Group(new Group.Setup(size, Options.DEFAULT, new SnapshotPolicy(8, 1 << 20)), 1);
            group.lost = this::isDelayed;
        }

        private boolean isDelayed(Message message) {
            witnessLed |= message instanceof AppendRequest && message.from().value() > full;
            return random.nextInt(100) == 0 && delayed.add(message);
        }

        void disturb() {
            for (int step = 0; step < 200; step++) {
                results.add(group.node(1 + random.nextInt(full)).propose(Group.bytes("c" + step)));
                NodeId id = NodeId.of(1 + random.nextInt(size));
                switch (random.nextInt(20)) {
                    case 0 -> {
                        group.cutOff.clear();
                        random.ints(full / 2, 1, size + 1).mapToObj(NodeId::of).forEach(group.cutOff::add);
                    }
                    case 1 -> group.restart(id);
                    case 2 -> {
                        delayed.forEach(group::redeliver);
                        delayed.removeIf(message -> random.nextBoolean());
                    }
                    default -> group.pass(100);
                }
                group.nodes.values().forEach(node -> assertThat(node.status().failure())
                        .as("seed %d", seed)
                        .isNull());
            }
        }

        void loseTheBestMinority() {
            List<NodeId> byLog = new ArrayList<>(group.membership.members().subList(0, full));
            byLog.sort(Comparator.comparingLong(
                    id -> group.node(id.value()).status().raft().lastIndex()));
            group.lost = message -> isDelayed(message) && message instanceof HeartbeatRequest;
            group.cutOff.clear();
            group.cutOff.addAll(byLog.subList(full - full / 2, full));
            NodeId survivor = byLog.get(0);
            CompletableFuture<Long> read = group.node(survivor.value()).barrier(Duration.ofSeconds(30));
            while (!read.isDone()) {
                group.pass(100);
            }
            assertThat(read).as("seed %d", seed).isCompleted();
            group.pass(1_000);
            CompletableFuture<String> last = group.node(survivor.value()).propose(Group.bytes("last"));
            group.pass(1_000);
            assertThat(last).as("seed %d", seed).isCompleted();

            List<String> applied = group.machine(survivor).applied;
            assertThat(applied).as("seed %d", seed).doesNotHaveDuplicates();
            Set<String> positions = new HashSet<>();
            applied.forEach(command -> positions.add(command + "#" + (positions.size() + 1)));
            results.removeIf(result -> !result.isDone() || result.isCompletedExceptionally());
            assertThat(results).as("seed %d", seed).isNotEmpty().allMatch(result -> positions.contains(result.join()));
        }
    }
}
