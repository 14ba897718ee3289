package io.jangada.testkit.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.Jangada;
import io.jangada.RaftHost;
import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.core.config.Timing;
import io.jangada.core.model.NodeId;
import io.jangada.ports.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real nodes and hosts whose links need longer than an election timeout for one command. */
@Timeout(300)
@Execution(ExecutionMode.CONCURRENT)
class SlowLinkTest {
    private static final Timing TIMING = Timing.ofMillis(200, 3_000, 4_500);
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final int COMMAND_BYTES = 2_000_000;
    private static final int BYTES_PER_MILLI = 250;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final List<Integer> ports = FreePorts.take(2);
    private final List<String> addresses = new ArrayList<>();
    private final AtomicLong carriedBytes = new AtomicLong();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : open) {
            each.close();
        }
        threads.shutdownNow();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLargeCommandCrossesEachLinkOnceWithoutAnElection(boolean onHosts, @TempDir Path folder) throws IOException {
        for (int port : ports) {
            addresses.add("127.0.0.1:" + linkTo(port));
        }
        List<RaftNode<Long>> nodes = List.of(start(1, onHosts, folder), start(2, onHosts, folder));
        nodes.forEach(node -> node.propose(new byte[1]).join());
        RaftNode<Long> follower = nodes.get(nodes.get(0).status().raft().leads() ? 1 : 0);
        long term = follower.status().raft().term();
        follower.propose(new byte[COMMAND_BYTES]).join();
        assertThat(follower.status().raft().term()).isEqualTo(term);
        assertThat(carriedBytes.get()).isBetween(2L * COMMAND_BYTES, 5L * COMMAND_BYTES / 2);
    }

    private RaftNode<Long> start(int id, boolean onHost, Path folder) throws IOException {
        StateMachine<Long> machine = (index, term, command) -> index;
        String listen = "127.0.0.1:" + ports.get(id - 1);
        Path own = folder.resolve("n" + id);
        if (onHost) {
            RaftHost host = RaftHost.builder()
                    .self(NodeId.of(id), addresses.get(id - 1))
                    .listen(listen)
                    .timing(TIMING)
                    .directory(own)
                    .start();
            open.push(host);
            return host.group(GroupId.FIRST, machine)
                    .peer(3 - id, addresses.get(2 - id))
                    .requestTimeout(LIMIT)
                    .start();
        }
        RaftNode<Long> node = Jangada.builder(machine)
                .self(NodeId.of(id), addresses.get(id - 1))
                .listen(listen)
                .peer(3 - id, addresses.get(2 - id))
                .timing(TIMING)
                .requestTimeout(LIMIT)
                .directory(own)
                .start();
        open.push(node);
        return node;
    }

    /** Returns the port of a slow proxy. */
    private int linkTo(int port) throws IOException {
        ServerSocket link = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        open.push(link);
        threads.submit(() -> {
            while (true) {
                Socket in = link.accept();
                try {
                    Socket out = new Socket(InetAddress.getLoopbackAddress(), port);
                    threads.submit(() -> copy(in, out));
                    threads.submit(() -> copy(out, in));
                } catch (IOException notStarted) {
                    in.close();
                }
            }
        });
        return link.getLocalPort();
    }

    private boolean copy(Socket from, Socket to) throws IOException, InterruptedException {
        try (from;
                to) {
            byte[] buffer = new byte[16 << 10];
            InputStream in = from.getInputStream();
            long dueNanos = System.nanoTime();
            boolean idle = true;
            for (int size = in.read(buffer); size > 0; size = in.read(buffer)) {
                carriedBytes.addAndGet(size);
                to.getOutputStream().write(buffer, 0, size);
                // A backlog keeps its schedule, so that late wake-ups on a busy machine do not add up.
                dueNanos = (idle ? System.nanoTime() : dueNanos) + size * 1_000_000L / BYTES_PER_MILLI;
                TimeUnit.NANOSECONDS.sleep(dueNanos - System.nanoTime());
                idle = in.available() == 0;
            }
            return true;
        }
    }
}
