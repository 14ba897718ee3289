package io.jangada.verify.process;

import io.grpc.StatusRuntimeException;
import io.jangada.etcd.rpc.StatusResponse;
import io.jangada.ports.FreePorts;
import io.jangada.testkit.net.Direction;
import io.jangada.testkit.net.FaultProxy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A cluster of Jangada server processes, with real sockets on loopback and real files.
 *
 * <p>A cluster {@linkplain #startWithLinks with links} can be partitioned. Each node then connects to each other node
 * through a separate proxy: all nodes use the same host names, but each has its own hosts file, which maps the names to
 * the addresses of its proxies.
 */
public final class RealCluster implements KvTarget {
    private static final Duration START_LIMIT = Duration.ofMinutes(2);
    private static final Duration STATUS_LIMIT = Duration.ofSeconds(5);

    /** The loopback address at which nodes use TLS for clients. At 127.0.0.1, they do not. */
    public static final String SECURE_HOST = "127.0.0.2";

    /** The default of five seconds would test the speed of the machine. Only the long tests have it to themselves. */
    private static final String REQUEST_TIMEOUT =
            "--request-timeout=" + (Boolean.getBoolean("jangada.long") ? 5_000 : 30_000);

    private final Path folder;
    private final List<ServerNode> nodes;
    private final List<ServerNode> founders;
    private final List<String> peerUrls;
    private final Map<Link, FaultProxy> links;

    private RealCluster(
            Path folder, List<ServerNode> nodes, int founders, List<String> peerUrls, Map<Link, FaultProxy> links) {
        this.folder = folder;
        this.nodes = List.copyOf(nodes);
        this.founders = List.copyOf(nodes.subList(0, founders));
        this.peerUrls = List.copyOf(peerUrls);
        this.links = links;
    }

    /** Starts a cluster whose nodes connect to each other directly, and waits until all nodes serve. */
    public static RealCluster start(int size, Path folder) {
        return start(size, 0, folder, List.of());
    }

    /**
     * Starts a cluster whose nodes have additional flags, and prepares spare nodes without starting them. To let a
     * spare node join, add it to the cluster with its name and {@linkplain #peerUrl peer URL}, then start it. Spare
     * nodes are the last ones in {@link #nodes}.
     */
    public static RealCluster start(int size, int spares, Path folder, List<String> flags) {
        return create(size, spares, folder, flags, _ -> {}).started();
    }

    /** Starts a cluster whose nodes have additional flags and environment variables. */
    public static RealCluster start(int size, Path folder, List<String> flags, Map<String, String> environment) {
        RealCluster cluster = create(size, 0, folder, flags, _ -> {});
        cluster.nodes.forEach(node -> node.setEnvironment(environment));
        return cluster.started();
    }

    /** Starts a cluster with {@code ./jangada server}, as users do. */
    public static RealCluster startWithLauncher(int size, Path folder) {
        RealCluster cluster = unstarted(size, folder, List.of());
        cluster.nodes.forEach(ServerNode::useLauncher);
        return cluster.started();
    }

    /** Returns a cluster whose nodes the caller starts. */
    public static RealCluster unstarted(int size, Path folder, List<String> flags) {
        return create(size, 0, folder, flags, _ -> {});
    }

    /** Starts a {@linkplain #startPrepared prepared} cluster of an earlier release. */
    public static RealCluster start(
            Release release, int size, Path folder, List<String> flags, Consumer<List<String>> preparation) {
        RealCluster cluster = create(size, 0, folder, flags, preparation);
        cluster.nodes.forEach(node -> node.use(release));
        return cluster.started();
    }

    /** Starts a cluster, but first calls {@code preparation} for each node with the flags of that node. */
    public static RealCluster startPrepared(int size, Path folder, Consumer<List<String>> preparation) {
        return startPrepared(size, folder, List.of(), preparation);
    }

    /** Starts a prepared cluster whose servers also get these flags. */
    public static RealCluster startPrepared(
            int size, Path folder, List<String> flags, Consumer<List<String>> preparation) {
        return create(size, 0, folder, flags, preparation).started();
    }

    private static RealCluster create(
            int size, int spares, Path folder, List<String> flags, Consumer<List<String>> preparation) {
        List<Integer> ports = FreePorts.take(2 * (size + spares));
        List<Integer> peerPorts = ports.subList(size + spares, ports.size());
        List<String> peerUrls = peerPorts.stream().map(RealCluster::url).toList();
        List<ServerNode> nodes = new ArrayList<>();
        for (int self = 0; self < size + spares; self++) {
            List<String> all = withRequestTimeout(flags);
            all.addAll(flagsOf(self, folder, ports.get(self), peerPorts.get(self), peerUrls.get(self)));
            all.addAll(List.of("--initial-cluster", members(peerUrls.subList(0, Math.max(size, self + 1)))));
            if (self < size) {
                preparation.accept(List.copyOf(all));
            } else {
                all.add("--initial-cluster-state=existing");
            }
            nodes.add(new ServerNode(nameOf(self), "127.0.0.1:" + ports.get(self), folder, List.of(), all));
        }
        return new RealCluster(folder, nodes, size, peerUrls, Map.of());
    }

    /** Starts a cluster that can be partitioned, and waits until all nodes serve. */
    public static RealCluster startWithLinks(int size, Path folder, String... flags) {
        return startWithLinks(size, folder, "http", _ -> List.of(flags));
    }

    /**
     * Starts a cluster that can be partitioned and whose members use TLS between each other. The host of a node in its
     * peer URL is its name followed by {@code .peer}. Clients can also use TLS, at the {@linkplain #secureEndpoints
     * secure endpoints}.
     *
     * @param certificates returns the flags with the certificates of a node, by its name
     */
    public static RealCluster startWithTls(int size, Path folder, Function<String, List<String>> certificates) {
        return startWithLinks(size, folder, "https", certificates);
    }

    private static RealCluster startWithLinks(
            int size, Path folder, String scheme, Function<String, List<String>> flags) {
        List<Integer> ports = FreePorts.take(2 * size);
        List<Integer> peerPorts = ports.subList(size, 2 * size);
        Map<Link, FaultProxy> links = links(peerPorts);
        List<String> peerUrls = new ArrayList<>();
        for (int self = 0; self < size; self++) {
            peerUrls.add(scheme + "://" + nameOf(self) + ".peer:" + peerPorts.get(self));
        }
        List<ServerNode> nodes = new ArrayList<>();
        for (int self = 0; self < size; self++) {
            List<String> all =
                    new ArrayList<>(flagsOf(self, folder, ports.get(self), peerPorts.get(self), peerUrls.get(self)));
            all.addAll(List.of("--initial-cluster", members(peerUrls)));
            all.addAll(withRequestTimeout(flags.apply(nameOf(self))));
            nodes.add(new ServerNode(
                    nameOf(self),
                    "127.0.0.1:" + ports.get(self),
                    folder,
                    List.of("-Djdk.net.hosts.file=" + hosts(folder, self, size)),
                    all));
        }
        return new RealCluster(folder, nodes, size, peerUrls, links).started();
    }

    private RealCluster started() {
        try {
            founders.forEach(ServerNode::start);
            awaitServing(START_LIMIT);
            return this;
        } catch (RuntimeException | Error failure) {
            close();
            throw failure;
        }
    }

    private static List<String> withRequestTimeout(List<String> flags) {
        List<String> all = new ArrayList<>(flags);
        if (flags.stream().noneMatch(flag -> flag.startsWith("--request-timeout"))) {
            all.add(REQUEST_TIMEOUT);
        }
        return all;
    }

    private static List<String> flagsOf(int self, Path folder, int clientPort, int peerPort, String peerUrl) {
        boolean secure = peerUrl.startsWith("https://");
        return List.of(
                "--name",
                nameOf(self),
                "--data-dir",
                folder.resolve(nameOf(self)).toString(),
                "--listen-client-urls",
                url(clientPort) + (secure ? ",https://" + SECURE_HOST + ":" + clientPort : ""),
                "--advertise-client-urls",
                url(clientPort),
                "--listen-peer-urls",
                secure ? url(peerPort).replace("http", "https") : url(peerPort),
                "--initial-advertise-peer-urls",
                peerUrl,
                "--initial-cluster-token",
                "verify");
    }

    private static String members(List<String> peerUrls) {
        StringJoiner members = new StringJoiner(",");
        for (int peer = 0; peer < peerUrls.size(); peer++) {
            members.add(nameOf(peer) + "=" + peerUrls.get(peer));
        }
        return members.toString();
    }

    /** Writes the hosts file of a node, in which the names of the other members have the addresses of its proxies. */
    private static Path hosts(Path folder, int self, int size) {
        List<String> lines = new ArrayList<>(List.of("127.0.0.1 localhost"));
        for (int peer = 0; peer < size; peer++) {
            String address = peer == self ? "127.0.0.1" : linkAddress(self, peer);
            lines.add(address + " " + nameOf(peer) + ".peer");
        }
        try {
            return Files.write(folder.resolve(nameOf(self) + ".hosts"), lines);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String linkAddress(int from, int to) {
        return "127.1." + (from + 1) + "." + (to + 1);
    }

    private static Map<Link, FaultProxy> links(List<Integer> peerPorts) {
        Map<Link, FaultProxy> links = new HashMap<>();
        try {
            for (int from = 0; from < peerPorts.size(); from++) {
                for (int to = 0; to < peerPorts.size(); to++) {
                    if (from != to) {
                        int port = peerPorts.get(to);
                        InetSocketAddress target = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
                        InetSocketAddress listen = new InetSocketAddress(linkAddress(from, to), port);
                        links.put(new Link(from, to), FaultProxy.start(listen, target));
                    }
                }
            }
            return links;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static FaultProxy link(Map<Link, FaultProxy> links, int from, int to) {
        return Objects.requireNonNull(
                links.get(new Link(from, to)), "the cluster was started without links, so it cannot be partitioned");
    }

    private static String nameOf(int number) {
        return "n" + (number + 1);
    }

    private static String url(int port) {
        return "http://127.0.0.1:" + port;
    }

    public List<ServerNode> nodes() {
        return nodes;
    }

    /** Returns the URL at which the other members reach this node. */
    public String peerUrl(int node) {
        return peerUrls.get(node);
    }

    /** Returns the data folder of a node. */
    public Path dataOf(int node) {
        return folder.resolve(nameOf(node));
    }

    @Override
    public List<String> endpoints() {
        return nodes.stream().map(ServerNode::endpoint).toList();
    }

    /** Returns the URLs for clients with TLS, of a cluster {@linkplain #startWithTls with TLS}. */
    public List<String> secureEndpoints() {
        return nodes.stream()
                .map(node -> "https://" + node.endpoint().replace("127.0.0.1", SECURE_HOST))
                .toList();
    }

    /** Waits until all nodes except the spare ones serve, and returns how long that took. */
    public Duration awaitServing(Duration limit) {
        return Waiting.until(
                "all nodes serve", limit, () -> founders.stream().allMatch(ServerNode::isServing), this::logs);
    }

    /** Disconnects a node from all others in both directions. The connections stay open, but no data arrives. */
    public void isolate(int node) {
        for (int other = 0; other < nodes.size(); other++) {
            if (other != node) {
                link(links, node, other).hold();
                link(links, other, node).hold();
            }
        }
    }

    /**
     * Blocks all messages from other nodes to a node, while its own messages still arrive. Each node sends messages
     * only over connections that it has opened itself.
     */
    public void blockIncoming(int node) {
        for (int other = 0; other < nodes.size(); other++) {
            if (other != node) {
                link(links, other, node).hold();
            }
        }
    }

    /** Delays all messages from other nodes to a node, until {@link #heal}. */
    public void delayIncoming(int node, Duration delay) {
        for (int other = 0; other < nodes.size(); other++) {
            if (other != node) {
                link(links, other, node).delay(Direction.CLIENT_TO_SERVER, delay);
            }
        }
    }

    /** Resets the connections that one node has opened to another. It connects again immediately. */
    public void resetConnections(int from, int to) {
        link(links, from, to).resetConnections();
    }

    /**
     * Waits until a running member reports that it leads, and returns it. If there are several, returns the one with
     * the highest term.
     */
    public int awaitLeader(MemberChannels channels, Duration limit) {
        int[] leader = {-1};
        Waiting.until(
                "a leader",
                limit,
                () -> {
                    leader[0] = leader(channels);
                    return leader[0] >= 0;
                },
                this::logs);
        return leader[0];
    }

    private int leader(MemberChannels channels) {
        long term = -1;
        int leader = -1;
        for (int member = 0; member < nodes.size(); member++) {
            if (!nodes.get(member).isRunning()) {
                continue;
            }
            try {
                StatusResponse status = channels.status(member, STATUS_LIMIT);
                if (status.getLeader() == status.getHeader().getMemberId() && status.getRaftTerm() > term) {
                    term = status.getRaftTerm();
                    leader = member;
                }
            } catch (StatusRuntimeException e) {
                channels.connectAgain(member);
            }
        }
        return leader;
    }

    /** Returns the folder of the key-value store of a node. */
    public Path storeOf(int node) {
        return dataOf(node).resolve("kv");
    }

    /** Ends all partitions. */
    public void heal() {
        links.values().forEach(FaultProxy::heal);
    }

    /** Returns the last lines of the log of each node. */
    public String logs() {
        StringJoiner text = new StringJoiner("\n");
        for (ServerNode node : nodes) {
            String log = node.log();
            text.add("---- " + node.name() + (node.isRunning() ? "" : " (not running)"));
            text.add(log.substring(Math.max(0, log.length() - 4_000)));
        }
        return text.toString();
    }

    @Override
    public void close() {
        nodes.forEach(ServerNode::close);
        links.values().forEach(RealCluster::close);
    }

    private static void close(FaultProxy link) {
        try {
            link.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The connections that one node opens to another. */
    private record Link(int from, int to) {}
}
