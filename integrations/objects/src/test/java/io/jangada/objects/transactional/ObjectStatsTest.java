package io.jangada.objects.transactional;

import static io.jangada.objects.transactional.ObjectGroup.failureOf;
import static io.jangada.rig.Outcomes.MINUTE;
import static io.jangada.rig.Outcomes.until;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.ObjectStats;
import io.jangada.objects.Replicated;
import io.jangada.objects.ReplicatedClient;
import io.jangada.objects.StoredName;
import io.jangada.objects.Table;
import io.jangada.ports.FreePorts;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

final class ObjectStatsTest {
    private static final Semaphore GATE = new Semaphore(0);

    static final class Notes {
        final Map<Integer, String> texts = new Table<>();
        final Map<Integer, String> unused = new Table<>();
    }

    record Added(int chars) {}

    @StoredName("A\"dd ✓")
    record Add(int chars) implements Command<Notes, Integer> {
        @Override
        public Integer applyTo(Notes notes, CommandContext context) {
            notes.texts.put(notes.texts.size(), "x".repeat(chars));
            context.emit(new Added(chars));
            return chars;
        }
    }

    record Plan(int seconds) implements Command<Notes, Integer> {
        @Override
        public Integer applyTo(Notes notes, CommandContext context) {
            context.every("in " + seconds, Duration.ofSeconds(seconds), new Add(1));
            return seconds;
        }
    }

    record Hang() implements Command<Notes, Integer> {
        @Override
        public Integer applyTo(Notes notes, CommandContext context) {
            GATE.acquireUninterruptibly();
            return 0;
        }
    }

    record Stranger() implements Command<Notes, Integer> {
        @Override
        public Integer applyTo(Notes notes, CommandContext context) {
            return 0;
        }
    }

    @RegisterExtension
    final ObjectGroup one = new ObjectGroup(1);

    @RegisterExtension
    final ObjectGroup two = new ObjectGroup(2);

    private static Replicated.Builder<Notes> builder() {
        return Replicated.transactional(Notes::new)
                .commands(Add.class, Plan.class, Hang.class)
                .onEvent(Added.class, (id, event) -> {})
                .deliverEventsWhile(() -> false)
                .maxStateBytes(1 << 20);
    }

    private static List<Long> runsAndFailures(ObjectStats stats, String command) {
        ObjectStats.CommandRuns counted = requireNonNull(stats.commands().get(command));
        return List.of(counted.runs(), counted.failures());
    }

    @Test
    void theLeaderCountsRunsAndEachKindOfFailure() throws IOException {
        List<String> servers = FreePorts.addresses(1);
        Replicated<Notes> notes =
                one.start(0, builder().commandTimeLimit(MINUTE).serve(servers.getFirst()));
        notes.execute(new Add(1)).join();
        notes.execute("key", new Add(1)).join();
        assertThat(failureOf(notes.execute(new Add(-1)))).hasMessageContaining("negative");
        assertThat(failureOf(notes.execute(new Add(2 << 20)))).hasMessageContaining("Divide it");
        assertThat(failureOf(notes.execute(new Add(900_000)))).hasMessageContaining("maxStateBytes");
        notes.cancelScheduled("absent").join();
        try (ReplicatedClient<Notes> client = ReplicatedClient.start(servers)) {
            assertThat(failureOf(client.execute(new Stranger()))).hasMessageContaining("does not know");
        }
        ObjectStats stats = notes.stats();

        assertThat(stats.commands()).containsOnlyKeys("A\"dd ✓", "Plan", "Hang", "(unregistered)");
        assertThat(runsAndFailures(stats, "A\"dd ✓")).containsExactly(5L, 3L);
        assertThat(runsAndFailures(stats, "(unregistered)")).containsExactly(1L, 1L);
    }

    @Test
    void anAbandonedCommandCountsOnceWithItsTimeLimit() throws IOException {
        Duration limit = Duration.ofSeconds(1);
        Replicated<Notes> notes = one.start(0, builder().commandTimeLimit(limit));
        assertThat(failureOf(notes.execute(new Hang()))).hasMessageContaining("commandTimeLimit");
        ObjectStats stats = notes.stats();
        GATE.release();

        assertThat(stats.commands()).containsEntry("Hang", new ObjectStats.CommandRuns(1, 1, limit));
        notes.execute(new Plan(3_600)).join();
        assertThat(runsAndFailures(notes.stats(), "Hang")).containsExactly(1L, 1L);
    }

    @Test
    void aMemberWithoutAQuorumReportsItsDataAndItsOverdueCommands() throws IOException {
        two.startAll(ObjectStatsTest::builder);
        int leader = two.leader();
        Replicated<Notes> follower = two.member(1 - leader);
        assertThat(follower.stats().oldestEventAge()).isZero();
        follower.execute(new Add(1_000)).join();
        follower.execute(new Plan(3_600)).join();
        assertThat(follower.stats().longestOverdue()).isZero();
        follower.execute(new Plan(1)).join();

        two.stop(leader);
        until(() -> follower.stats().overdueCommands() == 1);

        ObjectStats stats = follower.stats();
        ObjectStats.TableSize texts = requireNonNull(stats.tables().get("texts"));
        assertThat(texts.bytes()).isBetween(1_000L, stats.bytes());
        assertThat(stats.tables()).containsEntry("unused", new ObjectStats.TableSize(0, 0));
        assertThat(stats.maxBytes()).isEqualTo(1 << 20);
        assertThat(stats.pendingEvents()).isEqualTo(texts.rows());
        assertThat(stats.scheduledCommands()).isEqualTo(2);
        assertThat(stats.longestOverdue()).isPositive();
        assertThat(stats.oldestEventAge()).isBetween(Duration.ofSeconds(1), Duration.ofHours(1));
    }
}
