package io.jangada.spring;

import io.jangada.coordination.Coordination;
import io.jangada.coordination.CoordinationStatus;
import io.jangada.micrometer.JangadaMetrics;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToDoubleFunction;

/** The meters of a {@link Coordination}, and of its node if it is a member. */
final class CoordinationMeters implements MeterBinder, AutoCloseable {
    private static final String PREFIX = "jangada.coordination.";

    private final Coordination coordination;
    private final CompletableFuture<JangadaMetrics> ofNode;

    /** @param withNode false if the meters {@code jangada.*} are those of a node of the application */
    CoordinationMeters(Coordination coordination, LateNode node, boolean withNode) {
        this.coordination = coordination;
        this.ofNode = withNode ? node.found.thenApply(JangadaMetrics::new) : new CompletableFuture<>();
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        gauge(registry, "connected", "1 if the instance has a lease", status -> status.connected() ? 1 : 0);
        gauge(registry, "holding", "Claims of this instance that hold", CoordinationStatus::holding);
        gauge(registry, "waiting", "Claims of this instance that wait", CoordinationStatus::waiting);
        counter(registry, "acquisitions", "Claims that were granted", CoordinationStatus::acquisitions);
        counter(registry, "losses", "Claims that ended with a lease", CoordinationStatus::losses);
        counter(registry, "renewals", "Renewals of the lease that were sent", CoordinationStatus::renewals);
        ofNode.thenAccept(metrics -> metrics.bindTo(registry));
    }

    private void gauge(MeterRegistry registry, String name, String text, ToDoubleFunction<CoordinationStatus> value) {
        Gauge.builder(PREFIX + name, coordination, each -> value.applyAsDouble(each.status()))
                .description(text)
                .register(registry);
    }

    private void counter(MeterRegistry registry, String name, String text, ToDoubleFunction<CoordinationStatus> value) {
        FunctionCounter.builder(PREFIX + name, coordination, each -> value.applyAsDouble(each.status()))
                .description(text)
                .register(registry);
    }

    @Override
    public void close() {
        ofNode.thenAccept(JangadaMetrics::close);
    }
}
