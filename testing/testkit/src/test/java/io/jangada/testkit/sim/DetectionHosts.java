package io.jangada.testkit.sim;

import static java.util.Objects.requireNonNull;

import io.jangada.HostEnvironment;
import io.jangada.Jangada;
import io.jangada.RaftHost;
import io.jangada.api.GroupId;
import io.jangada.api.NodeStatus;
import io.jangada.api.StateMachine;
import io.jangada.api.spi.Clock;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.core.config.Timing;
import io.jangada.core.message.Message;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.node.LocalNode;
import io.jangada.node.NodeConfig;
import io.jangada.node.SharedTransport;
import io.jangada.node.SnapshotPolicy;
import io.jangada.node.Worker;
import io.jangada.node.apply.CallWatchdog;
import io.jangada.node.thread.Rounds;
import io.jangada.testkit.disk.SimDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Three production hosts in virtual time, without random faults. A worker runs only after a signal or at its deadline,
 * and the loops of a host share one {@link Rounds}.
 */
final class DetectionHosts {
    static final long MILLISECOND = 1_000_000;
    static final GroupId OBSERVED = GroupId.FIRST;
    static final List<GroupId> GROUPS = List.of(OBSERVED, new GroupId(2), new GroupId(3));

    private static final long CAPACITY_BYTES = 1L << 40;

    final Scheduler time = new Scheduler();
    final List<Host> hosts = new ArrayList<>();
    BiPredicate<GroupId, Message> lost = (group, message) -> false;

    private final SimRandom chance;
    private final Clock clock = new VirtualClock(() -> {});
    private BooleanSupplier done = () -> true;

    DetectionHosts(SimRandom chance) {
        this.chance = chance;
        for (int id = 1; id <= 3; id++) {
            hosts.add(new Host(NodeId.of(id)));
        }
        for (Host host : hosts) {
            // The timers of the hosts must have different phases.
            pass(chance.between(0, 100 * MILLISECOND));
            host.startHost();
        }
    }

    void pass(long nanos) {
        runUntil(() -> false, nanos);
    }

    /** Tests the condition after each event. A call that hangs returns at the end of this method. */
    void runUntil(BooleanSupplier condition, long limitNanos) {
        boolean[] over = {false};
        time.after(limitNanos, () -> over[0] = true);
        done = () -> condition.getAsBoolean() || over[0];
        runOthers();
    }

    private void runOthers() {
        while (!done.getAsBoolean()) {
            time.runNext();
        }
    }

    /** A node starts its watchdog together with its threads, which a simulated node lacks. */
    private void startWatchdog(Worker loop) {
        try {
            ((CallWatchdog) read(read(loop, "timers"), "watchdog")).start(time.now());
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot start the watchdog", e);
        }
    }

    private static Object read(Object owner, String name) throws ReflectiveOperationException {
        return requireNonNull(fieldOf(owner.getClass(), name).get(owner));
    }

    private static Field fieldOf(Class<?> type, String name) {
        for (Field field : type.getDeclaredFields()) {
            if (field.getName().equals(name)) {
                field.setAccessible(true);
                return field;
            }
        }
        return fieldOf(requireNonNull(type.getSuperclass(), name), name);
    }

    private final class VirtualClock implements Clock {
        private final Runnable beforeReading;

        VirtualClock(Runnable beforeReading) {
            this.beforeReading = beforeReading;
        }

        @Override
        public long nanoTime() {
            beforeReading.run();
            return time.now();
        }

        @Override
        public long epochMillis() {
            return time.now() / MILLISECOND;
        }
    }

    /** One host, and its replica of the observed group. */
    final class Host implements HostEnvironment, Transport {
        final NodeId id;

        /** The observed commands that the state machine has applied. */
        long marks;

        boolean applyHangs;
        boolean diskHangs;
        boolean loopBlocks;

        private final Map<GroupId, LocalNode<?>> nodes = new LinkedHashMap<>();
        /** The loops of the replicas that have not stopped. */
        private final Map<GroupId, Rounds.Member> members = new HashMap<>();

        private final Map<GroupId, MessageReceiver> receivers = new HashMap<>();
        private final Map<GroupId, SimDisk> folders = new LinkedHashMap<>();
        private final Map<NodeId, Long> arrivalNanos = new HashMap<>();
        private final Rounds rounds = new Rounds("loop", clock);
        private final Runner loops = new Runner(rounds, MILLISECOND / 10, () -> true);
        private GroupId starting = OBSERVED;
        private @Nullable NodeStatus reported;
        private @Nullable RaftHost running;

        Host(NodeId id) {
            this.id = id;
        }

