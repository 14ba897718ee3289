package io.jangada.testkit.sim;

import io.jangada.api.NodeStatus;
import io.jangada.api.NodeStatus.Health;
import io.jangada.api.RaftNode;
import io.jangada.api.spi.SnapshotStore;
import io.jangada.core.RaftStatus;
import io.jangada.core.config.Options;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.model.Entry;
import io.jangada.core.model.LogState;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.Salvage;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.storage.SegmentedLog;
import io.jangada.testkit.check.Digest;
import io.jangada.testkit.check.SafetyViolation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One node of the simulated cluster: its disk, its clock, and its process, which can stop and restart. */
final class SimNode {
    private static final int READ_ALL_BYTES = 1 << 30;

    private final NodeId id;
    private Membership membership;
    private final SimWorld world;
    private final SimNetwork network;
    private final SimProcess.Factory factory;
    private final SimRandom chance;
    private final DriftingClock clock;
    private final SimHost host;
    private NodeDisk disk;
    private @Nullable SimProcess process;
    private @Nullable NodeRunners runners;
    private SimStateMachine stateMachine;
    private boolean wiped;
    private boolean retired;
    private @Nullable RaftStatus lastStatus;

    /** Creates a node. {@code membership} is the initial membership of the group, or none if the node joins later. */
    SimNode(NodeId id, Membership membership, SimWorld world, SimNetwork network, SimProcess.Factory factory) {
        this.id = id;
        this.membership = membership;
        this.world = world;
        this.network = network;
        this.factory = factory;
        this.chance = world.chance().fork("node " + id);
        this.disk =
                new NodeDisk(id, world.chance().fork("disk " + id), world.plan().decay());
        world.damagedNodes().add(id);
        long drift = world.plan().clockDriftPpm();
        this.clock = new DriftingClock(world.scheduler(), chance.between(-drift, drift), chance.next() >> 20);
        this.host = new SimHost(id, world, clock, this::leads);
        this.stateMachine = new SimStateMachine(id, world);
    }

    private RaftConfig config() {
        Operations operations = world.plan().operations();
        Options options = new Options(
                true,
                operations.has(Activity.LEASE_READS),
                operations.clockDriftPercent(),
                Options.DEFAULT.promotionRounds(),
                incarnation(),
                true,
                operations.durableFirst());
        return new RaftConfig(
                id, membership, world.plan().timing(), world.plan().limits(), operations.snapshots(), options);
    }

    NodeId id() {
        return id;
    }

    /** Returns the incarnation of the current data folder; 0 in simulations without incarnations. */
    long incarnation() {
        return world.plan().has(Activity.INCARNATIONS) ? disk.incarnation() : 0;
    }

    SimHost host() {
        return host;
    }

    boolean isUp() {
        return process != null;
    }

    boolean isRunning() {
        return runners != null && !runners.pause().isProcessPaused();
    }

    /**
     * Returns whether a part of the process is paused within its turn. Until this ends, no fault can affect the node.
     */
    boolean isInTurn() {
        return runners != null && runners.pause().isInTurn();
    }

    /** Returns whether this node has lost its data once. After a restart, it has another incarnation. */
    boolean isWiped() {
        return wiped;
    }

    /** Returns whether this node was stopped permanently after its removal. */
    boolean isRetired() {
        return retired;
    }

    /** Returns the node for clients; null while it is stopped. */
    @Nullable
    RaftNode<Long> reachable() {
        return process == null ? null : world.stats().coverage().recording(process.node());
    }

    SimStateMachine stateMachine() {
        return stateMachine;
    }

    @Nullable
    NodeStatus status() {
        return process == null ? null : process.node().status();
    }

    /** Returns whether the node considers itself the leader. */
    boolean leads() {
        return lastStatus != null && process != null && lastStatus.leads();
    }

    /** Returns the term in which the node considers itself the leader; 0 if it does not. */
    long ledTerm() {
        return lastStatus != null && leads() ? lastStatus.term() : 0;
    }

    /** Returns the membership that the node uses; none while it is stopped or waits to join. */
    Membership knownMembership() {
        return lastStatus == null || process == null ? Membership.NONE : lastStatus.currentMembership();
    }

