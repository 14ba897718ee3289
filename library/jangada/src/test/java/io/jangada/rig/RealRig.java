package io.jangada.rig;

import static io.jangada.rig.Outcomes.MINUTE;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.jangada.HostBuilder;
import io.jangada.Jangada;
import io.jangada.LocalNetwork;
import io.jangada.MemberList;
import io.jangada.RaftHost;
import io.jangada.api.GroupId;
import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.core.config.Timing;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.NodeId;
import io.jangada.ports.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Starts the nodes and hosts of a test with real clocks, and closes them and deletes their folders after it. Requests
 * time out after a minute. Register it with {@code @RegisterExtension}, or close it.
 */
public class RealRig implements AfterEachCallback, AutoCloseable {
    /** The group that {@link #replica} starts on a host. */
    public static final GroupId GROUP = new GroupId(7);

    private static final Timing SHORTEST = Timing.ofMillis(50, 100, 150);

    private final @Nullable LocalNetwork network;
    private final Map<Long, String> addresses = new ConcurrentHashMap<>();
    private final Map<Long, RaftHost> hosts = new ConcurrentHashMap<>();
    private final Queue<RaftNode<?>> nodes = new ConcurrentLinkedQueue<>();
    private final Deque<AutoCloseable> parts = new ConcurrentLinkedDeque<>();
    private @Nullable Path root;
    private boolean inMemory;

    /** Creates a rig with this network, or with TCP if it is null. */
    protected RealRig(@Nullable LocalNetwork network) {
        this.network = network;
    }

    /** Returns a rig without ports. */
    public static RealRig local() {
        return new RealRig(new LocalNetwork());
    }

    /** Returns a rig whose members listen on free loopback ports. */
    public static RealRig overTcp() {
        return new RealRig(null);
    }

    /** Keeps the data in memory, instead of the folders {@code n1}, {@code host1} and so on. */
    public final RealRig inMemory() {
        inMemory = true;
        return this;
    }

    public String address(long id) {
        return network != null
                ? "n" + id + ":1"
                : addresses.computeIfAbsent(id, key -> "127.0.0.1:" + FreePorts.next());
    }

    /** Returns the addresses of the ids from 1. */
    public final List<String> addresses(int count) {
        return LongStream.rangeClosed(1, count).mapToObj(this::address).toList();
    }

    public final MemberInfo info(long id) {
        return MemberInfo.at(address(id));
    }

    /** Returns a path in the temporary folder of the test. */
    public final synchronized Path path(String name) {
        try {
            root = root == null ? Files.createTempDirectory("jangada") : root;
            return root.resolve(name);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sets only the network and the request timeout. All single nodes of the rig get them here. */
    public <R> Jangada<R> connect(Jangada<R> builder) {
        return (network == null ? builder : builder.network(network)).requestTimeout(MINUTE);
    }

    /** Returns a builder without peers. */
    public final <R> Jangada<R> node(long id, StateMachine<R> machine) {
        Jangada<R> builder = connect(Jangada.builder(machine)).self(id, address(id));
        return inMemory ? builder.inMemory() : builder.directory(path("n" + id));
    }

    /** Returns a builder for one of the first members, which have the ids from 1 to {@code size}. */
    public final <R> Jangada<R> member(long id, int size, StateMachine<R> machine) {
        return withPeers(node(id, machine), id, size);
    }

    /** Returns a builder for the instance of a list that has the address and the folder of this id. */
    public final <R> Jangada<R> listed(long id, MemberList list, StateMachine<R> machine) {
        return connect(Jangada.builder(machine)).members(list.self(address(id))).directory(path("n" + id));
    }

    /** Names the other ids from 1 to {@code size} as peers. */
    public final <R> Jangada<R> withPeers(Jangada<R> builder, long id, int size) {
        LongStream.rangeClosed(1, size).filter(peer -> peer != id).forEach(peer -> builder.peer(peer, address(peer)));
        return builder;
    }

    public final HostBuilder host(long id) {
        return hostAt(id, address(id));
    }

    private HostBuilder hostAt(long id, String address) {
        HostBuilder builder = RaftHost.builder().self(NodeId.of(id), address);
        builder = network == null ? builder : builder.network(network);
        return inMemory ? builder.inMemory() : builder.directory(path("host" + id));
    }

    /** Returns a builder for a group on a host, with the request timeout of the rig. */
    public static <R> Jangada<R> group(RaftHost host, GroupId id, StateMachine<R> machine) {
        return host.group(id, machine).requestTimeout(MINUTE);
    }

    /** Returns a builder without peers: of a single node, or of {@link #GROUP} on a host that this call starts. */
    public final <R> Jangada<R> replica(boolean hosted, long id, String address, String folder, StateMachine<R> machine)
            throws IOException {
        return hosted
                ? group(start(hostAt(id, address).directory(path(folder))), GROUP, machine)
                : connect(Jangada.builder(machine)).self(id, address).directory(path(folder));
    }

    public final <R> RaftNode<R> start(Jangada<R> builder) throws IOException {
        RaftNode<R> node = builder.start();
        nodes.add(node);
        return node;
    }

    public final RaftHost start(HostBuilder builder) throws IOException {
        RaftHost host = own(builder.start());
        hosts.put(host.id().value(), host);
        return host;
    }

    /** Returns the host with this id that has started last. */
    public final RaftHost latestHost(long id) {
        return requireNonNull(hosts.get(id));
    }

    /** Closes a server, a client or another part with the rig. */
    public final <T extends AutoCloseable> T own(T part) {
        parts.push(part);
        return part;
    }

    /** Closes the parts and hosts in the reverse order of their start, and then the nodes. The folders stay. */
    public final void stopAll() {
        for (AutoCloseable part = parts.poll(); part != null; part = parts.poll()) {
            assertDoesNotThrow(part::close);
        }
        // A closing leader can wait one election timeout for a successor, so it gets a short one and closes last.
        nodes.stream().filter(node -> !node.status().raft().leads()).forEach(RaftNode::close);
        for (RaftNode<?> node = nodes.poll(); node != null; node = nodes.poll()) {
            if (node.status().health() == NodeStatus.Health.RUNNING
                    && node.settings().timing().equals(StableLeader.PATIENT)) {
                node.reconfigure(settings -> settings.withTiming(SHORTEST));
            }
            node.close();
        }
    }

    /** Copies a folder with all that it contains. */
    public final void copy(String from, String to) throws IOException {
        try (Stream<Path> files = Files.walk(path(from))) {
            for (Path file : files.toList()) {
                Files.copy(file, path(to).resolve(path(from).relativize(file)));
            }
        }
    }

    public static void delete(Path tree) throws IOException {
        try (Stream<Path> paths = Files.walk(tree)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    @Override
    public void close() throws IOException {
        stopAll();
        if (root != null) {
            delete(root);
            root = null;
        }
    }

    @Override
    public final void afterEach(ExtensionContext context) throws IOException {
        close();
    }
}
