package io.jangada;

import static io.jangada.rig.Outcomes.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.ClusterId;
import io.jangada.api.GroupId;
import io.jangada.api.spi.Clock;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.node.LocalNode;
import io.jangada.node.NodeConfig;
import io.jangada.node.WorkerPool;
import io.jangada.ports.FreePorts;
import io.jangada.rig.StableLeader;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.SnapshotFiles;
import io.jangada.storage.SnapshotOptions;
import io.jangada.transport.TcpTransport;
import io.jangada.transport.TransportConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs two groups on three hosts. The groups of a host share a transport and a thread pool. */
@Timeout(120)
class TwoGroupsOverTcpTest {
    private static final ClusterId CLUSTER = new ClusterId(21);
    private static final GroupId ORDERS = new GroupId(7);
    private static final GroupId USERS = new GroupId(8);

    private final Path folder;
    private final Map<NodeId, InetSocketAddress> addresses = new HashMap<>();
    private final List<Host> hosts = new ArrayList<>();

    /** The objects that a process shares among its groups, and the nodes of the groups. */
    private final class Host {
        final NodeId id;
        final TcpTransport transport;
        final WorkerPool pool;
        final Map<GroupId, LocalNode<String>> nodes = new HashMap<>();
        final Map<GroupId, Lines> machines = new HashMap<>();
        final Deque<AutoCloseable> opened = new ArrayDeque<>();

        Host(NodeId id, InetSocketAddress listen) throws IOException {
            this.id = id;
            transport = TcpTransport.start(TransportConfig.of(CLUSTER, id, listen, addresses));
            pool = WorkerPool.start("process-" + id, new WorkerPool.Sizes(1, 2, 1));
            open(ORDERS);
            open(USERS);
        }

        private void open(GroupId group) throws IOException {
            Path place = folder.resolve("process-" + id + "-group-" + group);
            SegmentedLog log = SegmentedLog.open(place, new LogIdentity(CLUSTER, id), LogOptions.DEFAULT);
            opened.push(log);
            SnapshotFiles snapshots = SnapshotFiles.open(log, SnapshotOptions.DEFAULT);
            opened.push(snapshots);
            RaftConfig raft = RaftConfig.of(id, Membership.ofVoters(addresses.keySet()));
            LocalNode.Ports ports = new LocalNode.Ports(log, snapshots, transport, Clock.SYSTEM);
            Lines machine = new Lines();
            NodeConfig config = NodeConfig.of(raft).withGroup(group).withRequestTimeout(MINUTE);
            nodes.put(
                    group,
                    LocalNode.assemble(config, ports, machine, id.value() * 31 + group.value())
                            .start(pool));
            machines.put(group, machine);
        }

        LocalNode<String> node(GroupId group) {
            LocalNode<String> node = nodes.get(group);
            return Objects.requireNonNull(node);
        }

        List<String> lines(GroupId group) throws Exception {
            Lines machine = Objects.requireNonNull(machines.get(group));
            return node(group).read(machine::all).get(60, TimeUnit.SECONDS);
        }

        void close() throws Exception {
            nodes.values().forEach(LocalNode::close);
            pool.close();
            transport.close();
            while (!opened.isEmpty()) {
                opened.pop().close();
            }
        }
    }

    TwoGroupsOverTcpTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @BeforeEach
    void start() throws IOException {
        long id = 1;
        for (String address : FreePorts.addresses(3)) {
            int port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
            addresses.put(NodeId.of(id), InetSocketAddress.createUnresolved("127.0.0.1", port));
            id++;
        }
        for (Map.Entry<NodeId, InetSocketAddress> address : addresses.entrySet()) {
            int port = address.getValue().getPort();
            hosts.add(new Host(address.getKey(), new InetSocketAddress(InetAddress.getLoopbackAddress(), port)));
        }
        for (GroupId group : List.of(ORDERS, USERS)) {
            StableLeader.await(hosts.stream().map(host -> host.node(group)).toList());
        }
    }

    @AfterEach
    void stop() throws Exception {
        for (Host host : hosts) {
            host.close();
        }
    }

    @Test
    void groupsWithSharedConnectionsHaveSeparateStates() throws Exception {
        for (int i = 0; i < 60; i++) {
            Host host = hosts.get(i % 3);
            byte[] order = ("order " + i).getBytes(StandardCharsets.UTF_8);
            byte[] user = ("user " + i).getBytes(StandardCharsets.UTF_8);
            String number = Integer.toString(i + 1);
            assertThat(host.node(ORDERS).propose(order).get(60, TimeUnit.SECONDS))
                    .isEqualTo(number);
            assertThat(host.node(USERS).propose(user).get(60, TimeUnit.SECONDS)).isEqualTo(number);
        }
        for (Host host : hosts) {
            assertThat(host.lines(ORDERS)).hasSize(60).allMatch(line -> line.startsWith("order"));
            assertThat(host.lines(USERS)).hasSize(60).allMatch(line -> line.startsWith("user"));
        }
    }
}
