package io.jangada.server.observe;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.jangada.server.api.call.Backend;
import io.jangada.server.measure.CallCounts;
import io.jangada.server.measure.DurationCounts;
import io.jangada.server.measure.DurationHistogram;
import io.jangada.server.measure.MethodCounts;
import io.jangada.server.measure.SlowRequest;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The measurements of one member since it began to serve, for the metrics and the console. Thread-safe. */
public final class ServerActivity implements AutoCloseable {
    private static final Set<Status.Code> SERVER_FAULTS = Set.of(
            Status.Code.UNKNOWN,
            Status.Code.DEADLINE_EXCEEDED,
            Status.Code.RESOURCE_EXHAUSTED,
            Status.Code.INTERNAL,
            Status.Code.UNAVAILABLE,
            Status.Code.DATA_LOSS);

    private final Backend backend;
    private final CallCounts calls;
    private final NodeMeasurements node;
    private final LeaderCounts leaders;
    private final LongAdder healthFailures = new LongAdder();
    private final Map<String, Supplier<Instant>> expiries;

    /** Created for the first request, because that loads hundreds of classes, and many servers never get one. */
    private @Nullable LibraryMeters meters;

    private @Nullable CompletableFuture<String> scrape;
    private boolean closed;

    /**
     * The totals of the KV service and the disk. The difference between two of them gives rates and latencies.
     *
     * @param reads the durations of the calls {@code Range}
     * @param writes the durations of the calls {@code Put}, {@code DeleteRange} and {@code Txn}
     * @param failed the number of these calls that have failed because of the server or one of its limits
     * @param syncs the durations of the writes to the log, with their syncs
     */
    public record Totals(DurationCounts reads, DurationCounts writes, long failed, DurationCounts syncs) {}

    private ServerActivity(Backend backend, CallCounts calls, Map<String, Supplier<Instant>> expiries) {
        this.backend = backend;
        this.calls = calls;
        this.node = new NodeMeasurements(backend);
        this.leaders = new LeaderCounts(backend.store().appliedCounts());
        this.expiries = Map.copyOf(expiries);
    }

    /**
     * Starts to measure the node.
     *
     * @param expiries when the certificate for each kind of connections expires
     */
    public static ServerActivity begin(Backend backend, CallCounts calls, Map<String, Supplier<Instant>> expiries) {
        ServerActivity activity = new ServerActivity(backend, calls, expiries);
        backend.node().onStatusChange(activity.leaders::changed);
        backend.node().addMetricsListener(activity.node);
        return activity;
    }

    /** Returns the current totals. This takes microseconds. */
    public Totals totals() {
        DurationCounts reads = DurationHistogram.forCalls().counts();
        DurationCounts writes = reads;
        long failed = 0;
        for (Map.Entry<MethodDescriptor<?, ?>, MethodCounts> method :
                calls.methods().entrySet()) {
            MethodCounts counts = method.getValue();
            switch (method.getKey().getFullMethodName()) {
                case "etcdserverpb.KV/Range" -> reads = counts.durations();
                case "etcdserverpb.KV/Put", "etcdserverpb.KV/DeleteRange", "etcdserverpb.KV/Txn" ->
                    writes = writes.plus(counts.durations());
                default -> {
                    continue;
                }
            }
            failed += SERVER_FAULTS.stream().mapToLong(counts::ended).sum();
        }
        return new Totals(reads, writes, failed, node.syncs.counts());
    }

    /** Returns the latest 100 slow requests, the newest first. They name keys and users, so show them only to root. */
    public List<SlowRequest> slowRequests() {
        return calls.slowRequests();
    }

    ReadChecks readChecks() {
        return new ReadChecks(backend, node);
    }

    void healthFailed() {
        healthFailures.increment();
    }

    /**
     * Returns all metrics in Prometheus' text format, version 0.0.4. They are collected on a thread of their own, so
     * that neither they nor a hanging disk delay calls. Requests that arrive meanwhile share the result.
     */
    synchronized CompletableFuture<String> metrics() {
        if (scrape == null || scrape.isDone()) {
            scrape = CompletableFuture.supplyAsync(this::collect, task -> {
                Thread thread = new Thread(task, "jangada-metrics");
                thread.setDaemon(true);
                thread.start();
            });
        }
        return scrape;
    }

    private String collect() {
        MetricsText text = new MetricsText();
        new EtcdMetrics(backend, text).write(node, leaders, calls, healthFailures.sum());
        new CallMetrics(calls, text).write();
        new ServerMetrics(backend, text).write(expiries);
        ProcessMetrics.write(text);
        text.addAll(libraryMeters());
        return text.toString();
    }

    private String libraryMeters() {
        synchronized (node) {
            if (meters == null && !closed) {
                meters = new LibraryMeters(backend.node());
            }
            return meters == null ? "" : meters.text();
        }
    }

    /** Ends the measurements. */
    @Override
    public void close() {
        backend.node().removeMetricsListener(node);
        synchronized (node) {
            closed = true;
            if (meters != null) {
                meters.close();
                meters = null;
            }
        }
    }
}
