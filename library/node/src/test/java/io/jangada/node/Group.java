package io.jangada.node;

import static java.util.Objects.requireNonNull;

import io.jangada.api.GroupId;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.api.Witness;
import io.jangada.api.internal.MarkFolder;
import io.jangada.api.spi.Clock;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.core.config.Limits;
import io.jangada.core.config.Options;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.config.Timing;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.Message;
import io.jangada.core.model.Entry;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.node.apply.Applier;
import io.jangada.node.bootstrap.InstanceSettings;
import io.jangada.node.bootstrap.InstanceSetup;
import io.jangada.node.bootstrap.InstanceTransport;
import io.jangada.node.disk.Journal;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A group of nodes that a test steps in virtual time, over a network without delay. */
public final class Group extends VirtualRig {
    /** Keeps all applied commands in order. */
    public static final class RecordingMachine implements StateMachine<String> {
        public final List<String> applied = new ArrayList<>();
        /** True for a state machine with a store of its own, which survives a restart of the node. */
        public boolean durable;

        boolean givesSnapshots = true;
        public long lastApplied;
        public long lastAppliedTerm;
        public int restored;
        Runnable afterRestore = () -> {};
        int snapshotsAsked;
        int snapshotsHeld;

        /** How long each command takes. */
        volatile long pauseNanos;

        public @Nullable Error failWith;

        @Override
        public boolean freesSpace(byte[] command) {
            return new String(command, StandardCharsets.UTF_8).startsWith("delete");
        }

        @Override
        public String apply(long index, long term, byte[] command) {
            if (failWith != null) {
                throw failWith;
            }
            if (pauseNanos > 0) {
                LockSupport.parkNanos(pauseNanos);
            }
            String text = new String(command, StandardCharsets.UTF_8);
            applied.add(text);
            return text + "#" + applied.size();
        }

        @Override
        public void batchApplied(long index, long term) {
            lastApplied = index;
            lastAppliedTerm = term;
        }

        @Override
        public long lastApplied() {
            return durable ? lastApplied : 0;
        }

        @Override
        public long lastAppliedTerm() {
            return durable ? lastAppliedTerm : 0;
        }

        @Override
        public Optional<StateSnapshot> snapshot() {
            snapshotsAsked++;
            if (!givesSnapshots) {
                return Optional.empty();
            }
            snapshotsHeld++;
            byte[] state = bytes(String.join(",", applied));
            return Optional.of(new StateSnapshot() {
                @Override
                public boolean isFrozen() {
                    return true;
                }

                @Override
                public void writeTo(OutputStream out) throws IOException {
                    out.write(state);
                }

                @Override
                public void close() {
                    snapshotsHeld--;
                }
            });
        }

        @Override
        public void restore(long index, long term, InputStream state) throws IOException {
            String text = new String(state.readAllBytes(), StandardCharsets.UTF_8);
            applied.clear();
            if (text.contains("unreadable")) {
                applied.add("half of a backup");
                throw new IOException("unknown format");
            }
            if (text.contains("illegal")) {
                throw new IllegalStateException("unknown format");
            }
            if (!text.isEmpty()) {
                applied.addAll(Arrays.asList(text.split(",", -1)));
            }
            lastApplied = index;
            lastAppliedTerm = term;
            restored++;
            afterRestore.run();
        }
    }

    /** The configuration that all nodes of the group share. */
    public record Setup(int size, Options options, SnapshotPolicy snapshots) {
        public static Setup of(int size) {
            return new Setup(size, Options.DEFAULT, SnapshotPolicy.ON_REQUEST);
        }
    }

    final Map<NodeId, LocalNode<String>> nodes = new HashMap<>();
    final Map<NodeId, MemoryStorage> storages = new HashMap<>();
    final Map<NodeId, MemorySnapshots> snapshots = new HashMap<>();
    /** The membership that each node has reported to its transport. */
    final Map<NodeId, Membership> reportedMemberships = new HashMap<>();

    /** The incarnations of the nodes; nodes without an entry have none. */
    final Map<NodeId, Long> incarnations = new HashMap<>();

    final Membership membership;
    /** The initial memberships of the nodes whose settings differ from {@link #membership}. */
    final Map<NodeId, Membership> initial = new HashMap<>();

