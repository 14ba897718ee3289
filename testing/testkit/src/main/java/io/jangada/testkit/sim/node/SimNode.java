package io.jangada.testkit.sim.node;

import io.jangada.api.DamagedStateException;
import io.jangada.api.GroupId;
import io.jangada.api.NodeStatus;
import io.jangada.api.NodeStatus.Health;
import io.jangada.api.RaftNode;
import io.jangada.api.Witness;
import io.jangada.api.spi.Transport;
import io.jangada.core.RaftStatus;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.testkit.check.SafetyViolation;
import io.jangada.testkit.sim.Activity;
import io.jangada.testkit.sim.Deed;
import io.jangada.testkit.sim.HostEvent;
import io.jangada.testkit.sim.Machine;
import io.jangada.testkit.sim.SimProcess;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.sim.state.SimStateMachine;
import io.jangada.testkit.sim.store.NodeDisk;
import io.jangada.testkit.sim.store.SimFolders;
import io.jangada.testkit.sim.world.DriftingClock;
import io.jangada.testkit.sim.world.Pause;
import io.jangada.testkit.sim.world.SimWorld;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One node of the simulated cluster: its disk, its clock, and its process, which can stop and restart. */
public final class SimNode {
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
    private final StatusWatch watch;

    /** Creates a node. {@code membership} is the initial membership of the group, or none if the node joins later. */
    public SimNode(NodeId id, Membership membership, SimWorld world, SimNetwork network, SimProcess.Factory factory) {
        this.id = id;
        this.membership = membership;
        this.world = world;
        this.network = network;
        this.factory = factory;
        this.chance = world.chance().fork("node " + id);
        this.disk = new NodeDisk(id, world.chance().fork("disk " + id), world.plan());
        this.watch = new StatusWatch(id, world);
        long drift = world.plan().clockDriftPpm();
        this.clock = new DriftingClock(world.scheduler(), chance.between(-drift, drift), chance.next() >> 20);
        this.host = new SimHost(this, id, world, clock);
        this.stateMachine = new SimStateMachine(id, world);
    }

    private RaftConfig config() {
        return world.roster().config(id, membership, incarnation());
    }

    public static SimNode withId(NodeId id, List<SimNode> nodes) {
        return nodes.stream().filter(node -> node.id().equals(id)).findFirst().orElseThrow();
    }

    public NodeId id() {
        return id;
    }

    /** Returns the incarnation of the current data folder; 0 in simulations without incarnations. */
    public long incarnation() {
        return world.plan().has(Activity.INCARNATIONS) ? disk.incarnation() : 0;
    }

    public SimHost host() {
        return host;
    }

    NodeDisk disk() {
        return disk;
    }

    public boolean isWitness() {
        return world.roster().isWitness(id);
    }

    public boolean isUp() {
        return process != null;
    }

    public boolean isRunning() {
        return runners != null && !runners.pause().isProcessPaused();
    }

    /**
     * Returns whether a part of the process is paused within its turn. Until this ends, no fault can affect the node.
     */
    public boolean isInTurn() {
        return runners != null && runners.pause().isInTurn();
    }

    boolean wasPausedWithin(long nanos) {
        return runners != null && runners.pause().wasPausedWithin(nanos);
    }

    /** Returns whether this node has lost its data once. After a restart, it has another incarnation. */
    public boolean isWiped() {
        return wiped;
    }

    /** Returns whether this node was stopped permanently after its removal. */
    public boolean isRetired() {
        return retired;
    }

    /** Returns the node for clients; null while it is stopped. */
    public @Nullable RaftNode<Long> reachable() {
        return process == null ? null : world.stats().coverage().recording(process.node());
    }

    public SimStateMachine stateMachine() {
        return stateMachine;
    }

    public @Nullable NodeStatus status() {
        return process == null ? null : process.node().status();
    }

    /** Returns whether the node considers itself the leader. */
    public boolean leads() {
        return ledTerm() > 0;
    }

    /** Returns the term in which the node considers itself the leader; 0 if it does not. */
    public long ledTerm() {
        RaftStatus last = watch.last();
        return last != null && last.leads() ? last.term() : 0;
    }

