package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.GroupId;
import io.jangada.api.spi.Clock;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.core.config.Limits;
import io.jangada.core.config.Options;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.config.Timing;
import io.jangada.core.message.Message;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two groups in three processes: nodes in the same process share the transport and the threads, but nothing static. */
@Timeout(120)
class TwoGroupsTest {
    private static final GroupId ORDERS = new GroupId(7);
    private static final GroupId USERS = new GroupId(8);
    private static final Membership MEMBERSHIP = Membership.ofVoters(NodeId.of(1), NodeId.of(2), NodeId.of(3));

    /** The processes, between which the transports pass messages. */
    private final Map<NodeId, Place> network = new ConcurrentHashMap<>();

    /** A process with one transport, one pool of threads, and one node of each group. */
    private final class Place implements Transport {
        final NodeId id;
        final WorkerPool pool;
        final Map<GroupId, MessageReceiver> receivers = new ConcurrentHashMap<>();
        final Map<GroupId, LocalNode<String>> nodes = new ConcurrentHashMap<>();
        final Map<GroupId, Group.RecordingMachine> machines = new ConcurrentHashMap<>();

        Place(NodeId id) {
            this.id = id;
            this.pool = WorkerPool.start("process-" + id, new WorkerPool.Sizes(1, 2, 1));
        }

        void open(GroupId group) {
            RaftConfig raft = new RaftConfig(id, MEMBERSHIP, Timing.DEFAULT, Limits.DEFAULT, Options.DEFAULT);
            NodeConfig config = NodeConfig.of(raft)
                    .withGroup(group)
                    .withRequestTimeout(Duration.ofMinutes(1))
                    .withSnapshots(new SnapshotPolicy(50, Long.MAX_VALUE));
            Group.RecordingMachine machine = new Group.RecordingMachine();
            machines.put(group, machine);
            LocalNode.Ports ports = new LocalNode.Ports(new MemoryStorage(), new MemorySnapshots(), this, Clock.SYSTEM);
            LocalNode<String> node = LocalNode.assemble(config, ports, machine, id.value() * 31 + group.value());
            nodes.put(group, node.start(pool));
        }

        LocalNode<String> node(GroupId group) {
            LocalNode<String> node = nodes.get(group);
            if (node == null) {
                throw new IllegalStateException("no node of group " + group);
            }
            return node;
        }

        Group.RecordingMachine machine(GroupId group) {
            Group.RecordingMachine machine = machines.get(group);
            if (machine == null) {
                throw new IllegalStateException("no state machine of group " + group);
            }
            return machine;
        }

        @Override
        public void register(GroupId group, MessageReceiver receiver) {
            receivers.put(group, receiver);
        }

        @Override
        public void send(GroupId group, Message message) {
            Place target = network.get(message.to());
            MessageReceiver receiver = target == null ? null : target.receivers.get(group);
            if (receiver != null) {
                receiver.receive(message);
            }
        }

        @Override
        public void members(GroupId group, Membership membership) {}

        @Override
        public void close() {}
    }

    @BeforeEach
    void open() {
        MEMBERSHIP.voters().forEach(id -> network.put(id, new Place(id)));
        network.values().forEach(process -> {
            process.open(ORDERS);
            process.open(USERS);
        });
        List<LocalNode<String>> all = network.values().stream()
                .flatMap(process -> process.nodes.values().stream())
                .toList();
        all.forEach(node -> node.readBarrier().join());
        // A busy machine must not cause another election.
        all.forEach(node -> node.reconfigure(settings -> settings.withTiming(Timing.ofMillis(50, 30_000, 45_000))));
    }

    @AfterEach
    void close() {
        network.values().forEach(process -> process.nodes.values().forEach(LocalNode::close));
        network.values().forEach(process -> process.pool.close());
    }

    private Place place(long id) {
        Place place = network.get(NodeId.of(id));
        if (place == null) {
            throw new IllegalStateException("no process " + id);
        }
        return place;
    }

    private List<String> proposeEverywhere(GroupId group, String what, int times) throws Exception {
        List<CompletableFuture<String>> all = new ArrayList<>();
        for (int i = 0; i < times; i++) {
            for (Place process : network.values()) {
                all.add(process.node(group).propose(Group.bytes(what)));
            }
        }
        List<String> results = new ArrayList<>();
        for (CompletableFuture<String> one : all) {
            results.add(one.get(60, TimeUnit.SECONDS));
        }
        return results;
    }

    private static List<String> read(Place process, GroupId group) throws Exception {
        Group.RecordingMachine machine = process.machine(group);
        return process.node(group).read(() -> List.copyOf(machine.applied)).get(60, TimeUnit.SECONDS);
    }

    @Test
    void eachGroupHasItsOwnLogLeaderAndState() throws Exception {
        assertThat(proposeEverywhere(ORDERS, "order", 60)).hasSize(180).doesNotHaveDuplicates();
        assertThat(proposeEverywhere(USERS, "user", 40)).hasSize(120).doesNotHaveDuplicates();
        for (Place process : network.values()) {
            assertThat(read(process, ORDERS)).hasSize(180).containsOnly("order");
            assertThat(read(process, USERS)).hasSize(120).containsOnly("user");
        }
    }

    @Test
    void aClosedOrFailedNodeDoesNotAffectTheOtherGroup() throws Exception {
        assertThat(proposeEverywhere(ORDERS, "order", 1)).hasSize(3);
        Place first = place(1);
        first.node(ORDERS).close();
        Place second = place(2);
        second.machine(ORDERS).failWith = new AssertionError("broken");
        CompletableFuture<String> failing = second.node(ORDERS).propose(Group.bytes("order"), Duration.ofSeconds(1));
        assertThatThrownBy(() -> failing.get(60, TimeUnit.SECONDS)).isNotNull();
        assertThat(proposeEverywhere(USERS, "user", 20)).hasSize(60);
    }

    @Test
    void allWorkersOfAProcessRunOnTheThreadsOfItsPool() throws Exception {
        Place first = place(1);
        for (GroupId group : List.of(ORDERS, USERS)) {
            String thread = first.node(group)
                    .read(() -> Thread.currentThread().getName())
                    .get(60, TimeUnit.SECONDS);
            assertThat(thread).startsWith("process-1-user-");
        }
        CompletableFuture<Boolean> closing = first.node(USERS).read(() -> {
            first.node(USERS).close();
            return true;
        });
        assertThatThrownBy(() -> closing.get(60, TimeUnit.SECONDS)).hasCauseInstanceOf(IllegalStateException.class);
    }
}