    private final Setup setup;
    private long runs;
    final Map<NodeId, RecordingMachine> machines = new HashMap<>();
    /** Creates the state machine for each start of the nodes that have no {@link RecordingMachine}. */
    final Map<NodeId, Supplier<StateMachine<String>>> otherMachines = new HashMap<>();

    /** The milliseconds by which the time of day on a node is ahead. */
    final Map<NodeId, Long> skewMillis = new HashMap<>();

    /** The settings and data folders of the nodes that start as the builder starts them. */
    final Map<NodeId, InstanceSetup> instances = new HashMap<>();

    final Set<NodeId> cutOff = new HashSet<>();
    /** Paused nodes: their workers do not run, and messages wait in their inboxes. */
    final Set<NodeId> paused = new HashSet<>();

    /** The nodes whose state machine is blocked. */
    public final Set<NodeId> blocked = new HashSet<>();
    /** The duration that a node measures for each sync. */
    public final Map<NodeId, Long> syncMillis = new HashMap<>();

    /** Applies to the nodes that start later. */
    public int inboxCapacity = 1 << 16;

    public Predicate<Message> lost = message -> false;
    /** The appends that lose the origins of their entries, as entries from the disk or over a custom transport do. */
    Predicate<Message> withoutOrigins = message -> false;

    /** The messages that the transport reports as not sent. */
    Predicate<Message> notSent = message -> false;

    /** The number of messages that were not lost. */
    long sent;

    Group(int size, boolean forward) {
        this(new Setup(size, Options.DEFAULT.withForwarding(forward), SnapshotPolicy.ON_REQUEST));
    }

    public Group(Setup setup) {
        this(setup, 0);
    }

    /** Creates a group whose last members are witnesses. */
    Group(Setup setup, int witnesses) {
        this.setup = setup;
        nowNanos = 1_000 * MILLISECOND;
        List<NodeId> ids = new ArrayList<>();
        for (int i = 1; i <= setup.size(); i++) {
            ids.add(NodeId.of(i));
        }
        SortedMap<NodeId, MemberInfo> info = new TreeMap<>();
        for (NodeId id : ids.subList(ids.size() - witnesses, ids.size())) {
            info.put(id, MemberInfo.witnessAt(""));
            otherMachines.put(id, Witness::new);
        }
        membership = new Membership(ids, List.of(), List.of(), new TreeMap<>(), info);
        ids.forEach(this::add);
    }

    /** Adds a node with empty disks. If it is not an initial member, it waits until a leader contacts it. */
    LocalNode<String> add(NodeId id) {
        storages.put(id, new MemoryStorage());
        snapshots.put(id, new MemorySnapshots());
        machines.put(id, new RecordingMachine());
        start(id);
        return node(id.value());
    }

    private void start(NodeId id) {
        Options options = setup.options().withIncarnation(incarnations.getOrDefault(id, 0L));
        Membership start = initial.getOrDefault(id, membership.isMember(id) ? membership : Membership.NONE);
        RaftConfig raft = new RaftConfig(
                id, start, Timing.DEFAULT, Limits.DEFAULT, new SnapshotLimits(10, 64, 100 << 20), options);
        NodeConfig usual = NodeConfig.of(raft);
        NodeConfig config = new NodeConfig(
                raft,
                usual.group(),
                usual.requestTimeout(),
                inboxCapacity,
                usual.maxUnappliedEntries(),
                setup.snapshots());
        StateMachine<String> machine =
                otherMachines.getOrDefault(id, () -> machine(id)).get();
        nodes.put(id, start(config, ports(id), machine, ++runs));
    }

    /** Restarts a node with the contents of its disk. A state machine without a store of its own starts empty. */
    public LocalNode<String> restart(NodeId id) {
        node(id.value()).close();
        if (!machine(id).durable) {
            machines.put(id, new RecordingMachine());
        }
        start(id);
        return node(id.value());
    }

    /** Restarts a node with a data folder for its marker files, and returns their names. */
    public Set<String> addFolder(NodeId id) {
        Set<String> files = new TreeSet<>();
        MarkFolder folder = new MarkFolder() {
            @Override
            public String location() {
                return "/data";
            }

            @Override
            public List<String> list() {
                return List.copyOf(files);
            }

            @Override
            public void set(String name, boolean exists) {
                files.remove(name);
                files.addAll(exists ? List.of(name) : List.of());
            }
        };
        var settings = new InstanceSettings(1, "", new TreeSet<>(), false, new TreeSet<>(), false, 0);
        instances.put(id, new InstanceSetup(settings, false, Map.of(), text -> "", "", null, folder));
        restart(id);
        return files;
    }

