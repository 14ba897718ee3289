package io.jangada.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.ClusterId;
import io.jangada.api.GroupId;
import io.jangada.api.StateMachine;
import io.jangada.core.config.Limits;
import io.jangada.core.config.Options;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.config.Timing;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.node.LocalNode;
import io.jangada.node.NodeConfig;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.SnapshotFiles;
import io.jangada.storage.SnapshotOptions;
import io.jangada.transport.TcpTransport;
import io.jangada.transport.TransportConfig;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Three processes, each of which runs two groups over one {@link TcpTransport}. The links are slow. */
@Timeout(180)
@Execution(ExecutionMode.CONCURRENT)
class GroupsOnOneConnectionTest {
    private static final ClusterId CLUSTER = new ClusterId(1);
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final int BYTES_PER_MILLI = 500;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final List<LocalNode<Long>> orders = new ArrayList<>();
    private final List<LocalNode<Long>> files = new ArrayList<>();

    /** The clock of the nodes counts ticks, so that a pause of the JVM causes no election. */
    private final AtomicLong nowNanos = new AtomicLong();

    /**
     * The time from which the clock is ten times slower. A sender without CPU time is silent, which rightly causes an
     * election. So a backlog lets the time pass only while a link carries it.
     */
    private final AtomicLong slowFromNanos = new AtomicLong(Long.MAX_VALUE);

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : open) {
            each.close();
        }
        threads.shutdownNow();
    }

    @Test
    void aGroupThatFillsTheLinksDoesNotHideTheStoppedLeaderOfAnother(@TempDir Path folder) throws Exception {
        start(folder, Timing.ofMillis(100, 1_000, 2_000));
        for (int client = 0; client < 3; client++) {
            upload(files.get(0));
        }
        orders.get(0).close();
        assertThat(orders.get(1).readBarrier()).succeedsWithin(LIMIT);
    }

    @Test
    void aBacklogOfOneGroupCausesNoElectionInAnother(@TempDir Path folder) throws Exception {
        start(folder, Timing.ofMillis(200, 3_000, 4_500));
        long term = orders.get(0).status().raft().term();
        List<String> roles = new CopyOnWriteArrayList<>();
        orders.forEach(node -> node.onStatusChange(now -> roles.add(nowNanos.get() / 1_000_000 + " ms: "
                + now.raft().self() + " " + now.raft().role() + " " + now.raft().term())));
        slowFromNanos.set(0);
        CompletableFuture.allOf(IntStream.range(0, 10)
                        .mapToObj(i -> files.get(0).propose(new byte[300_000]))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
        orders.forEach(node -> node.readBarrier().join());
        assertThat(orders)
                .as(roles::toString)
                .allMatch(node -> node.status().raft().term() == term);
    }

    private static void upload(LocalNode<Long> node) {
        node.propose(new byte[100_000]).thenRun(() -> upload(node));
    }

    /** Starts both groups, with their leaders in the first process. Only a host reserves the group id 0. */
    private void start(Path folder, Timing timing) throws IOException {
        threads.submit(() -> {
            while (true) {
                Thread.sleep(10);
                nowNanos.addAndGet(nowNanos.get() < slowFromNanos.get() ? 10_000_000 : 1_000_000);
            }
        });
        Map<NodeId, InetSocketAddress> links = new TreeMap<>();
        List<ServerSocket> sockets = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            ServerSocket link = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
            // The kernel would grow this buffer to megabytes, and a heartbeat cannot overtake the bytes in it.
            link.setReceiveBufferSize(64 << 10);
            open.push(link);
            sockets.add(link);
            links.put(NodeId.of(id), (InetSocketAddress) link.getLocalSocketAddress());
        }
        for (NodeId id : links.keySet()) {
            InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
            TcpTransport transport = TcpTransport.start(TransportConfig.of(CLUSTER, id, any, links));
            open.push(transport);
            threads.submit(() -> forward(sockets.get((int) id.value() - 1), transport.localAddress()));
            RaftConfig config = new RaftConfig(
                    id,
                    Membership.ofVoters(links.keySet()),
                    timing,
                    Limits.DEFAULT,
                    SnapshotLimits.DEFAULT,
                    Options.DEFAULT);
            orders.add(start(folder, config, 0, transport));
            files.add(start(folder, config, 2, transport));
        }
        CompletableFuture<NodeId> first = orders.get(0).requestTransfer(NodeId.of(1), LIMIT);
        files.get(0).requestTransfer(NodeId.of(1), LIMIT).join();
        first.join();
        orders.forEach(node -> node.readBarrier().join());
        files.forEach(node -> node.readBarrier().join());
    }

    private LocalNode<Long> start(Path folder, RaftConfig config, long group, TcpTransport transport)
            throws IOException {
        SegmentedLog log = SegmentedLog.open(
                folder.resolve(config.self() + "-" + group),
                new LogIdentity(CLUSTER, config.self()),
                LogOptions.DEFAULT);
        var ports =
                new LocalNode.Ports(log, SnapshotFiles.open(log, SnapshotOptions.DEFAULT), transport, nowNanos::get);
        NodeConfig own = NodeConfig.of(config).withGroup(new GroupId(group)).withRequestTimeout(LIMIT);
        StateMachine<Long> machine = (index, term, command) -> index;
        LocalNode<Long> node = LocalNode.assemble(
                        own, ports, machine, 10 * group + config.self().value())
                .start();
        open.push(node);
        return node;
    }

    private boolean forward(ServerSocket link, InetSocketAddress target) throws IOException {
        while (true) {
            Socket in = link.accept();
            Socket out = new Socket(target.getAddress(), target.getPort());
            threads.submit(() -> copy(in, out));
            threads.submit(() -> copy(out, in));
        }
    }

    private boolean copy(Socket from, Socket to) throws IOException, InterruptedException {
        try (from;
                to) {
            byte[] buffer = new byte[16 << 10];
            InputStream in = from.getInputStream();
            long dueNanos = System.nanoTime();
            boolean idle = true;
            for (int size = in.read(buffer); size > 0; size = in.read(buffer)) {
                to.getOutputStream().write(buffer, 0, size);
                slowFromNanos.accumulateAndGet(nowNanos.get() + size * 1_000_000L / BYTES_PER_MILLI, Math::max);
                // A backlog keeps its schedule, so that late wake-ups on a busy machine do not add up.
                dueNanos = (idle ? System.nanoTime() : dueNanos) + size * 1_000_000L / BYTES_PER_MILLI;
                TimeUnit.NANOSECONDS.sleep(dueNanos - System.nanoTime());
                idle = in.available() == 0;
            }
            return true;
        }
    }
}
