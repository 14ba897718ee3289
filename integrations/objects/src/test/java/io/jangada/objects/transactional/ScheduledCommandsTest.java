package io.jangada.objects.transactional;

import static io.jangada.objects.transactional.ObjectGroup.failureOf;
import static io.jangada.rig.Outcomes.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.Replicated;
import io.jangada.objects.ScheduledCommand;
import io.jangada.objects.StoredName;
import io.jangada.objects.Table;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(120)
final class ScheduledCommandsTest {
    private static final Duration HOUR = Duration.ofHours(1);

    static final class Log {
        final NavigableMap<Integer, Instant> runs = new Table<>();
        boolean broken;
    }

    /** Cancels itself in this run. */
    record Tick(int last) implements Command<Log, Boolean> {
        @Override
        public Boolean applyTo(Log log, CommandContext context) {
            log.runs.put(log.runs.size(), context.now());
            if (log.broken) {
                throw new IllegalStateException("out of\norder");
            }
            return log.runs.size() == last && context.cancel("tick");
        }
    }

    @StoredName("Beat")
    record RenamedTick(int last) implements Command<Log, Boolean> {
        @Override
        public Boolean applyTo(Log log, CommandContext context) {
            return new Tick(last).applyTo(log, context);
        }
    }

    enum Step implements Command<Log, Instant> {
        BREAK,
        REPAIR,
        ONCE,
        HOURLY,
        SINCE_EPOCH,
        FAST,
        SLOW_DOWN_SOON,
        SLOW_DOWN,
        NEVER;

        @Override
        public Instant applyTo(Log log, CommandContext context) {
            switch (this) {
                case BREAK, REPAIR -> log.broken = this == BREAK;
                case ONCE -> context.schedule("once", context.now(), new Tick(0));
                case HOURLY, SLOW_DOWN -> context.every("tick", HOUR, new Tick(0));
                case SINCE_EPOCH -> context.every("tick", Instant.EPOCH, Duration.ofMillis(50), new Tick(0));
                case FAST -> context.every("tick", Duration.ofMillis(5), new Tick(3));
                case SLOW_DOWN_SOON -> context.every("tick", Duration.ofMillis(5), SLOW_DOWN);
                case NEVER -> context.every("tick", Duration.ZERO, new Tick(0));
            }
            return context.now();
        }
    }

    @RegisterExtension
    final ObjectGroup one = new ObjectGroup(1);

    private Replicated<Log> start() throws IOException {
        return one.start(0, Replicated.transactional(Log::new).commands(Tick.class, Step.class));
    }

    private static ScheduledCommand listed(Replicated<Log> log, String name) {
        return log.scheduled(name).join().orElseThrow();
    }

    private static List<Instant> runs(Replicated<Log> log) {
        return log.read(state -> new ArrayList<>(state.runs.values())).join();
    }

    @Test
    void aCommandThatThrowsIsListedAndRunsAgain() throws IOException {
        Replicated<Log> log = start();
        log.execute(Step.BREAK).join();
        log.execute(Step.HOURLY).join();
        log.execute(Step.ONCE).join();
        until(() -> listed(log, "once").failures() > 0);
        assertThat(log.runScheduled("once").join()).isTrue();
        until(() -> listed(log, "once").failures() > 1);

        ScheduledCommand failed = listed(log, "once");
        assertThat(log.scheduled(10).join()).map(ScheduledCommand::name).containsExactly("once", "tick");
        assertThat(log.scheduled(1).join()).hasSize(1);
        assertThat(failed.type()).isEqualTo("Tick");
        assertThat(failed.json()).isEqualTo("[\"Tick\",{\"last\":0}]");
        assertThat(failed.period()).isNull();
        assertThat(failed.lastError())
                .startsWith("java.lang.IllegalStateException at ScheduledCommandsTest.java:")
                .endsWith(": out of\norder");

        log.execute(Step.REPAIR).join();
        log.runScheduled("once").join();
        until(() -> log.scheduled("once").join().isEmpty());
        assertThat(runs(log)).hasSize(1);
        assertThat(log.runScheduled("once").join()).isFalse();
        assertThat(log.cancelScheduled("tick").join()).isTrue();
        assertThat(log.cancelScheduled("tick").join()).isFalse();
    }

    @Test
    void aRepetitionKeepsItsTimesThroughFailuresExtraRunsAndAMigration() throws IOException {
        Replicated<Log> log = start();
        Instant due = log.execute(Step.HOURLY).join().plus(HOUR);
        log.execute(Step.BREAK).join();
        log.runScheduled("tick").join();
        until(() -> listed(log, "tick").failures() > 0);
        log.execute(Step.HOURLY).join();
        assertThat(listed(log, "tick").due()).isBefore(due);

        Replicated<Log> next = one.start(
                0,
                Replicated.transactional(Log::new)
                        .commands(RenamedTick.class, Step.class)
                        .migration("beat", steps -> steps.rename("Tick", "Beat")));
        next.execute(Step.REPAIR).join();
        until(() -> listed(next, "tick").failures() == 0);

        assertThat(listed(next, "tick"))
                .isEqualTo(new ScheduledCommand("tick", "Beat", "[\"Beat\",{\"last\":0}]", due, HOUR, 0, null, 0, 0));
        assertThat(runs(next)).hasSize(1);
    }

    @Test
    void missedTimesCauseOneRun() throws IOException {
        Replicated<Log> first = start();
        first.execute(Step.SINCE_EPOCH).join();
        until(() -> !runs(first).isEmpty());
        one.stop(0);
        Instant restart = Instant.now().plusMillis(200);
        until(() -> Instant.now().isAfter(restart));

        Replicated<Log> log = start();
        until(() -> runs(log).stream().filter(restart::isBefore).count() > 2);

        assertThat(runs(log)).map(time -> time.toEpochMilli() / 50).doesNotHaveDuplicates();
        assertThat(listed(log, "tick").due().toEpochMilli() % 50).isZero();
    }

    @Test
    void aRepeatingCommandCanCancelOrReplaceItself() throws IOException {
        Replicated<Log> log = start();

        log.execute(Step.FAST).join();
        until(() -> log.scheduled(1).join().isEmpty());
        log.execute(Step.SLOW_DOWN_SOON).join();
        until(() -> HOUR.equals(listed(log, "tick").period()));

        assertThat(runs(log)).hasSize(3);
        assertThat(failureOf(log.execute(Step.NEVER))).hasMessageContaining("The period is PT0S");
    }
}
