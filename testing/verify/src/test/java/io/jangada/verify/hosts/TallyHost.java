package io.jangada.verify.hosts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.jangada.Jangada;
import io.jangada.RaftHost;
import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.core.RaftStatus;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.config.Timing;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.node.SnapshotPolicy;
import io.jangada.remote.RemoteServer;
import io.jangada.session.ResultCodec;
import io.jangada.session.SessionReply;
import io.jangada.session.SessionStateMachine;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The program of a host whose groups are tallies, half of them durable. It takes orders on a port: one line for each
 * connection, and one line as the answer. Each order can be repeated after a crash.
 *
 * <p>The arguments are the id of the host, and the first port of each host. A host has three consecutive ports: for its
 * peers, for clients and for orders.
 */
public final class TallyHost {
    static final int PORTS = 3;
    static final int CLIENT_PORT = 1;
    static final int ORDER_PORT = 2;
    static final int SEGMENT_BYTES = 2 << 20;

    private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(10);

    private final int self;
    private final List<Integer> ports;
    private final RaftHost host;
    private final RemoteServer server;
    private final Path states = Files.createDirectories(Path.of("states"));
    private final Map<GroupId, Tally> tallies = new ConcurrentHashMap<>();

    private TallyHost(int self, List<Integer> ports) throws IOException {
        this.self = self;
        this.ports = ports;
        server = RemoteServer.forHost().start("127.0.0.1:" + (ports.get(self - 1) + CLIENT_PORT));
        host = RaftHost.builder()
                .self(NodeId.of(self), address(self))
                .directory(Path.of("host"))
                .timing(Timing.ofMillis(100, 1_000, 2_000))
                .segmentBytes(SEGMENT_BYTES)
                .start();
        for (GroupId group : host.groups()) {
            start(group, builder -> {});
        }
    }

    public static void main(String[] args) throws IOException {
        List<Integer> numbers = Stream.of(args).map(Integer::valueOf).toList();
        TallyHost program = new TallyHost(numbers.get(0), numbers.subList(1, numbers.size()));
        int port = numbers.get(program.self) + ORDER_PORT;
        try (ServerSocket orders = new ServerSocket(port, 50, InetAddress.getLoopbackAddress())) {
            while (!orders.isClosed()) {
                Socket connection = orders.accept();
                new Thread(() -> program.answer(connection)).start();
            }
        }
    }

    private void answer(Socket connection) {
        try (connection) {
            String order = new BufferedReader(new InputStreamReader(connection.getInputStream(), UTF_8)).readLine();
            String answer;
            try {
                answer = "ok " + execute(order.split(" "));
            } catch (IOException | RuntimeException e) {
                answer = "failed " + e;
            }
            connection.getOutputStream().write(answer.getBytes(UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Object execute(String[] words) throws IOException {
        List<Integer> numbers = Stream.of(words).skip(1).map(Integer::valueOf).toList();
        GroupId group = new GroupId(numbers.isEmpty() ? 0 : numbers.get(0));
        return switch (words[0]) {
            case "create" ->
                add(
                        group,
                        builder -> numbers.stream()
                                .skip(1)
                                .filter(member -> member != self)
                                .forEach(member -> builder.peer(member, address(member))));
            case "join" -> add(group, Jangada::join);
            case "replace" -> replace(group, numbers.get(1), numbers.get(2));
            case "remove" -> remove(group);
            case "counts" ->
                node(group).read(requireNonNull(tallies.get(group))::counts).join();
            case "groups" -> host.groups().stream().map(GroupId::value).toList();
            case "heap" -> heapBytes();
            default -> throw new IllegalArgumentException("unknown order " + words[0]);
        };
    }

    private boolean add(GroupId group, Consumer<Jangada<?>> members) throws IOException {
        if (host.node(group).isPresent()) {
            return false;
        }
        // A crash during a removal can leave the state of the previous replica.
        Files.deleteIfExists(stateFile(group));
        start(group, members);
        return true;
    }

    private void start(GroupId group, Consumer<Jangada<?>> members) throws IOException {
        Tally tally = group.value() % 2 == 0 ? new Tally() : new DurableTally(stateFile(group));
        Jangada<SessionReply<String>> builder = host.group(group, new SessionStateMachine<>(tally, ResultCodec.TEXT))
                .snapshots(new SnapshotPolicy(100, 1 << 20))
                .snapshotLimits(SnapshotLimits.DEFAULT.withTrailingEntries(20));
        members.accept(builder);
        tallies.put(group, tally);
        server.serve(
                group,
                builder.start(),
                ResultCodec.TEXT,
                query -> tally.counts().getBytes(UTF_8));
    }

    /** Replaces a voter, unless an earlier order with an unknown outcome has done so. */
    private boolean replace(GroupId group, int from, int to) {
        // After a restart, this node may have missed the previous move, whose reverse would then seem finished.
        node(group).readBarrier().join();
        RaftStatus status = node(group).status().raft();
        Membership members = status.currentMembership();
        if (status.commitIndex() >= status.membership().index()
                && !members.isJoint()
                && members.isVoter(NodeId.of(to))
                && !members.isMember(NodeId.of(from))) {
            return false;
        }
        MembershipStep step = new MembershipStep.Replace(NodeId.of(to), MemberInfo.at(address(to)), NodeId.of(from));
        MembershipChange change =
                MembershipChange.of(step).ifAt(status.membership().index());
        node(group).changeMembership(change, CHANGE_TIMEOUT).join();
        return true;
    }

    private boolean remove(GroupId group) throws IOException {
        boolean removed = host.remove(group);
        tallies.remove(group);
        Files.deleteIfExists(stateFile(group));
        return removed;
    }

    private static long heapBytes() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    private RaftNode<?> node(GroupId group) {
        return host.node(group).orElseThrow(() -> new IllegalStateException("group " + group + " does not run"));
    }

    private Path stateFile(GroupId group) {
        return states.resolve(group.toString());
    }

    private String address(int id) {
        return "127.0.0.1:" + ports.get(id - 1);
    }
}