    /** Returns the membership that the node uses; none while it is stopped or waits to join. */
    public Membership knownMembership() {
        RaftStatus last = watch.last();
        return last == null ? Membership.NONE : last.currentMembership();
    }

    /** Starts the process with the data on the disk. */
    public void start() {
        if (process != null) {
            return;
        }
        retired = false;
        Pause pause = new Pause(world);
        SimNodeStart.Stores stores = new SimNodeStart(host, disk, world)
                .open(pause, () -> host.start(ofHost -> attachHost(ofHost, pause), pause, factory));
        if (stores == null) {
            return;
        }
        stateMachine = stateMachine.restarted();
        Machine machine = new Machine(
                config(),
                stores.log(),
                stores.snapshots(),
                world.plan().has(Activity.HOSTS)
                        ? host.transport()
                        : network.attach(id, incarnation(), pause::afterCall),
                isWitness() ? new Witness<>() : stateMachine,
                clock.pausable(pause),
                world.plan().operations().snapshotEntries(),
                chance.next());
        launch(machine, pause);
    }

    private Transport attachHost(long hostIncarnation, Pause pause) {
        disk.setIncarnation(hostIncarnation);
        return network.attach(id, hostIncarnation, pause::afterCall);
    }

    /** Starts the process unless it is running, perhaps with another release. */
    public void restart() {
        if (process == null) {
            world.stats().restart();
            if (world.roster().restarts(id)) {
                world.stats().deed(world.roster().runsLastRelease(id) ? Deed.ROLLBACK : Deed.UPGRADE);
                world.trace().on(id, 22, () -> world.roster().runsLastRelease(id) ? "ROLLED BACK" : "UPGRADED");
            }
            start();
        }
    }

    private void launch(Machine machine, Pause pause) {
        world.stats().coverage().configured(machine.config());
        SimProcess started;
        try {
            started = factory.start(machine);
        } catch (RuntimeException e) {
            if (hasDamagedState(e)) {
                end(false);
                rebuildState();
            } else {
                world.checks().report(new SafetyViolation("Recovery", "node " + id + " does not start: " + e));
            }
            return;
        }
        process = started;
        NodeRunners present = new NodeRunners(world, started, clock, pause, chance, new Run(started));
        if (network.isCalm()) {
            present.calm();
        }
        runners = present;
        present.wakeAll();
        world.criticalMoments().report(id());
    }

    /** Stops the process, by a power failure or without one. After a power failure, the disk may lose unsynced data. */
    public void crash(boolean powerFailure) {
        if (process != null) {
            end(powerFailure);
        }
    }

    private void end(boolean powerFailure) {
        world.trace().on(id, powerFailure ? 1 : 2, () -> powerFailure ? "POWER FAILURE" : "KILLED");
        if (runners != null && process instanceof ObservedProcess observed) {
            observed.restartReads().stops(observed, runners.pause().delayedUntilNanos());
        }
        host.stop(powerFailure);
        network.detach(id);
        process = null;
        runners = null;
        watch.stopped();
        if (powerFailure) {
            disk.losePower();
        } else {
            disk.kill();
        }
    }

    /** Simulates a power failure while the journals or the snapshot workers write their data. */
    public void crashIn(SimProcess.Part part, long minOperations, long maxOperations) {
        NodeRunners dying = runners;
        if (dying != null && isRunning()) {
            if (part == SimProcess.Part.JOURNAL) {
                dying.runNow(SimProcess.Part.LOOP); // so that arrived messages lead to writes
                host.queueWrites();
            } else {
                host.queueSnapshots();
            }
            disk.folders().failAfter(chance.between(minOperations, maxOperations));
            dying.runNow(part);
            if (part == SimProcess.Part.JOURNAL) {
                host.writeNow();
            } else {
                host.writeSnapshotsNow();
            }
        }
        crash(true);
    }

    /** Simulates a power failure between the next write of the log and its sync. */
    public void crashBeforeSync() {
        crashIn(SimProcess.Part.JOURNAL, 1, 1);
    }

    /** Stops or continues the writes of the log. The other parts of the process keep running. */
    public void holdJournal(boolean held) {
        if (runners != null) {
            runners.pause().holdJournal(held);
            runners.wakeAll();
        }
    }

