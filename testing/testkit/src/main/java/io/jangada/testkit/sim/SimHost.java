package io.jangada.testkit.sim;

import io.jangada.RaftHost;
import io.jangada.api.GroupId;
import io.jangada.api.spi.Transport;
import io.jangada.core.model.NodeId;
import io.jangada.testkit.check.SafetyViolation;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The production {@link RaftHost} on the machine of a simulated node, in simulations with {@link Activity#HOSTS}. It
 * starts, pauses and stops with that node, which shares its transport and its heartbeats.
 */
final class SimHost {
    private static final int SEGMENT_BYTES = 16 << 10;

    /** The program that uses a host. */
    interface User {
        /** Called after each start of the host. */
        void started(SimHost host);

        /** Called just before a power failure, which interrupts the calls that this method makes. */
        void beforePowerFailure(SimHost host);
    }

    private record Run(RecordedHost host, HostProcess process, IdleDetector transport) {}

    private final NodeId id;
    private final SimWorld world;
    private final DriftingClock clock;
    private final BooleanSupplier checkedNodeLeads;
    private final SimRandom chance;
    private HostDisks disks = new HostDisks();
    private @Nullable Run run;
    private @Nullable User user;
    private boolean wiped;

    SimHost(NodeId id, SimWorld world, DriftingClock clock, BooleanSupplier checkedNodeLeads) {
        this.id = id;
        this.world = world;
        this.clock = clock;
        this.checkedNodeLeads = checkedNodeLeads;
        this.chance = world.chance().fork("host " + id);
    }

    static String addressOf(NodeId host) {
        return "host-" + host + ":7000";
    }

    NodeId id() {
        return id;
    }

    HostDisks disks() {
        return disks;
    }

    /** Returns whether this host has lost its data once. */
    boolean isWiped() {
        return wiped;
    }

    void setUser(User value) {
        user = value;
    }

    /** Returns the host for its user; null while it is stopped or paused. Each start creates another object. */
    @Nullable
    RecordedHost running() {
        return run == null || run.process().isPaused() ? null : run.host();
    }

    /** Starts the host, if the simulation has hosts. Returns the transport for the checked node. */
    Transport start(Transport network, long incarnation, Pause pause, SimProcess.Factory factory) {
        if (!world.plan().has(Activity.HOSTS)) {
            return network;
        }
        HostProcess process = new HostProcess(world, disks, clock, pause, chance, incarnation);
        IdleDetector transport = new IdleDetector(id, world, factory.hostTransport(network), this::leads);
        Coverage coverage = world.stats().coverage();
        try {
            RaftHost host = RecordedHost.of(null, coverage)
                    .builder()
                    .self(id, addressOf(id))
                    .timing(world.plan().timing())
                    .segmentBytes(SEGMENT_BYTES)
                    .transport(config -> transport)
                    .environment(process)
                    .start();
            run = new Run(RecordedHost.of(host, coverage), process, transport);
        } catch (IOException e) {
            world.checks().report(new SafetyViolation("Recovery", "host " + id + " does not start: " + e));
            return network;
        }
        if (user != null) {
            user.started(this);
        }
        return process.transportOf(GroupId.FIRST);
    }

    private boolean leads(GroupId group) {
        if (group.equals(GroupId.FIRST)) {
            return checkedNodeLeads.getAsBoolean();
        }
        return run != null
                && run.host()
                        .node(group)
                        .filter(node -> node.status().raft().leads())
                        .isPresent();
    }

    /** Stops the host. Without a power failure, half of the running hosts are closed and the others are killed. */
    void stop(boolean powerFailure) {
        Run ending = run;
        if (ending == null) {
            return;
        }
        if (ending.transport().hasIdleLeader()) {
            world.stats().deed(Deed.IDLE_LEADER_STOPPED);
        }
        if (running() != null) {
            if (!powerFailure && chance.chance(0.5)) {
                ending.host().close();
            } else if (powerFailure && user != null) {
                user.beforePowerFailure(this);
            }
        }
        run = null;
        ending.process().close();
        disks.stop(powerFailure, chance);
    }

    /** Deletes all data of the stopped host. */
    void wipe() {
        disks = new HostDisks();
        wiped = true;
    }
}
