package io.jangada.micrometer;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;

/** Creates meters with common tags, and removes them together. Thread-safe. */
final class TaggedRegistry {
    private final MeterRegistry registry;
    private final Tags tags;
    private final Queue<Meter> created = new ConcurrentLinkedQueue<>();

    TaggedRegistry(MeterRegistry registry, Tags tags) {
        this.registry = registry;
        this.tags = tags;
    }

    private <M extends Meter> M keep(M meter) {
        created.add(meter);
        return meter;
    }

    Timer timer(String name, String description) {
        return timer(name, Tags.empty(), description);
    }

    Timer timer(String name, Tags more, String description) {
        return keep(Timer.builder(name)
                .description(description)
                .tags(tags.and(more))
                .register(registry));
    }

    /** Adds a counter that reads its value. */
    void total(String name, String unit, String description, Supplier<Number> value) {
        keep(FunctionCounter.builder(name, this, _ -> value.get().doubleValue())
                .baseUnit(unit)
                .description(description)
                .tags(tags)
                .register(registry));
    }

    /** Creates a timer with 17 buckets, whose limits double from 125 microseconds to about 8 seconds. */
    Timer histogram(String name, String description) {
        Duration[] limits = new Duration[17];
        Arrays.setAll(limits, bucket -> Duration.ofNanos(125_000L << bucket));
        return keep(Timer.builder(name)
                .description(description)
                .tags(tags)
                .serviceLevelObjectives(limits)
                .register(registry));
    }

    DistributionSummary summary(String name, String unit, String description) {
        return keep(DistributionSummary.builder(name)
                .baseUnit(unit)
                .description(description)
                .tags(tags)
                .register(registry));
    }

    Counter counter(String name, Tags more, String description) {
        return keep(Counter.builder(name)
                .description(description)
                .tags(tags.and(more))
                .register(registry));
    }

    void gauge(String name, Tags more, String description, Supplier<Number> value) {
        gauge(name, "", more, description, value);
    }

    /** Creates a gauge in seconds. */
    void seconds(String name, Tags more, String description, Supplier<Number> value) {
        gauge(name, "seconds", more, description, value);
    }

    void gauge(String name, String unit, Tags more, String description, Supplier<Number> value) {
        keep(Gauge.builder(name, value)
                .baseUnit(unit.isEmpty() ? null : unit)
                .description(description)
                .tags(tags.and(more))
                .strongReference(true)
                .register(registry));
    }

    /** Removes the meters of one kind that have this value of a tag. */
    void remove(String namePrefix, String tag, String value) {
        for (Meter meter : List.copyOf(created)) {
            if (meter.getId().getName().startsWith(namePrefix)
                    && value.equals(meter.getId().getTag(tag))) {
                registry.remove(meter);
                created.remove(meter);
            }
        }
    }

    void removeAll() {
        created.forEach(registry::remove);
        created.clear();
    }
}
