package io.jangada.server.observe;

import io.jangada.api.RaftNode;
import io.jangada.micrometer.JangadaMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

/** The meters of the Raft library and of the JVM, which Micrometer keeps. They count from their creation on. */
final class LibraryMeters implements AutoCloseable {
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final JvmGcMetrics collections = new JvmGcMetrics();
    private final JangadaMetrics library;

    LibraryMeters(RaftNode<?> node) {
        this.library = new JangadaMetrics(node);
        library.bindTo(registry);
        collections.bindTo(registry);
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
    }

    String text() {
        return registry.scrape();
    }

    @Override
    public void close() {
        library.close();
        collections.close();
        registry.close();
    }
}
