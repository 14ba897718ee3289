package io.jangada.server.observe;

import io.jangada.api.DiskStatus;
import io.jangada.api.NodeStatus;
import io.jangada.api.StorageSpace;
import io.jangada.api.error.OverloadedException;
import io.jangada.core.RaftStatus;
import io.jangada.core.model.SpaceLevel;
import io.jangada.server.api.Backend;
import io.jangada.server.cluster.IndexQuota;
import io.jangada.server.net.ClientBudget;
import io.jangada.server.net.Limit;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.Locale;
import java.util.function.DoubleSupplier;
import java.util.stream.Stream;

/**
 * The metrics of one member for Prometheus, read at the time of each request. Metrics that etcd has too have etcd's
 * names, so that dashboards for etcd work. All others start with {@code jangada_}. Micrometer keeps only a weak
 * reference to this object, so the endpoint must keep a strong one.
 */
final class ServerMetrics {
    private static final double NANOS_PER_SECOND = 1e9;

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final Backend backend;
    private final MetricSources sources;

    /** Creates the metrics, which loads hundreds of classes. */
    ServerMetrics(Backend backend, MetricSources sources) {
        this.backend = backend;
        this.sources = sources;
        registerServer();
        registerLog();
        registerDisk();
        registerRefusals();
        registerCertificates();
    }

    /** Returns all metrics in Prometheus' text format, version 0.0.4. */
    String text() {
        return registry.scrape();
    }

    private void registerServer() {
        gauge(
                "etcd_server_has_leader",
                "1 if this member runs and knows a leader, else 0",
                () -> flag(backend.watch().leaderKnown()));
        gauge("etcd_server_is_leader", "1 if this member is the leader, else 0", () -> flag(works() && raft().leads()));
        gauge(
                "etcd_server_is_learner",
                "1 if this member is a learner, else 0",
                () -> flag(backend.clusterView().isLearner()));
        gauge(
                "jangada_node_failed",
                "1 if this member has stopped itself because its disk failed or an invariant was violated, else 0",
                () -> flag(backend.node().status().health() == NodeStatus.Health.FAILED));
        counter(
                "etcd_server_leader_changes_seen_total",
                "Number of times that this member has seen a new leader, including the first one",
                sources.leaderChanges()::count);
        // These are gauges in etcd. This library does not allow the suffix _total for gauges; queries work in the same
        // way.
        counter(
                "etcd_server_proposals_committed_total",
                "The log index up to which this member knows entries to be committed",
                () -> raft().commitIndex());
        counter(
                "etcd_server_proposals_applied_total",
                "The log index up to which this member has applied entries to its store",
                () -> backend.node().status().appliedIndex());
        gauge(
                "etcd_mvcc_db_total_size_in_bytes",
                "Bytes on disk that the store of this member uses",
                () -> backend.store().sizeBytes());
        gauge(
                "etcd_mvcc_db_total_size_in_use_in_bytes",
                "Estimated bytes of the store of this member without deleted data",
                () -> backend.store().sizeInUseBytes());
        gauge("jangada_index_memory_bytes", "Bytes of the heap that the index of keys uses", () -> backend.store()
                .indexBytes());
        gauge(
                "jangada_index_memory_limit_bytes",
                "Size of the index at which puts are rejected: the smallest limit of all members",
                new IndexQuota(backend)::limitBytes);
        // `etcdctl check datascale` fails without this metric.
        if (ResidentMemory.isKnown()) {
            gauge("process_resident_memory_bytes", "Physical memory that this process uses", ResidentMemory::bytes);
        }
    }

    private void registerLog() {
        gauge("jangada_raft_term", "The current term", () -> raft().term());
        gauge(
                "jangada_raft_commit_index",
                "The last entry that this member knows to be committed",
                () -> raft().commitIndex());
        gauge("jangada_raft_applied_index", "The last entry that this member has applied", () -> backend.node()
                .status()
                .appliedIndex());
        gauge("jangada_log_first_index", "The first entry that is in the log", () -> raft().firstIndex());
        gauge("jangada_log_last_index", "The last entry that is in the log", () -> raft().lastIndex());
        gauge(
                "jangada_snapshot_index",
                "The last entry in the newest snapshot; 0 without a snapshot",
                () -> raft().snapshotIndex());
    }

