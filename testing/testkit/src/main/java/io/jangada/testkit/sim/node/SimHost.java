package io.jangada.testkit.sim.node;

import static java.util.Objects.requireNonNull;

import io.jangada.HostBuilder;
import io.jangada.RaftHost;
import io.jangada.api.GroupId;
import io.jangada.api.HostStatus;
import io.jangada.api.spi.Transport;
import io.jangada.core.config.Limits;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.storage.SharedLogUsage;
import io.jangada.storage.SharedLogView;
import io.jangada.testkit.check.SafetyViolation;
import io.jangada.testkit.sim.Coverage;
import io.jangada.testkit.sim.Deed;
import io.jangada.testkit.sim.HostEvent;
import io.jangada.testkit.sim.SimProcess;
import io.jangada.testkit.sim.SimProcess.Part;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.sim.state.SimStateMachine;
import io.jangada.testkit.sim.store.SharedLogTables;
import io.jangada.testkit.sim.store.SimFolders;
import io.jangada.testkit.sim.world.DriftingClock;
import io.jangada.testkit.sim.world.Pause;
import io.jangada.testkit.sim.world.SimWorld;
import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The production {@link RaftHost} on the machine of a simulated node, in simulations with {@code Activity.HOSTS}. It
 * starts, pauses and stops with that node, which shares its log, its transport and its heartbeats.
 */
public final class SimHost {
    /** The program that uses a host. */
    public interface User {
        /** Called after each start of the host. */
        void started(SimHost host);

        /** Called just before a power failure, which interrupts the calls that this method makes. */
        void beforePowerFailure(SimHost host);
    }

    private record Run(RecordedHost host, HostProcess process, IdleDetector transport) {}

    private final SimNode node;
    private final NodeId id;
    private final SimWorld world;
    private final DriftingClock clock;
    private final SimRandom chance;
    /** The latest replica of each further group, including removed ones. */
    private final Map<GroupId, GroupOnHost> replicas = new LinkedHashMap<>();

    private final PassiveGroups passive;
    private final Map<GroupId, Membership> addresses = new LinkedHashMap<>();

    private @Nullable Run run;
    private @Nullable User user;
    /** True from a failure of the disk until the restart that it causes. */
    private boolean failed;

    private long syncsAtLatestWrite;

    SimHost(SimNode node, NodeId id, SimWorld world, DriftingClock clock) {
        this.node = node;
        this.id = id;
        this.world = world;
        this.clock = clock;
        this.chance = world.chance().fork("host " + id);
        this.passive = new PassiveGroups(world, this);
    }

    public static String addressOf(NodeId host) {
        return "host-" + host + ":7000";
    }

    public NodeId id() {
        return id;
    }

    SimFolders folders() {
        return node.disk().folders();
    }

    /** Returns whether this host has lost its data once. */
    public boolean isWiped() {
        return node.isWiped();
    }

    public void setUser(User value) {
        user = value;
    }

    void place(GroupId group, GroupOnHost replica) {
        replicas.put(group, replica);
    }

    /** Returns null if this host has never had a replica of the group, and for the checked group. */
    @Nullable
    GroupOnHost replicaOf(GroupId group) {
        return replicas.get(group);
    }

    public Collection<GroupOnHost> replicas() {
        return replicas.values();
    }

    /** Returns the host for its user; null while it is stopped, paused or failed. Each start creates another object. */
    public @Nullable RecordedHost running() {
        return run == null || failed || run.process().isPaused() ? null : run.host();
    }

    boolean isDraining() {
        return run != null && run.host().isDraining();
    }

    /**
     * Starts the host, and returns the log of the checked node.
     *
     * @param network returns the transport for the incarnation of the host
     */
    SharedLogView start(LongFunction<Transport> network, Pause pause, SimProcess.Factory factory) throws IOException {
        HostProcess process = new HostProcess(world, this, clock, pause, chance);
        addresses.clear();
        Coverage coverage = world.stats().coverage();
        IdleDetector[] transport = new IdleDetector[1];
        RaftHost host = configure(RecordedHost.of(null, coverage).builder())
                .transport(config -> {
                    Transport faulty = factory.hostTransport(network.apply(config.incarnation()));
                    transport[0] = new IdleDetector(id, world, new ObservedGroups(this, faulty), this::leads);
                    return transport[0];
                })
                .environment(process)
                .stateMachines(this::stateMachineOf)
                .start();
        run = new Run(RecordedHost.of(host, coverage), process, transport[0]);
        failed = false;
        passive.started(process.log());
        if (passive.isCrowded()) {
            writeCrowdLater(process);
        }
        if (user != null) {
            user.started(this);
        }
        return process.log().open(GroupId.FIRST, folders().open(GroupId.FIRST));
    }