    /** Starts the process with the data on the disk. */
    void start() {
        if (process != null) {
            return;
        }
        retired = false;
        SegmentedLog storage;
        SnapshotStore snapshots;
        LogState recovered;
        List<Entry> entries;
        List<Entry> salvage;
        List<DiskDamager.DamagedSector> damage = List.of();
        try {
            damage = decay();
            storage = disk.open();
            snapshots = disk.openSnapshots(storage);
            recovered = storage.recovered();
            entries = recovered.lastIndex() < recovered.firstIndex()
                    ? List.of()
                    : storage.read(recovered.firstIndex(), recovered.lastIndex(), READ_ALL_BYTES);
            salvage = salvaged(storage, recovered);
        } catch (IOException e) {
            world.checks()
                    .report(new SafetyViolation(
                            "Recovery",
                            "node " + id + " cannot open its disk after a crash: " + e + "; damage: " + damage));
            return;
        }
        SnapshotMeta newest = snapshots.newest().orElse(null);
        traceRecovery(recovered, newest == null ? 0 : newest.index());
        world.checks().started(id, recovered, entries, salvage, newest);
        stateMachine = new SimStateMachine(id, world);
        lastStatus = null;
        Pause pause = new Pause(world);
        Machine machine = new Machine(
                config(),
                new ObservedStorage(id, storage, world),
                new ObservedSnapshots(id, snapshots, world),
                host.start(network.attach(id, incarnation(), pause::afterCall), incarnation(), pause, factory),
                stateMachine,
                () -> {
                    long nowNanos = clock.nanoTime();
                    pause.afterCall();
                    return nowNanos;
                },
                world.plan().operations().snapshotEntries(),
                chance.next());
        launch(machine, pause);
    }

    private void launch(Machine machine, Pause pause) {
        world.stats().coverage().configured(machine.config());
        SimProcess started;
        try {
            started = factory.start(machine);
        } catch (RuntimeException e) {
            world.checks().report(new SafetyViolation("Recovery", "node " + id + " does not start: " + e));
            return;
        }
        process = started;
        NodeRunners present = new NodeRunners(world, started, clock, pause, chance, new Run(started));
        if (network.isCalm()) {
            present.calm();
        }
        runners = present;
        present.wakeAll();
        world.criticalMoments().report(this);
    }

    /** Damages the disk of the stopped node at random. */
    private List<DiskDamager.DamagedSector> decay() throws IOException {
        world.stats().harm(Harm.SPOILED_WRITE, disk.takeSpoiled());
        if (world.plan().decay().isNone() || !world.damagedNodes().mayDamage(id)) {
            return List.of();
        }
        List<DiskDamager.DamagedSector> damage = disk.decay();
        if (!damage.isEmpty()) {
            world.damagedNodes().damaged(id);
            damage.forEach(sector -> world.stats().harm(sector.kind(), 1));
            if (damage.stream().anyMatch(DiskDamager.DamagedSector::mayHitSnapshots)) {
                world.checks().snapshotsMayHaveDecayed(id);
            }
            world.trace().on(id, damage.size(), () -> "DECAY " + damage);
        }
        return damage;
    }

    private static List<Entry> salvaged(SegmentedLog storage, LogState recovered) throws IOException {
        List<Entry> salvage = new ArrayList<>();
        for (Salvage part : recovered.salvage()) {
            salvage.addAll(storage.read(part.firstIndex(), part.lastIndex(), READ_ALL_BYTES));
        }
        return salvage;
    }

    private void traceRecovery(LogState recovered, long covered) {
        world.trace()
                .on(
                        id,
                        recovered.lastIndex(),
                        () -> "START t" + recovered.hardState().term() + " log " + recovered.firstIndex() + ".."
                                + recovered.lastIndex());
        boolean gap = !recovered.salvage().isEmpty();
        boolean lacks = gap || !recovered.promised().isNothing();
        if (lacks && !world.plan().decay().isNone()) {
            world.damagedNodes().foundMissing(id);
            world.stats().harm(gap ? Harm.GAP : Harm.LOST_END, 1);
            world.trace()
                    .on(id, 7, () -> "LACKS " + recovered.promised() + ", intact after gaps " + recovered.salvage());
        }
        if (covered < recovered.firstIndex() - 1) {
            world.damagedNodes().foundMissing(id);
            world.stats().harm(Harm.LOST_BEGINNING, 1);
            world.trace().on(id, 9, () -> "LACKS entries before its log; the newest snapshot is of " + covered);
        }
    }

    /** Stops the process, by a power failure or without one. After a power failure, the disk may lose unsynced data. */
    void crash(boolean powerFailure) {
        SimProcess dying = process;
        if (dying == null) {
            return;
        }
        world.trace().on(id, powerFailure ? 1 : 2, () -> powerFailure ? "POWER FAILURE" : "KILLED");
        host.stop(powerFailure);
        network.detach(id);
        process = null;
        runners = null;
        if (powerFailure) {
            disk.losePower();
        } else {
            disk.kill();
        }
    }