    private LocalNode.Ports ports(NodeId id) {
        InstanceSetup instance = instances.get(id);
        Transport transport = instance == null ? transportOf(id) : new InstanceTransport(transportOf(id), instance);
        return new LocalNode.Ports(storage(id), snapshots(id), transport, new Clock() {
            @Override
            public long nanoTime() {
                return nowNanos;
            }

            @Override
            public long epochMillis() {
                return nowNanos / MILLISECOND + skewMillis.getOrDefault(id, 0L);
            }
        });
    }

    private Transport transportOf(NodeId id) {
        return new Wire(id.value()) {
            @Override
            public void send(GroupId group, Message message) {
                if (notSent.test(message)) {
                    receiver(id).notSent(message);
                } else if (!cutOff.contains(message.from()) && !cutOff.contains(message.to()) && !lost.test(message)) {
                    redeliver(message);
                    sent++;
                }
            }

            @Override
            public void members(GroupId group, Membership current) {
                reportedMemberships.put(id, current);
            }
        };
    }

    public LocalNode<String> node(long id) {
        return requireNonNull(nodes.get(NodeId.of(id)));
    }

    public MemorySnapshots snapshots(NodeId id) {
        return requireNonNull(snapshots.get(id));
    }

    public MemoryStorage storage(NodeId id) {
        return requireNonNull(storages.get(id));
    }

    public RecordingMachine machine(NodeId id) {
        return requireNonNull(machines.get(id));
    }

    MessageReceiver receiver(NodeId id) {
        return requireNonNull(receivers.get(new Place(id.value(), GroupId.FIRST.value())));
    }

    /** Runs each worker at least once, because a test can call a worker or change its disk without a signal. */
    @Override
    public void settle() {
        wakeWorkers();
        super.settle();
    }

    @Override
    protected boolean isBlocked(Place place, Worker worker) {
        NodeId id = NodeId.of(place.host());
        return paused.contains(id) || (worker instanceof Applier && blocked.contains(id));
    }

    @Override
    protected long step(Place place, Worker worker, long atNanos) {
        long syncNanos = syncMillis.getOrDefault(NodeId.of(place.host()), 0L) * MILLISECOND;
        long lagNanos = worker instanceof Journal ? syncNanos : 0;
        long next = worker.runOnce(atNanos - lagNanos);
        return next == Long.MAX_VALUE ? next : next + lagNanos;
    }

    /** Reports to each node a connection to every other node, with its incarnation. */
    void connectAll() {
        receivers.forEach((place, receiver) -> nodes.keySet().stream()
                .filter(peer -> peer.value() != place.host())
                .forEach(peer -> connect(receiver, peer, incarnations.getOrDefault(peer, 0L))));
    }

    /** Delivers a message again. */
    public void redeliver(Message message) {
        deliverAt(nowNanos, GroupId.FIRST, carry(message));
    }

    /** Lets at most 20 seconds pass. */
    void passUntil(BooleanSupplier condition) {
        for (int i = 0; i < 2_000 && !condition.getAsBoolean(); i++) {
            pass(10);
        }
    }

    /** Lets time pass until a reachable node leads, and returns this node. */
    public LocalNode<String> elect() {
        for (int i = 0; i < 1_000; i++) {
            pass(10);
            for (LocalNode<String> node : nodes.values()) {
                if (node.status().raft().leads()
                        && !cutOff.contains(node.status().raft().self())) {
                    settle();
                    return node;
                }
            }
        }
        throw new AssertionError("no leader within 10 s");
    }

    LocalNode<String> followerOf(LocalNode<String> leader) {
        return nodes.values().stream()
                .filter(node -> node != leader)
                .findFirst()
                .orElseThrow();
    }

    static NodeId idOf(LocalNode<?> node) {
        return node.status().raft().self();
    }

    public static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private Message carry(Message message) {
        if (!(message instanceof AppendRequest append) || !withoutOrigins.test(message)) {
            return message;
        }
        List<Entry> entries = append.entries().stream()
                .map(entry -> new Entry(entry.index(), entry.term(), entry.type(), entry.payload()))
                .toList();
        return new AppendRequest(
                append.from(),
                append.to(),
                append.term(),
                append.prevLogIndex(),
                append.prevLogTerm(),
                entries,
                append.leaderCommit());
    }
}