        private void startHost() {
            try {
                running = RaftHost.builder()
                        .self(id, address())
                        .environment(this)
                        .transport(_ -> this)
                        .segmentBytes(64 << 10)
                        .spreadLeaders(false)
                        .start();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            GROUPS.forEach(this::startGroup);
            reported = node().status();
            node().onStatusChange(status -> reported = status);
        }

        void startGroup(GroupId group) {
            starting = group;
            Jangada<Boolean> builder = requireNonNull(running).group(group, machineOf(group));
            hosts.stream().filter(peer -> !peer.equals(this)).forEach(peer -> builder.peer(peer.id, peer.address()));
            try {
                builder.snapshots(SnapshotPolicy.ON_REQUEST).start();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private String address() {
            return "host-" + id + ":7000";
        }

        private StateMachine<Boolean> machineOf(GroupId group) {
            return (index, term, command) -> {
                if (applyHangs && group.equals(OBSERVED)) {
                    runOthers();
                }
                marks += command[0];
                return true;
            };
        }

        LocalNode<?> node() {
            return node(OBSERVED);
        }

        LocalNode<?> node(GroupId group) {
            return requireNonNull(nodes.get(group));
        }

        /** Returns the latest status that the listener has received. */
        NodeStatus status() {
            return requireNonNull(reported);
        }

        void stopReplica(GroupId group) {
            requireNonNull(members.remove(group)).stop();
            node(group).close();
        }

        void fillDisk(long usableBytes) {
            folders.values().forEach(disk -> disk.setCapacity(CAPACITY_BYTES - disk.usableBytes() + usableBytes));
        }

        /** Blocks a turn of the observed loop. As in a pool, another thread continues the rounds soon. */
        private void blockIfDue() {
            if (loopBlocks && loops.running && isInTurn()) {
                loopBlocks = false;
                time.after(100 * MILLISECOND, () -> {
                    loops.running = false;
                    loops.wake();
                });
                runOthers();
            }
        }

        private static boolean isInTurn() {
            return StackWalker.getInstance()
                    .walk(frames ->
                            frames.anyMatch(frame -> frame.getMethodName().equals("turn")));
        }

        @Override
        public LocalNode.Ports portsOf(NodeConfig config, LocalNode.Ports ports) {
            Clock own = config.group().equals(OBSERVED) ? new VirtualClock(this::blockIfDue) : clock;
            return new LocalNode.Ports(ports.storage(), ports.snapshots(), ports.transport(), own);
        }

        @Override
        public SimDisk openCatalog() {
            return new SimDisk("catalog");
        }

        @Override
        public SimDisk open(GroupId group) {
            return folders.computeIfAbsent(group, key -> {
                SimDisk folder = new SimDisk("folder " + group);
                folder.setCapacity(CAPACITY_BYTES);
                return folder;
            });
        }

        @Override
        public void delete(GroupId group) {
            folders.remove(group);
        }

        @Override
        public Clock clock() {
            return clock;
        }

        @Override
        public long newSeed() {
            return chance.next();
        }

        @Override
        public long newIncarnation() {
            return id.value();
        }

        @Override
        public SharedTransport share(NodeId self, Transport transport, Timing timing, SharedTransport.Parts parts) {
            SharedTransport shared = SharedTransport.assemble(self, transport, timing, parts, clock, newSeed());
            for (Worker worker : shared.workers()) {
                boolean writes = worker.roleName().equals("journal");
                new Runner(worker, writes ? MILLISECOND : MILLISECOND / 10, () -> !(writes && diskHangs)).start();
            }
            loops.start();
            return shared;
        }

        @Override
        public void start(LocalNode<?> node) {
            nodes.put(starting, node);
            GroupId group = starting;
            for (Worker worker : node.workers()) {
                if (worker instanceof Rounds own) {
                    Worker loop = own.release();
                    startWatchdog(loop);
                    Rounds.Member member = rounds.add(loop, starting, clock, Rounds.Placement.IN_ROUNDS);
                    member.start();
                    members.put(group, member);
                } else {
                    new Runner(worker, MILLISECOND / 10, () -> members.containsKey(group)).start();
                }
            }
        }

        @Override
        public boolean ownsCurrentThread() {
            return false;
        }

        @Override
        public void register(GroupId group, MessageReceiver receiver) {
            receivers.put(group, receiver);
            hosts.stream()
                    .filter(peer -> !peer.equals(this))
                    .forEach(peer -> receiver.peerConnected(peer.id, peer.id.value()));
        }

        @Override
        public void send(GroupId group, Message message) {
            if (!lost.test(group, message)) {
                long atNanos = time.now() + chance.between(MILLISECOND / 10, MILLISECOND);
                time.at(arrivalNanos.merge(message.to(), atNanos, Math::max), () -> {
                    MessageReceiver receiver =
                            hosts.get((int) message.to().value() - 1).receivers.get(group);
                    if (receiver != null) {
                        receiver.receive(message);
                    }
                });
            }
        }

        @Override
        public void members(GroupId group, Membership membership) {}

        @Override
        public void close() {}
    }

    /** The thread of one worker. */
    private final class Runner {
        private final Worker worker;
        private final long maxDelayNanos;
        private final BooleanSupplier mayRun;
        private long plannedNanos = Long.MAX_VALUE;
        private boolean running;

        Runner(Worker worker, long maxDelayNanos, BooleanSupplier mayRun) {
            this.worker = worker;
            this.maxDelayNanos = maxDelayNanos;
            this.mayRun = mayRun;
        }

        void start() {
            worker.onWork(this::wake);
            wake();
        }

        void wake() {
            plan(time.now() + chance.between(maxDelayNanos / 2, maxDelayNanos));
        }

        private void plan(long atNanos) {
            if (atNanos < plannedNanos) {
                plannedNanos = atNanos;
                time.at(atNanos, () -> {
                    if (plannedNanos == atNanos) {
                        plannedNanos = Long.MAX_VALUE;
                        run();
                    }
                });
            }
        }

        private void run() {
            if (!running && mayRun.getAsBoolean()) {
                running = true;
                long nextNanos = worker.runOnce(time.now());
                running = false;
                plan(Math.max(nextNanos, time.now() + 1_000));
            }
        }
    }
}
