package io.jangada.bench.group;

import io.jangada.HostEnvironment;
import io.jangada.RaftHost;
import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.api.internal.ReadsExtensions;
import io.jangada.api.spi.Clock;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.bench.measure.BenchedNode;
import io.jangada.bench.measure.Load;
import io.jangada.bench.measure.NodeProgram;
import io.jangada.bench.run.Contender;
import io.jangada.bench.run.Contender.Kind;
import io.jangada.core.config.Timing;
import io.jangada.core.message.Message;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.node.LocalNode;
import io.jangada.node.SharedTransport;
import io.jangada.node.SnapshotPolicy;
import io.jangada.node.Worker;
import io.jangada.node.thread.Rounds;
import io.jangada.storage.device.MemoryDisk;
import io.jangada.storage.device.RealDisk;
import io.jangada.storage.disk.Disk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Three hosts on one thread, with real logs, a virtual clock and no sockets. They take turns in a fixed order, so the
 * same load always causes the same work.
 *
 * <p>Each load gets a number of requests:
 *
 * <ul>
 *   <li>{@code commands} and {@code reads} keep one request in flight for each group.
 *   <li>{@code slow} is {@code commands} on overloaded hosts, where a command takes 300 ms.
 *   <li>{@code single} sends a command to another idle group every 20 ms. {@code rest} takes as long without commands.
 *   <li>{@code groups} creates further groups.
 * </ul>
 *
 * {@code messages} returns the messages for each request of the latest load, and {@code objects} the live heap without
 * direct buffers.
 */
final class SteppedHosts implements BenchedNode {
    /** A command takes five turns. */
    private static final long SLOW_TURN_NANOS = 60_000_000;

    private static final List<Integer> PORTS = List.of(1, 2, 3);

    private final List<Host> hosts = new ArrayList<>();
    private final List<RaftHost> started = new ArrayList<>();
    private final List<RaftNode<Boolean>> nodes = new ArrayList<>();
    private final Random random = new Random(1);
    private final byte[] command = Load.randomBytes(Load.SMALL);
    private final int groups = BenchedGroups.count();

    /** The virtual time of a turn. The timers get about as much work as with 1 or 1,000 groups on two cores. */
    private final long turnNanos = groups == 1 ? 50_000 : 15_000_000;

    private long nowNanos;
    private final Clock clock = () -> nowNanos;
    private long messages;
    private long requests;
    private long begun;
    private long completed;
    private int created;

    private SteppedHosts(Path folder) throws IOException {
        for (int self : PORTS) {
            Host parts = new Host(folder.resolve("log-" + self));
            hosts.add(parts);
            RaftHost host = RaftHost.builder()
                    .self(NodeId.of(self), JangadaNode.address(PORTS, self))
                    .environment(parts)
                    .transport(_ -> parts)
                    .spreadLeaders(false)
                    .start();
            started.add(host);
        }
        create(groups);
    }

    /** Starts a process that runs stepped hosts, without the compiler that removes other allocations in each run. */
    static Cluster start(int groups, Path folder) throws IOException {
        List<String> command = new Contender(Kind.JANGADA, folder)
                .java(
                        SteppedHosts.class.getName(),
                        1_024,
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-XX:MarkSweepAlwaysCompactCount=1",
                        "-D" + BenchedGroups.PROPERTY + "=" + groups);
        return Cluster.start(command, 1, folder, Duration.ZERO);
    }

