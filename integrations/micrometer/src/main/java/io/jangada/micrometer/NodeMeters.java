package io.jangada.micrometer;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.jangada.api.MetricsListener;
import io.jangada.api.RaftNode;
import io.jangada.core.RaftStatus;
import io.jangada.core.model.RoleName;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;

/** The meters of one node in one registry, which it updates as a metrics listener. */
final class NodeMeters implements MetricsListener {
    private final RaftNode<?> node;
    private final LogAge logAge = new LogAge();
    private final TaggedRegistry registry;
    private final CommandMeters commands;
    private final StorageMeters storage;
    private final MemberGauges members;
    private final SuspectGauges suspects;
    private final NetworkMeters network;
    private final Timer loop;
    private final Timer leaderless;
    private final Counter reads;
    private final Counter failedSnapshots;
    private final Map<RoleName, Counter> roles = new EnumMap<>(RoleName.class);
    private volatile int openCommands;
    private volatile long unappliedEntries;
    private volatile double queueFill;
    private volatile double receivedPart;
    private volatile long overdueEntries;

    /** The meters of the stages of a command. */
    private record CommandMeters(DistributionSummary batch, Timer queue, Timer replication, Timer duration) {}

    /** The meters of the log, the state machine and the snapshots. */
    private record StorageMeters(
            DistributionSummary batch,
            DistributionSummary bytes,
            Timer write,
            Timer sync,
            Timer apply,
            DistributionSummary applied,
            Timer taken,
            Timer restored) {}

    NodeMeters(RaftNode<?> node, TaggedRegistry registry) {
        this.node = node;
        this.registry = registry;
        this.commands = new CommandMeters(
                registry.summary("jangada.commands.batch", "commands", "Commands that left the queue together"),
                registry.timer("jangada.commands.queue", "Time of commands in the queue of the node"),
                registry.timer("jangada.commands.replication", "Time from the queue until commands are committed"),
                registry.timer("jangada.commands.duration", "Time from the call until commands have a result"));
        this.storage = new StorageMeters(
                registry.summary("jangada.log.batch", "entries", "Entries that were synced together"),
                registry.summary("jangada.log.bytes", "bytes", "Bytes that were synced together"),
                registry.timer("jangada.log.write", "Time of writes to the log without the sync"),
                registry.histogram("jangada.log.sync", "Time of syncs of the log"),
                registry.timer("jangada.apply", "Time of the state machine for a batch of entries"),
                registry.summary("jangada.apply.batch", "entries", "Entries that were applied together"),
                registry.timer("jangada.snapshot.taken", "Time to write a snapshot"),
                registry.timer("jangada.snapshot.restored", "Time to restore a snapshot"));
        this.members = new MemberGauges(node, registry);
        this.network = new NetworkMeters(registry);
        this.loop = registry.timer("jangada.loop", "Working time of the event loop");
        this.leaderless = registry.timer("jangada.leaderless", "Time from the last contact with a leader to the next");
        this.reads = registry.counter("jangada.reads", Tags.empty(), "Reads that needed the leader");
        this.failedSnapshots = registry.counter("jangada.snapshot.failed", Tags.empty(), "Snapshots that have failed");
        registry.gauge(
                "jangada.snapshot.overdue",
                Tags.empty(),
                "Entries since an unfinished snapshot was due",
                () -> overdueEntries);
        for (RoleName role : RoleName.values()) {
            String tag = role.name().toLowerCase(Locale.ROOT);
            roles.put(role, registry.counter("jangada.roles", Tags.of("role", tag), "Changes to this role"));
        }
        registerQueues();
        registry.seconds(
                "jangada.log.age",
                Tags.empty(),
                "Age of the first entry in the log",
                () -> logAge.nanos(System.nanoTime()) / 1e9);
        registry.gauge(
                "jangada.snapshot.received",
                Tags.empty(),
                "Part of the latest snapshot from a leader that has arrived",
                () -> receivedPart);
        new StatusGauges(node).registerWith(registry);
        this.suspects = new SuspectGauges(node, registry);
        node.onStatusChange(suspects);
    }

    private void registerQueues() {
        Tags none = Tags.empty();
        registry.gauge("jangada.queue.commands", none, "Submitted commands that are not committed", () -> openCommands);
        registry.gauge(
                "jangada.queue.unapplied", none, "Committed entries that are not applied", () -> unappliedEntries);
        registry.gauge(
                "jangada.queue.fill", none, "Fill of the fuller queue; commands are rejected at 1", () -> queueFill);
    }

    void remove() {
        suspects.close();
        registry.removeAll();
    }

    @Override
    public void commandsTaken(int number, long nanos) {
        commands.batch().record(number);
        commands.queue().record(nanos, NANOSECONDS);
    }

    @Override
    public void commandsCommitted(int number, long nanos) {
        commands.replication().record(nanos, NANOSECONDS);
    }

    @Override
    public void commandsCompleted(int number, long nanos) {
        commands.duration().record(nanos, NANOSECONDS);
    }

    @Override
    public void readsTaken(int number) {
        reads.increment(number);
    }

    @Override
    public void entriesWritten(int entries, long bytes, long writeNanos, long syncNanos) {
        storage.batch().record(entries);
        storage.bytes().record((double) bytes);
        storage.write().record(writeNanos, NANOSECONDS);
        storage.sync().record(syncNanos, NANOSECONDS);
    }

    @Override
    public void entriesApplied(long entries, long nanos) {
        storage.applied().record((double) entries);
        storage.apply().record(nanos, NANOSECONDS);
    }

    @Override
    public void messageHandled(String type, long nanos) {
        network.handled(type, nanos);
    }

    @Override
    public void trafficMeasured(long sentBytes, long receivedBytes, long droppedMessages, long decodingNanos) {
        network.measured(new NetworkMeters.Traffic(sentBytes, receivedBytes, droppedMessages, decodingNanos));
    }

    @Override
    public void loopWorked(long nanos) {
        loop.record(nanos, NANOSECONDS);
    }

    @Override
    public void queuesMeasured(int open, int maxOpen, long unapplied, long maxUnapplied) {
        openCommands = open;
        unappliedEntries = unapplied;
        queueFill = Math.min(1, Math.max((double) open / maxOpen, (double) unapplied / maxUnapplied));
        RaftStatus status = node.status().raft();
        members.retain(status.currentMembership());
        logAge.record(status.firstIndex(), status.lastIndex(), System.nanoTime());
    }

    @Override
    public void memberMeasured(long member, long missingEntries, long unheardForNanos) {
        members.seen(member);
    }

    @Override
    public void roleChanged(RoleName role, long term) {
        Counter counter = roles.get(role);
        if (counter != null) {
            counter.increment();
        }
    }

    @Override
    public void leaderFound(long term, long nanos) {
        leaderless.record(nanos, NANOSECONDS);
    }

    @Override
    public void snapshotFailed() {
        failedSnapshots.increment();
    }

    @Override
    public void snapshotOverdue(long entries) {
        overdueEntries = entries;
    }

    @Override
    public void snapshotTaken(long bytes, long nanos) {
        storage.taken().record(nanos, NANOSECONDS);
    }

    @Override
    public void snapshotSending(long member, long sentBytes, long totalBytes) {
        members.snapshotSending(member, (double) sentBytes / totalBytes);
    }

    @Override
    public void snapshotReceiving(long receivedBytes, long totalBytes) {
        receivedPart = (double) receivedBytes / totalBytes;
    }

    @Override
    public void snapshotRestored(long bytes, long nanos) {
        storage.restored().record(nanos, NANOSECONDS);
    }
}
