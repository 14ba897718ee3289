package io.jangada.server.observe;

import static io.jangada.server.observe.MetricsText.label;

import io.jangada.api.DiskStatus;
import io.jangada.api.NodeStatus;
import io.jangada.api.StorageSpace;
import io.jangada.api.error.OverloadedException;
import io.jangada.backup.write.ArchiveStatus;
import io.jangada.core.RaftStatus;
import io.jangada.core.model.SpaceLevel;
import io.jangada.kv.model.Alarm;
import io.jangada.server.api.call.Backend;
import io.jangada.server.config.ProductVersion;
import io.jangada.server.net.ClientBudget;
import io.jangada.server.net.Limit;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Writes the metrics of the server that etcd does not have. Their names start with {@code jangada_}. */
record ServerMetrics(Backend backend, MetricsText text) {
    private static final double NANOS_PER_SECOND = 1e9;

    /** @param expiries when the certificate for each kind of connections expires */
    void write(Map<String, Supplier<Instant>> expiries) {
        NodeStatus status = backend.node().status();
        text.flag(
                "jangada_node_failed",
                "",
                "1 if this member has stopped because its disk failed or an invariant was violated",
                status.health() == NodeStatus.Health.FAILED);
        String version = ProductVersion.CURRENT.number();
        text.gauge("jangada_build_info", label("version", version), "The version of Jangada", 1);
        text.counter(
                "jangada_output_dropped_lines_total",
                "Log lines that were dropped because an output was blocked or slow",
                OutputQueue.droppedLines());
        text.gauge(
                "jangada_different_settings",
                "The number of settings that the members must share, but do not",
                backend.clusterView().settings().differences().size());
        writeLog(status);
        writeStore();
        writeDisk(status.disk());
        writeLimits(backend.budget());
        if (backend.archive() != null) {
            writeArchive(backend.archive().status());
        }
        expiries.forEach((connections, expiry) -> text.gauge(
                "jangada_certificate_expiry_seconds",
                label("connections", connections),
                "When the certificate of this server, or one in its chain, expires, in seconds since 1970",
                expiry.get().getEpochSecond()));
    }

    private void writeLog(NodeStatus status) {
        RaftStatus raft = status.raft();
        text.gauge("jangada_raft_term", "The current term", raft.term());
        text.gauge("jangada_raft_commit_index", "The last entry that is known to be committed", raft.commitIndex());
        text.gauge("jangada_raft_applied_index", "The last entry that this member has applied", status.appliedIndex());
        text.gauge("jangada_log_first_index", "The first entry that is in the log", raft.firstIndex());
        text.gauge("jangada_log_last_index", "The last entry that is in the log", raft.lastIndex());
        text.gauge("jangada_snapshot_index", "The last entry in the newest snapshot, or 0", raft.snapshotIndex());
    }

    private void writeStore() {
        text.gauge(
                "jangada_index_memory_bytes",
                "Heap that the index of keys uses",
                backend.store().indexBytes());
        text.gauge(
                "jangada_index_live_bytes",
                "Heap of the index without the history",
                backend.store().liveIndexBytes());
        text.gauge(
                "jangada_index_memory_limit_bytes",
                "Live size of the index at which puts are rejected: the largest limit that a quorum has",
                backend.writes().quota().limitBytes());
        text.gauge(
                "jangada_leases",
                "The number of leases",
                backend.store().leases().count());
        text.gauge(
                "jangada_lease_wait_seconds",
                "Remaining time without new leases after a restore or recovery",
                Math.max(0, backend.store().leases().remainingWaitSeconds()));
        List<Alarm> alarms = backend.alarms().all();
        for (Alarm.Type type : Alarm.Type.values()) {
            text.flag(
                    "jangada_alarm",
                    label("type", nameOf(type)),
                    "1 if this member knows an alarm of this type for any member",
                    alarms.stream().anyMatch(alarm -> alarm.type() == type));
        }
    }

    private void writeArchive(ArchiveStatus archive) {
        text.gauge(
                "jangada_backup_lag_seconds",
                "Age of the oldest change that the archive cannot restore yet; 0 if there is none",
                archive.lagMillis() / 1e3);
        text.gauge(
                "jangada_backup_newest_moment_seconds",
                "Time of the newest moment in the archive, in seconds since 1970; 0 if it is unknown",
                archive.newestMomentMillis() / 1000);
        text.gauge(
                "jangada_backup_newest_full_seconds",
                "Time of the newest full backup, in seconds since 1970; 0 if it is unknown",
                archive.newestFullMillis() / 1000);
        text.gauge("jangada_backup_revision", "The newest archived revision", archive.revision());
        text.gauge("jangada_backup_interval_seconds", "The setting backup-interval", archive.intervalMillis() / 1e3);
        text.flag(
                "jangada_backup_failing",
                "",
                "1 if the last attempt to use the archive has failed",
                !archive.problem().isEmpty());
        text.counter(
                "jangada_backup_gaps_total",
                "Gaps, lost objects and jumps of the clock that this member has seen",
                archive.gaps());
    }

    private void writeDisk(DiskStatus disk) {
        StorageSpace space = disk.space();
        text.gauge(
                "jangada_disk_usable_bytes",
                "Free bytes on the disk of the log; +Inf if no limit is known",
                space.isUnlimited() ? Double.POSITIVE_INFINITY : (double) space.usableBytes());
        text.gauge(
                "jangada_disk_reserve_bytes", "With fewer usable bytes, commands are rejected", space.reserveBytes());
        for (SpaceLevel level : SpaceLevel.values()) {
            text.flag(
                    "jangada_disk_space_level",
                    label("level", nameOf(level)),
                    "1 for the current level of free disk space, 0 for the others. Scarce: a leader rejects commands."
                            + " Exhausted: a follower also rejects entries",
                    space.level() == level);
        }
        text.gauge(
                "jangada_disk_stalled_seconds",
                "Time since the disk stopped responding; 0 if it responds",
                disk.stall().forNanos() / NANOS_PER_SECOND);
    }

    private void writeLimits(ClientBudget budget) {
        for (OverloadedException.Limit limit : OverloadedException.Limit.values()) {
            text.counter(
                    "jangada_requests_refused_total",
                    label("limit", nameOf(limit)),
                    "Client requests that were rejected without effect because of a limit. Space: free disk space."
                            + " Work: all other limits",
                    Stream.of(Limit.values())
                            .filter(each -> (each == Limit.DISK_SPACE) == (limit == OverloadedException.Limit.SPACE))
                            .mapToLong(budget::refusals)
                            .sum());
        }
        for (Limit limit : Limit.values()) {
            text.counter(
                    "jangada_limit_refusals_total",
                    label("limit", limit.label()),
                    "Connections, calls and watches that a limit has refused or ended",
                    budget.refusals(limit));
        }
        text.gauge("jangada_client_memory_limit_bytes", "The budget for all memory of clients", budget.limitBytes());
        for (ClientBudget.Use use : ClientBudget.Use.values()) {
            text.gauge(
                    "jangada_client_memory_bytes",
                    label("use", nameOf(use)),
                    "Memory that is charged to clients",
                    budget.usedBytes(use));
        }
    }

    private static String nameOf(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