    private void create(int count) {
        for (int self : PORTS) {
            for (int group = created + 1; group <= created + count; group++) {
                var builder = started.get(self - 1).group(new GroupId(group), new CountingMachine(new CommandCount()));
                try {
                    nodes.add(JangadaNode.withPeers(builder, self, PORTS)
                            .snapshots(SnapshotPolicy.ON_REQUEST)
                            .start());
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        }
        created += count;
        pass(10_000, 10);
        nodes.removeIf(node -> !node.status().raft().leads());
        completed += nodes.size() == created ? count : 0;
    }

    private void pass(int millis, int turnMillis) {
        for (int passed = 0; passed < millis; passed += turnMillis) {
            turn(TimeUnit.MILLISECONDS.toNanos(turnMillis));
        }
    }

    public static void main(String[] args) throws Exception {
        NodeProgram.run(args, (number, folder, ports) -> new SteppedHosts(folder));
    }

    private void turn(long nanos) {
        nowNanos += nanos;
        for (Host host : hosts) {
            host.rounds.runOnce(nowNanos);
        }
    }

    @Override
    public String control(String request, String argument) {
        if (request.equals("messages")) {
            return Double.toString(messages / (double) requests);
        }
        if (request.equals("objects")) {
            ManagementFactory.getMemoryMXBean().gc();
            return Long.toString(
                    ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
        }
        requests = Long.parseLong(argument);
        messages = 0;
        begun = 0;
        completed = 0;
        switch (request) {
            case "groups" -> create((int) requests);
            case "single", "rest" -> runSingle(request.equals("single"));
            default -> runBusy(request.equals("reads"), request.equals("slow") ? SLOW_TURN_NANOS : turnNanos);
        }
        if (completed < requests) {
            throw new IllegalStateException("only " + completed + " of " + requests + " requests have succeeded");
        }
        return new Load.Result(0, 0, 0, 0, 0, completed).toString();
    }

    private void runBusy(boolean reads, long nanos) {
        nodes.forEach(node -> repeat(reads ? node::readBarrier : () -> node.propose(command)));
        for (long left = 100 * (requests / groups + 1); left > 0 && completed < requests; left--) {
            turn(nanos);
        }
    }

    private void runSingle(boolean sends) {
        for (int i = 0; i < requests; i++) {
            var _ = (sends ? nodes.get(i % groups).propose(command) : CompletableFuture.completedFuture(true))
                    .thenRun(() -> completed++);
            pass(20, 5);
        }
        pass(3_000, 5);
    }

    private void repeat(Supplier<CompletableFuture<?>> request) {
        if (begun++ < requests) {
            var _ = request.get().thenRun(() -> {
                completed++;
                repeat(request);
            });
        }
    }

    @Override
    public boolean leads() {
        return nodes.size() == created;
    }

    @Override
    public CompletableFuture<?> propose(byte[] bytes) {
        throw new IllegalStateException("stepped hosts run only their own loads");
    }

    @Override
    public String state() {
        return Long.toString(completed);
    }

    @Override
    public void close() {
        started.forEach(RaftHost::close);
    }

    @ReadsExtensions
    private final class Host implements HostEnvironment, Transport {
        final Rounds rounds = new Rounds("host", clock);
        final MessageReceiver[] receivers = new MessageReceiver[RaftHost.MAX_GROUPS + 1];
        private final Path log;

        Host(Path log) {
            this.log = log;
        }

        @Override
        public Disk openCatalog() {
            return new MemoryDisk();
        }

        @Override
        public Disk open(GroupId group) throws IOException {
            return group.equals(SharedTransport.HOST_GROUP) ? RealDisk.open(log) : new MemoryDisk();
        }

        @Override
        public void delete(GroupId group) {}

        @Override
        public Clock clock() {
            return clock;
        }

        @Override
        public long newSeed() {
            return random.nextLong();
        }

        @Override
        public long newIncarnation() {
            return hosts.indexOf(this) + 1L;
        }

        @Override
        public SharedTransport share(NodeId self, Transport transport, Timing timing, SharedTransport.Parts parts) {
            SharedTransport shared = SharedTransport.assemble(self, transport, timing, parts, clock, newSeed());
            shared.workers().forEach(this::run);
            return shared;
        }

        @Override
        public void start(LocalNode<?> node) {
            // As on a real host, the loop leaves the rounds of its node for the shared ones.
            node.workers().forEach(worker -> run(worker instanceof Rounds own ? own.release() : worker));
        }

        private void run(Worker worker) {
            rounds.add(worker, null, clock, Rounds.Placement.IN_ROUNDS).start();
        }

        @Override
        public boolean ownsCurrentThread() {
            return false;
        }

        @Override
        public void register(GroupId group, MessageReceiver receiver) {
            receivers[(int) group.value()] = receiver;
            for (int peer = 1; peer <= Cluster.NODES; peer++) {
                if (peer != newIncarnation()) {
                    receiver.peerConnected(NodeId.of(peer), peer);
                }
            }
        }

        @Override
        public void send(GroupId group, Message message) {
            messages++;
            hosts.get((int) message.to().value() - 1)
                    .receivers[(int) group.value()]
                    .receive(message);
        }

        @Override
        public void members(GroupId group, Membership membership) {}

        @Override
        public void close() {}
    }
}
