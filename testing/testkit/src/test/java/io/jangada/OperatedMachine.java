package io.jangada;

import static java.util.Objects.requireNonNull;

import io.jangada.api.ClusterId;
import io.jangada.api.GroupId;
import io.jangada.api.NodeEvent;
import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.api.spi.Clock;
import io.jangada.api.spi.Storage;
import io.jangada.api.spi.Transport;
import io.jangada.core.RaftStatus;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.config.Timing;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.node.LocalNode;
import io.jangada.node.Worker;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SnapshotOptions;
import io.jangada.testkit.disk.SimDisk;
import io.jangada.testkit.disk.Survival;
import io.jangada.transport.AddressReader;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A simulated machine that starts its node with the production builder. */
final class OperatedMachine implements Site {
    private static final long START_MILLIS = 1_800_000_000_000L;

    final int environment;
    final int number;
    int id;
    long cluster = 1;
    private final OperatedWorld world;
    SimDisk disk = new SimDisk("disk");
    private PeerSettings endpoint = new PeerSettings();
    private int starts;

    /** The latest acknowledged command at the start, until the node is ready. Then 0. */
    private long neededCommand;

    /** The settings for the next start. */
    Consumer<Jangada<?>> settings = builder -> {};

    @Nullable
    RaftNode<Long> node;

    @Nullable
    DialingTransport transport;

    OperatedHistory.Replica state;

    /** The latest status of the node with this disk; null if none has run. */
    private @Nullable RaftStatus stored;

    /** The addresses in the settings of the latest start. */
    Set<String> named = Set.of();

    boolean listed;
    boolean hasCredential;
    long clockErrorMillis;
    boolean wasErased;
    boolean isolated;
    boolean mayFail;
    OperatedHistory.Release release = OperatedHistory.Release.WITHOUT_DIGEST;

    /** The time for which the state machine is blocked after a start, as by a large restore. */
    long restoreNanos;

    /** The time for each snapshot and digest. */
    long digestNanos;

    /** The machines whose Raft messages have arrived here. */
    final Set<OperatedMachine> senders = new HashSet<>();

    OperatedMachine(OperatedWorld world, int environment, int number) {
        this.environment = environment;
        this.id = number;
        this.world = world;
        this.number = number;
        this.hasCredential = world.hasCredential;
        this.state = world.history.new Replica(release, 0);
    }

    String address() {
        return world.address(number);
    }

    NodeStatus status() {
        return requireNonNull(node).status();
    }

    boolean runs() {
        return node != null && status().health() == NodeStatus.Health.RUNNING;
    }

    @Nullable
    RaftStatus data() {
        return node == null ? stored : status().raft();
    }

    Membership members() {
        RaftStatus data = data();
        return data == null ? Membership.NONE : data.currentMembership();
    }

    /** Returns whether the disk has more than settings and an initial state. */
    boolean hasEntries() {
        RaftStatus data = data();
        return data != null
                && (data.lastIndex() > data.snapshotIndex() || data.membership().index() > 0);
    }

    LogOptions logOptions() {
        return new LogOptions(16 << 10, 4 << 10, 0, world.random::next, Runnable::run, 0);
    }

    void restart() {
        kill();
        neededCommand = world.acknowledged;
        NodeSettings ofNode = new NodeSettings();
        StoreSettings stores = new StoreSettings();
        stores.disk = owner -> disk;
        stores.logOptions = logOptions();
        stores.snapshotOptions = new SnapshotOptions(2, 4 << 10);
        state = world.history.new Replica(release, ++world.commands);
        Jangada<Long> builder = new Jangada<>(state, ofNode, stores, null, null)
                .timing(Timing.ofMillis(150, 500, 1_000))
                .snapshots(world.snapshots)
                .limits(world.limits)
                .snapshotLimits(SnapshotLimits.DEFAULT.withTrailingEntries(2));
        settings.accept(builder);
        endpoint = new PeerSettings();
        endpoint.cluster = new ClusterId(cluster);
        endpoint.identify(NodeId.of(id), address());
        named = new TreeSet<>(ofNode.addresses.values());
        listed = ofNode.list != null;
        try {
            if (ofNode.list != null) {
                ListedStart.identify(ofNode.list, ofNode, stores, endpoint, world.random.next());
                named = ofNode.list.listed;
            }
            node = NodeStart.run(state, ofNode, stores, this);
            world.trace(this + " starts as " + endpoint.self() + " with " + named
                    + (stores.initialState == null ? "" : " and " + stores.initialState.getFileName()));
        } catch (IOException e) {
            // The folder has another initial state than the settings.
            world.require(stores.initialState != null, "NoFailure", e.toString());
            world.trace(this + " refuses to start");
        }
    }