    /** Fails while the host starts, because the user decides when a stored group runs. The host must start anyway. */
    private SimStateMachine stateMachineOf(GroupId group) throws IOException {
        if (run == null) {
            throw new IOException("the simulated user starts this group later");
        }
        return requireNonNull(replicas.get(group)).stateMachine();
    }

    /** Draws other settings for each start. The segments are so small that a few syncs fill one. */
    private HostBuilder configure(HostBuilder builder) {
        Limits limits = world.plan().limits();
        if (!limits.equals(Limits.DEFAULT) && chance.chance(0.3)) {
            builder.memoryLimit(8L * limits.maxCommandBytes());
        }
        return builder.self(id, addressOf(id))
                .cluster(PassiveGroups.CLUSTER)
                .timing(world.plan().timing())
                .limits(limits)
                .segmentBytes((int) chance.between(32 << 10, 96 << 10));
    }

    private void writeCrowdLater(HostProcess process) {
        world.scheduler().after(1 + chance.exponential(world.plan().timing().electionTimeoutMinNanos()), () -> {
            if (run == null || run.process() != process || !world.damagedNodes().isOpen()) {
                return;
            }
            if (running() != null && !node.isInTurn() && !node.disk().mayFail()) {
                try {
                    passive.write();
                    passive.checkTables();
                } catch (IOException e) {
                    world.checks().report(new SafetyViolation("NoFailure", "the log of host " + id + " fails: " + e));
                }
            }
            writeCrowdLater(process);
        });
    }

    boolean isCrowded() {
        return passive.isCrowded();
    }

    /** Returns the memberships that the host has passed to its transport. */
    Map<GroupId, Membership> addresses() {
        return addresses;
    }

    /** Returns the transport of the running host for the checked node. */
    Transport transport() {
        return requireNonNull(run).process().transportOf(GroupId.FIRST);
    }

    private boolean leads(GroupId group) {
        GroupOnHost replica = replicas.get(group);
        return replica == null ? node.leads() : replica.leads();
    }

    /** Records that the writes of one group have become durable. */
    void writesSynced() {
        if (run != null) {
            long syncs = run.process().log().usage().syncs();
            world.stats().host(HostEvent.SYNC_SHARED, syncs == syncsAtLatestWrite ? 1 : 0);
            syncsAtLatestWrite = syncs;
        }
    }

    /** Lets the leaders on this host prepare a write, so that the next sync has the records of several groups. */
    void queueWrites() {
        if (run != null && !failed) {
            replicas.values().stream().filter(GroupOnHost::leads).forEach(GroupOnHost::propose);
            run.process().runNow(Part.LOOP);
        }
    }

    /** Writes the shared log at once. The power must fail next. */
    void writeNow() {
        if (run != null) {
            run.process().runNow(Part.JOURNAL);
        }
    }

    /** Lets the further groups prepare a snapshot. */
    void queueSnapshots() {
        if (run != null && !failed) {
            replicas.values().forEach(GroupOnHost::takeSnapshot);
            run.process().runNow(Part.APPLY);
        }
    }

    /** Writes the received pieces and the new snapshots of the further groups at once. The power must fail next. */
    void writeSnapshotsNow() {
        if (run != null && folders().hasPower()) {
            run.process().runNow(Part.BACKGROUND);
            run.process().runNow(Part.SNAPSHOT);
            world.stats().host(HostEvent.SNAPSHOT_INTERRUPTED, folders().hasPower() ? 0 : 1);
        }
    }

    /** Returns the checked group, or a running further group. The latter gets a command, because it may be idle. */
    GroupId drawBusyGroup() {
        List<GroupOnHost> running = runningReplicas();
        if (running.isEmpty() || chance.chance(0.5)) {
            return GroupId.FIRST;
        }
        GroupOnHost replica = chance.pick(running);
        replica.propose();
        return replica.groupId();
    }

