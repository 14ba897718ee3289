package io.jangada.spring;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.jangada.objects.ObjectStats;
import io.jangada.objects.Replicated;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/** The {@link ObjectStats} of a replicated object as meters. */
final class ObjectMeters implements MeterBinder {
    private static final String PREFIX = "jangada.object.";

    private final Replicated<?> object;

    ObjectMeters(Replicated<?> object) {
        this.object = object;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        gauge(registry, "bytes", Tags.empty(), ObjectStats::bytes);
        gauge(registry, "bytes.max", Tags.empty(), ObjectStats::maxBytes);
        gauge(registry, "events.pending", Tags.empty(), ObjectStats::pendingEvents);
        gauge(registry, "scheduled", Tags.empty(), ObjectStats::scheduledCommands);
        gauge(registry, "scheduled.overdue", Tags.empty(), ObjectStats::overdueCommands);
        timeGauge(registry, "events.age", ObjectStats::oldestEventAge);
        timeGauge(registry, "scheduled.delay", ObjectStats::longestOverdue);
        object.stats().tables().keySet().forEach(table -> bindTable(registry, table));
        object.stats().commands().keySet().forEach(command -> bindCommand(registry, command));
    }

    private void bindTable(MeterRegistry registry, String name) {
        Function<ObjectStats, ObjectStats.TableSize> size =
                stats -> requireNonNull(stats.tables().get(name));
        Tags tags = Tags.of("table", name);
        gauge(registry, "table.rows", tags, stats -> size.apply(stats).rows());
        gauge(registry, "table.bytes", tags, stats -> size.apply(stats).bytes());
    }

    private void bindCommand(MeterRegistry registry, String name) {
        Function<Replicated<?>, ObjectStats.CommandRuns> runs =
                each -> requireNonNull(each.stats().commands().get(name));
        Tags tags = Tags.of("command", name);
        MeterRegistry.More more = registry.more();
        more.counter(
                PREFIX + "command.failures",
                tags,
                object,
                each -> runs.apply(each).failures());
        more.timer(
                PREFIX + "command.runs",
                tags,
                object,
                each -> runs.apply(each).runs(),
                each -> runs.apply(each).time().toNanos(),
                NANOSECONDS);
    }

    private void gauge(MeterRegistry registry, String name, Tags tags, ToDoubleFunction<ObjectStats> value) {
        registry.gauge(PREFIX + name, tags, object, each -> value.applyAsDouble(each.stats()));
    }

    private void timeGauge(MeterRegistry registry, String name, Function<ObjectStats, Duration> value) {
        ToDoubleFunction<Replicated<?>> millis =
                each -> value.apply(each.stats()).toMillis();
        registry.more().timeGauge(PREFIX + name, Tags.empty(), object, MILLISECONDS, millis);
    }
}