    /** Simulates a power failure while this part writes its data. */
    void crashIn(SimProcess.Part part, long maxOperations) {
        NodeRunners dying = runners;
        if (dying != null && isRunning()) {
            if (part == SimProcess.Part.JOURNAL) {
                dying.runNow(SimProcess.Part.LOOP); // so that arrived messages lead to writes
            }
            disk.failAfter(chance.between(0, maxOperations));
            dying.runNow(part);
        }
        crash(true);
    }

    /**
     * Deletes all data of the node. It may restart with an empty disk.
     *
     * @param told whether the node then receives the initial membership, as at its first start
     */
    void wipe(boolean told) {
        membership = told ? membership : Membership.NONE;
        crash(true);
        world.trace().on(id, 5, () -> "WIPED");
        disk = new NodeDisk(
                id,
                world.chance().fork("disk of the impostor " + id),
                world.plan().decay());
        host.wipe();
        wiped = true;
        world.checks().wiped(id);
    }

    /** Stops the node permanently. */
    void retire() {
        crash(false);
        retired = true;
    }

    /** Pauses the process between two turns. */
    void pause() {
        if (runners != null) {
            runners.pause().begin();
            world.trace().on(id, 3, () -> "PAUSED");
        }
    }

    /** Pauses the process, or only the thread of this part, within a turn: see {@link Pause#beginInTurn}. */
    void pauseInTurn(SimProcess.Part part, int calls, boolean wholeProcess) {
        if (runners != null) {
            runners.pause().beginInTurn(part, calls, wholeProcess);
            String who = wholeProcess ? "PROCESS" : "THREAD";
            world.trace().on(id, 10 + calls, () -> who + " PAUSED in turn of " + part + ", call " + calls);
            runners.wakeAll();
        }
    }

    /** Ends a pause of any kind. */
    void resume() {
        if (runners != null) {
            runners.pause().end();
            world.trace().on(id, 4, () -> "RESUMED");
            runners.wakeAll();
            world.criticalMoments().report(this);
        }
    }

    /** Ends all unusually long delays of this node. */
    void calm() {
        if (runners != null) {
            runners.calm();
        }
    }

    private void loopTurned(SimProcess turned) {
        NodeStatus status = turned.node().status();
        if (status.health() != Health.RUNNING) {
            stopped(status);
            return;
        }
        RaftStatus now = status.raft();
        world.checks().observed(now, status.appliedIndex());
        if (now.damage().isNone() && world.damagedNodes().repaired(id)) {
            world.stats().harm(Harm.REPAIRED, 1);
            world.trace().on(id, 8, () -> "REPAIRED");
        }
        RaftStatus before = lastStatus;
        lastStatus = now;
        if (before == null
                || before.role() != now.role()
                || before.term() != now.term()
                || before.commitIndex() != now.commitIndex()
                || before.membership().index() != now.membership().index()) {
            traceStatus(now);
        }
        boolean elected = now.leads() && (before == null || !before.leads());
        if (elected || (before != null && !before.membership().equals(now.membership()))) {
            world.criticalMoments().report(this);
        }
    }

    private void traceStatus(RaftStatus now) {
        long fingerprint = Digest.mix(
                Digest.mix(now.term(), now.commitIndex()), Digest.of(now.role().name()));
        world.trace()
                .on(
                        id,
                        fingerprint,
                        () -> now.role() + " t" + now.term() + " commit " + now.commitIndex() + "/"
                                + now.persistedIndex() + "/" + now.lastIndex() + " " + describe(now));
    }

    private static String describe(RaftStatus status) {
        Membership now = status.currentMembership();
        return "m" + status.membership().index() + now.voters()
                + (now.isJoint() ? " from " + now.outgoing() : "")
                + (now.learners().isEmpty() ? "" : " learn " + now.learners())
                + (now.promotions().isEmpty() ? "" : " promote " + now.promotions());
    }

    private void stopped(NodeStatus status) {
        if (wiped && !isInTurn()) {
            // As expected, the wiped node has detected that its data is lost.
            world.stats().deed(Deed.WIPED_REFUSED);
            crash(false);
            return;
        }
        if (!wiped) {
            world.checks().report(new SafetyViolation("NoFailure", "node " + id + " has failed: " + status.failure()));
        }
    }

    private final class Run implements NodeRunners.Host {
        private final SimProcess mine;

        Run(SimProcess mine) {
            this.mine = mine;
        }

        @Override
        public boolean isOver() {
            return process != mine;
        }

        @Override
        public void loopTurned() {
            SimNode.this.loopTurned(mine);
        }
    }
}