    private List<GroupOnHost> runningReplicas() {
        return replicas.values().stream()
                .filter(replica -> replica.node() != null)
                .toList();
    }

    /** Returns whether the node of this group is paused within a turn. */
    boolean isInTurn(GroupId group) {
        return run != null && run.process().isInTurn(group);
    }

    /** Reports a critical moment of a further group. */
    void reportCriticalMoment() {
        world.stats().host(HostEvent.CRITICAL_MOMENT, 1);
        world.criticalMoments().report(node.id());
    }

    /** Returns whether a fault of the disk has caused this failure. In that case, the host restarts soon. */
    boolean restartsAfter(@Nullable Throwable failure) {
        if (!node.disk().hasCaused(failure)) {
            return false;
        }
        if (!failed && run != null) {
            failed = true;
            restartLater(run.process(), failure);
        }
        return true;
    }

    /** As {@link #restartsAfter}, for the failure of a node. A full disk is no excuse for that. */
    boolean restartsAfterStop(@Nullable Throwable failure) {
        return node.disk().hasFailedSync(failure) && restartsAfter(failure);
    }

    private void restartLater(HostProcess ending, @Nullable Throwable failure) {
        world.scheduler().after(1 + chance.exponential(world.plan().timing().heartbeatIntervalNanos()), () -> {
            if (run == null || run.process() != ending) {
                return;
            }
            if (node.isInTurn()) {
                restartLater(ending, failure);
            } else {
                node.restartAfterDiskFailure(failure);
            }
        });
    }

    /** Stops the host. Without a power failure, half of the healthy hosts are closed and the others are killed. */
    void stop(boolean powerFailure) {
        Run ending = run;
        if (ending == null) {
            return;
        }
        if (ending.transport().hasIdleLeader()) {
            world.stats().deed(Deed.IDLE_LEADER_STOPPED);
        }
        if (running() != null) {
            checkStatus(ending.host());
            checkRows();
            if (!powerFailure && !node.disk().mayFail() && chance.chance(0.5)) {
                ending.host().close();
            } else if (powerFailure && user != null) {
                user.beforePowerFailure(this);
                passive.convertInPowerFailure(ending.process().log());
            }
        }
        countWork();
        if (powerFailure && folders().hasUnsynced(SimFolders.SHARED_LOG)) {
            world.stats().host(HostEvent.WRITE_INTERRUPTED, 1);
        }
        run = null;
        ending.process().close();
        replicas.values().forEach(GroupOnHost::stopped);
    }

    private void checkStatus(RecordedHost host) {
        int running = runningReplicas().size();
        HostStatus status = host.status();
        boolean knowsItself = host.id().equals(id)
                && host.address().equals(addressOf(id))
                && host.cluster().equals(PassiveGroups.CLUSTER);
        if (!knowsItself
                || !reportsSpace(host)
                || status.groups().running() + status.groups().failed() != running) {
            String message = "host " + id + " runs " + running + " further groups, but reports " + status;
            world.checks().report(new SafetyViolation("HostCatalog", message));
        }
    }

    private void checkRows() {
        long stale = SharedLogTables.replicaWithStaleRow(folders().open(SimFolders.SHARED_LOG));
        if (stale != 0) {
            String message = "the log of host " + id + " lists synced records of replica " + stale + " as unsynced";
            world.checks().report(new SafetyViolation("SyncedRows", message));
        }
    }

    private boolean reportsSpace(RecordedHost host) {
        try {
            return host.usableBytes() >= 0;
        } catch (IOException e) {
            return node.disk().hasCaused(e);
        }
    }

    /** Adds the counters of the host to the statistics. Call this once, at the end of each run of the host. */
    public void countWork() {
        if (run != null) {
            HostStatus.Memory memory = run.host().status().memory();
            world.stats().host(HostEvent.MEMORY_EXHAUSTED, memory.rejectedRequests() + memory.droppedMessages());
            boolean compacted = !folders().open(SimFolders.CATALOG).list().contains("0000000000000001.log");
            world.stats().host(HostEvent.GROUP_LIST_COMPACTED, compacted ? 1 : 0);
            SharedLogUsage usage = run.process().log().usage();
            world.stats().host(HostEvent.SEGMENT_RECLAIMED, usage.removedSegments());
            world.stats().host(HostEvent.RECORD_MOVED, usage.movedRecords());
        }
    }
}