    /** Lets another program fill the disk, except for this number of bytes, until {@link #freeSpace}. */
    public void fillDisk(long usableBytes) {
        world.trace().on(id, usableBytes, () -> "DISK has " + usableBytes + " bytes left");
        disk.fill(usableBytes);
    }

    /** Lets the next sync of the log fail. On a host, that is the shared log. */
    public void failNextSync() {
        world.trace().on(id, 27, () -> "DISK fails the next sync");
        disk.failNextSync();
    }

    public void freeSpace() {
        if (disk.free()) {
            world.trace().on(id, 23, () -> "DISK has space");
        }
    }

    /** Sets the wall clock forward or back. */
    public void jumpClock(long millis) {
        world.trace().on(id, millis, () -> "CLOCK jumps by " + millis + " ms");
        clock.jump(millis);
    }

    /**
     * Deletes all data of the node. It may restart with an empty disk.
     *
     * @param told whether the node then receives the initial membership, as at its first start
     */
    public void wipe(boolean told) {
        membership = told ? membership : Membership.NONE;
        crash(true);
        world.trace().on(id, 5, () -> "WIPED");
        disk = new NodeDisk(id, world.chance().fork("disk of the impostor " + id), world.plan());
        stateMachine = new SimStateMachine(id, world);
        wiped = true;
        world.checks().wiped(id);
    }

    /** Stops the node permanently. */
    public void retire() {
        crash(false);
        retired = true;
    }

    /** Pauses the process between two turns. */
    public void pause() {
        if (runners != null) {
            runners.pause().begin();
            world.trace().on(id, 3, () -> "PAUSED");
        }
    }

    /**
     * Pauses the process, or only the thread of this part, within a turn: see {@link Pause#beginInTurn}. On a host, the
     * part often belongs to a further group.
     */
    public void pauseInTurn(SimProcess.Part part, int calls, boolean wholeProcess) {
        if (runners != null) {
            GroupId group = host.drawBusyGroup();
            runners.pause().beginInTurn(new Pause.Task(group, part), calls, wholeProcess);
            String who = (group.equals(GroupId.FIRST) ? "" : "g" + group + " ") + (wholeProcess ? "PROCESS" : "THREAD");
            world.trace().on(id, 10 + calls, () -> who + " PAUSED in turn of " + part + ", call " + calls);
            runners.wakeAll();
        }
    }

    /** Ends a pause of any kind. */
    public void resume() {
        if (runners != null) {
            runners.pause().end();
            world.trace().on(id, 4, () -> "RESUMED");
            runners.wakeAll();
            world.criticalMoments().report(id());
        }
    }

    /** Ends all unusually long delays of this node, and frees its disk. */
    public void calm() {
        freeSpace();
        holdJournal(false);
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
        if (status.raft().leads() && !leads()) {
            network.elected(id, status.raft().term());
        }
        if (watch.observe(status)) {
            world.criticalMoments().report(id());
        }
    }

    private void stopped(NodeStatus status) {
        if (disk.hasFailedSync(status.failure())) {
            if (!isInTurn()) {
                restartAfterDiskFailure(status.failure());
            }
            return;
        }
        if (hasDamagedState(status.failure())) {
            if (!isInTurn()) {
                crash(false);
                rebuildState();
            }
            return;
        }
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

    /** Returns the current run of this node; null while it is down. */
    public @Nullable SimProcess process() {
        return process;
    }

    /** Frees space, and restarts the node after a failed sync, or its host after a rejected change of its groups. */
    void restartAfterDiskFailure(@Nullable Throwable failure) {
        if (NodeDisk.mentions(failure, SimFolders.FAILED_SYNC)) {
            world.stats().host(HostEvent.STOPPED_BY_FAILED_SYNC, 1);
        }
        crash(false);
        freeSpace();
        restart();
    }

    /** Returns whether the node rejects its durable state, and damage to its disk explains that. */
    private boolean hasDamagedState(@Nullable Throwable failure) {
        return failure != null
                && failure.getCause() instanceof DamagedStateException
                && stateMachine.lastApplied() > 0
                && disk.hasDamagedSnapshots();
    }

    /** Follows the advice of the node: removes the store of the state machine, and starts again. */
    private void rebuildState() {
        world.trace().on(id, 24, () -> "STATE moved away");
        stateMachine = new SimStateMachine(id, world);
        start();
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
