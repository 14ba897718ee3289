package io.jangada.contract.order;

import io.jangada.api.ClusterId;
import io.jangada.api.GroupId;
import io.jangada.api.StateMachine;
import io.jangada.api.spi.Clock;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.message.Message;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.PeerFeature;
import io.jangada.node.LocalNode;
import io.jangada.node.NodeConfig;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.SnapshotFiles;
import io.jangada.storage.SnapshotOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Three voters in virtual time, whose transport reports all features for each peer. */
final class SteppedMembers<R> implements AutoCloseable, Clock {
    private static final Membership VOTERS = Membership.ofVoters(Set.of(NodeId.of(1), NodeId.of(2), NodeId.of(3)));

    Predicate<Message> lost = message -> false;

    private final Path folder;
    private final Supplier<StateMachine<R>> machines;
    private final Map<NodeId, LocalNode<R>> nodes = new TreeMap<>();
    private final Map<NodeId, MessageReceiver> receivers = new TreeMap<>();
    private final Deque<Message> network = new ArrayDeque<>();
    private long nowNanos = 1_000_000_000;

    SteppedMembers(Path folder, Supplier<StateMachine<R>> machines) {
        this.folder = folder;
        this.machines = machines;
        VOTERS.voters().forEach(this::add);
        passUntil(() ->
                nodes.values().stream().anyMatch(node -> node.status().raft().leads()));
        pass(200);
    }

    static NodeId idOf(LocalNode<?> node) {
        return node.status().raft().self();
    }

    /** Starts a node. Unless it is one of the first voters, it waits for a leader. */
    LocalNode<R> add(NodeId id) {
        try {
            LogIdentity identity = new LogIdentity(new ClusterId(1), id);
            SegmentedLog log = SegmentedLog.open(folder.resolve("n" + id), identity, LogOptions.DEFAULT);
            var ports = new LocalNode.Ports(log, SnapshotFiles.open(log, SnapshotOptions.DEFAULT), new Link(id), this);
            NodeConfig config = NodeConfig.of(RaftConfig.of(id, VOTERS.isMember(id) ? VOTERS : Membership.NONE));
            LocalNode<R> node = LocalNode.assemble(config, ports, machines.get(), id.value());
            nodes.put(id, node);
            return node;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    LocalNode<R> leader() {
        return nodes.values().stream()
                .filter(node -> node.status().raft().leads())
                .findFirst()
                .orElseThrow();
    }

    List<LocalNode<R>> followers() {
        return nodes.values().stream()
                .filter(node -> !node.status().raft().leads())
                .toList();
    }

    /** Runs each worker once, and then delivers the messages. Returns whether there were any. */
    boolean step() {
        nodes.values().forEach(node -> node.workers().forEach(worker -> worker.runOnce(nowNanos)));
        boolean any = !network.isEmpty();
        for (Message next = network.poll(); next != null; next = network.poll()) {
            Objects.requireNonNull(receivers.get(next.to())).receive(next);
        }
        return any;
    }

    void pass(long millis) {
        for (long passed = 0; passed < millis; passed += 10) {
            nowNanos += 10_000_000;
            for (int quiet = 0; quiet < 3; ) {
                quiet = step() ? 0 : quiet + 1;
            }
        }
    }

    /** Passes at most 20 seconds. */
    void passUntil(BooleanSupplier condition) {
        for (int i = 0; i < 2_000 && !condition.getAsBoolean(); i++) {
            pass(10);
        }
    }

    @Override
    public long nanoTime() {
        return nowNanos;
    }

    @Override
    public long epochMillis() {
        return nowNanos / 1_000_000;
    }

    @Override
    public void close() {
        nodes.values().forEach(LocalNode::close);
    }

    private final class Link implements Transport {
        private final NodeId self;

        Link(NodeId self) {
            this.self = self;
        }

        @Override
        public void register(GroupId group, MessageReceiver receiver) {
            receivers.forEach((peer, other) -> {
                receiver.peerConnected(peer, 0, Set.of(PeerFeature.values()));
                other.peerConnected(self, 0, Set.of(PeerFeature.values()));
            });
            receivers.put(self, receiver);
        }

        @Override
        public void send(GroupId group, Message message) {
            if (receivers.containsKey(message.to()) && !lost.test(message)) {
                network.add(message);
            }
        }

        @Override
        public void members(GroupId group, Membership membership) {}

        @Override
        public void close() {}
    }
}