    private void registerDisk() {
        gauge(
                "jangada_disk_usable_bytes",
                "Free bytes on the disk of the log; +Inf if no limit is known",
                () -> usableBytes(disk().space()));
        gauge(
                "jangada_disk_reserve_bytes",
                "If the disk has fewer usable bytes than this, commands are rejected",
                () -> disk().space().reserveBytes());
        for (SpaceLevel level : SpaceLevel.values()) {
            gauge(
                    "jangada_disk_space_level",
                    Tags.of("level", label(level)),
                    "1 for the current level of free disk space, 0 for the others. Scarce: a leader rejects commands."
                            + " Exhausted: a follower also rejects entries",
                    () -> flag(disk().space().level() == level));
        }
        gauge(
                "jangada_disk_stalled_seconds",
                "Time since the disk stopped responding; 0 if it responds",
                () -> disk().stall().forNanos() / NANOS_PER_SECOND);
    }

    private void registerRefusals() {
        ClientBudget budget = backend.budget();
        for (OverloadedException.Limit limit : OverloadedException.Limit.values()) {
            counter(
                    "jangada_requests_refused_total",
                    Tags.of("limit", label(limit)),
                    "Client requests that were rejected without effect because of a limit. Space: free disk space."
                            + " Work: all other limits",
                    () -> Stream.of(Limit.values())
                            .filter(each -> (each == Limit.DISK_SPACE) == (limit == OverloadedException.Limit.SPACE))
                            .mapToLong(budget::refusals)
                            .sum());
        }
        for (Limit limit : Limit.values()) {
            counter(
                    "jangada_limit_refusals_total",
                    Tags.of("limit", limit.label()),
                    "Connections, calls and watches that a limit has refused or ended",
                    () -> budget.refusals(limit));
        }
        gauge("jangada_client_memory_limit_bytes", "The budget for all memory of clients", budget::limitBytes);
        for (ClientBudget.Use use : ClientBudget.Use.values()) {
            gauge(
                    "jangada_client_memory_bytes",
                    Tags.of("use", label(use)),
                    "Memory that is charged to clients",
                    () -> budget.usedBytes(use));
        }
    }

    private void registerCertificates() {
        sources.expiries()
                .forEach((connections, expiry) -> gauge(
                        "jangada_certificate_expiry_seconds",
                        Tags.of("connections", connections),
                        "When the certificate of this server, or one in its chain, expires, in seconds since 1970",
                        () -> expiry.get().getEpochSecond()));
    }

    private void gauge(String name, String help, DoubleSupplier value) {
        gauge(name, Tags.empty(), help, value);
    }

    private void gauge(String name, Tags tags, String help, DoubleSupplier value) {
        Gauge.builder(name, this, self -> value.getAsDouble())
                .tags(tags)
                .description(help)
                .register(registry);
    }

    private void counter(String name, String help, DoubleSupplier value) {
        counter(name, Tags.empty(), help, value);
    }

    private void counter(String name, Tags tags, String help, DoubleSupplier value) {
        FunctionCounter.builder(name, this, self -> value.getAsDouble())
                .tags(tags)
                .description(help)
                .register(registry);
    }

    private static double usableBytes(StorageSpace space) {
        return space.isUnlimited() ? Double.POSITIVE_INFINITY : space.usableBytes();
    }

    private boolean works() {
        return backend.node().status().health() == NodeStatus.Health.RUNNING;
    }

    private RaftStatus raft() {
        return backend.node().status().raft();
    }

    private DiskStatus disk() {
        return backend.node().status().disk();
    }

    private static double flag(boolean set) {
        return set ? 1 : 0;
    }

    private static String label(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