    /** A probe can arrive at any time, so the first moment of readiness must have all earlier commands. */
    void checkReadiness() {
        if (neededCommand != 0 && node != null && status().ready()) {
            world.report(
                    world.mayFork || world.mayMix || world.history.leadsTo(neededCommand, state.latest),
                    "ReadyHasState",
                    this + " is ready without the commands from before its start");
            neededCommand = 0;
        }
    }

    void kill() {
        if (transport != null) {
            world.checkFailure(this);
            stored = data();
            world.trace(this + " is killed");
            transport.close();
            disk.crash(world.random.chance(0.5) ? Survival.NOTHING : Survival.EVERYTHING);
        }
        starts++;
        transport = null;
        node = null;
    }

    void erase() {
        kill();
        world.trace(this + " is erased");
        wasErased |= stored != null;
        stored = null;
        disk = new SimDisk("disk");
    }

    @Override
    public StoreOwner owner() {
        return new StoreOwner(endpoint.cluster, endpoint.self(), GroupId.FIRST);
    }

    @Override
    public AddressReader addressReader() {
        return AddressReader.HOST_AND_PORT;
    }

    @Override
    public Clock clock() {
        return new Clock() {
            @Override
            public long nanoTime() {
                return world.now();
            }

            @Override
            public long epochMillis() {
                return START_MILLIS + world.now() / 1_000_000 + clockErrorMillis;
            }
        };
    }

    @Override
    public long newSeed() {
        return world.random.next();
    }

    @Override
    public Connection connect(NodeSettings ofNode, Storage log) {
        transport = new DialingTransport(world, this, endpoint.self(), log.incarnation());
        return new Connection(transport, log.incarnation(), transport);
    }

    @Override
    public void runInBackground(Runnable task) {
        later(10 * world.delay(), task);
    }

    private void later(long nanos, Runnable task) {
        int start = starts;
        world.clock.after(nanos, () -> {
            if (start == starts) {
                task.run();
            }
        });
    }

    @Override
    public void start(LocalNode<?> started, Transport used, Resources opened) {
        if (started.status().raft().currentMembership().voters().size() == 1) {
            // As with TCP, before a connection arrives.
            started.delayFounding(world.now() + 400_000_000);
        }
        started.observe(
                NodeEvent.MembershipChanged.class,
                event -> world.traceMembers(this, started.status().raft()));
        for (Worker worker : started.workers()) {
            Turns turns = new Turns(worker);
            int position = started.workers().indexOf(worker);
            long firstNanos = world.now() + (position == 2 ? restoreNanos : 0);
            long costNanos = position == 4 ? digestNanos : 0;
            worker.onWork(() -> turns.plan(Math.max(firstNanos, world.now() + costNanos + world.delay() / 4)));
            turns.plan(firstNanos);
        }
    }

    private final class Turns {
        private final Worker worker;
        private final int start = starts;
        private long plannedNanos = Long.MAX_VALUE;

        Turns(Worker worker) {
            this.worker = worker;
        }

        void plan(long atNanos) {
            if (atNanos < plannedNanos && start == starts) {
                plannedNanos = atNanos;
                later(atNanos - world.now(), () -> {
                    if (plannedNanos == atNanos) {
                        plannedNanos = Long.MAX_VALUE;
                        plan(Math.max(world.now() + 100_000, worker.runOnce(world.now())));
                    }
                });
            }
        }
    }

    @Override
    public String toString() {
        return (environment == 0 ? "m" : "staging-m") + number;
    }
}
