package io.jangada.testkit.careless;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.api.ClusterId;
import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.api.internal.MarkFolder;
import io.jangada.api.spi.Clock;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.core.config.Options;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.config.Timing;
import io.jangada.core.message.Message;
import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.PeerFeature;
import io.jangada.node.LocalNode;
import io.jangada.node.NodeConfig;
import io.jangada.node.Worker;
import io.jangada.node.bootstrap.InstanceSettings;
import io.jangada.node.bootstrap.InstanceSetup;
import io.jangada.node.bootstrap.InstanceTransport;
import io.jangada.session.Session;
import io.jangada.session.SessionClock;
import io.jangada.session.SessionOptions;
import io.jangada.session.SessionReply;
import io.jangada.session.SessionStateMachine;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.SnapshotFiles;
import io.jangada.storage.SnapshotOptions;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import io.jangada.storage.disk.ForwardingDisk;
import io.jangada.storage.disk.ForwardingFile;
import io.jangada.storage.disk.RealDisk;
import io.jangada.testkit.disk.SimDisk;
import io.jangada.testkit.disk.Survival;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A member with its disk, its settings and its client. It runs the production node in virtual time. */
final class CarelessNode implements Transport {
    private static final long TWO_HOURS = 7_200_000;

    final NodeId id;
    CarelessMachine.Store store = new CarelessMachine.Store();
    String skipEntries = "";
    boolean fixed;
    boolean sessions;
    boolean isolated;

    @Nullable
    LocalNode<?> node;

    private final CarelessRun run;
    private final Membership first;
    private final Disk disk;
    private final List<Closeable> files = new ArrayList<>();
    /** The time at which this process has reached each applied index. */
    private final NavigableMap<Long, Long> appliedAtNanos = new TreeMap<>();

    private List<String> lines = List.of();
    private @Nullable Function<byte[], CompletableFuture<String>> client;
    private @Nullable MessageReceiver receiver;
    private long incarnation;
    private int starts;
    private Runnable afterStep = () -> {};
    private long inspectedIndex;

    CarelessNode(CarelessRun run, NodeId id, Membership first) {
        this.run = run;
        this.id = id;
        this.first = first;
        this.sessions = run.sessions;
        this.disk = run.usesFiles()
                ? new Unsynced(
                        CarelessRun.unchecked(() -> RealDisk.open(Files.createDirectory(run.folder.resolve("n" + id)))))
                : new SimDisk("disk");
    }

    /** A real folder, because only that has links. It loses no data, so it needs no syncs. */
    private static final class Unsynced extends ForwardingDisk {
        Unsynced(Disk real) {
            super(real);
        }

        private static DiskFile unsynced(DiskFile file) {
            return new ForwardingFile(file) {
                @Override
                public void force(boolean metadata) {}
            };
        }

        @Override
        public DiskFile open(String name) throws IOException {
            return unsynced(super.open(name));
        }

        @Override
        public DiskFile create(String name) throws IOException {
            return unsynced(super.create(name));
        }

        @Override
        public void sync() {}

        @Override
        public long usableBytes() {
            return Long.MAX_VALUE;
        }
    }

    private final class Time implements Clock, SessionClock {
        private final int start = starts;
        private final long offsetMillis;

        Time(boolean ahead) {
            this.offsetMillis = ahead ? TWO_HOURS : isBehind() ? -TWO_HOURS : 0;
        }

        @Override
        public long nanoTime() {
            return run.clock.now();
        }

        @Override
        public long epochMillis() {
            return 2 * TWO_HOURS + nanoTime() / 1_000_000 + offsetMillis;
        }

        @Override
        public void after(long delayNanos, Runnable task) {
            run.clock.after(delayNanos, () -> {
                if (start == starts) {
                    task.run();
                }
            });
        }
    }

    private boolean isBehind() {
        return id.value() == 2 && run.has(Mistake.MEMBER_CLOCK_BEHIND);
    }

    void restart() {
        close();
        run.trace(
                id + " starts with '" + skipEntries + "'" + (fixed ? ", fixed" : "") + (sessions ? ", sessions" : ""));
        Path file = run.folder.resolve("export" + id);
        CarelessMachine machine =
                switch (run.kind) {
                    case 0 -> new CarelessMachine(run, id, file, fixed);
                    case 1 -> new CarelessMachine.Batching(run, id, file, fixed);
                    default -> new CarelessMachine.Durable(run, id, file, fixed, store);
                };
        lines = machine.lines;
        boolean ahead = sessions && id.value() == 2 && run.makes(Mistake.MEMBER_CLOCK_AHEAD);
        try {
            if (sessions) {
                open(
                        start(new SessionStateMachine<>(machine, CarelessMachine.CODEC), new Time(ahead)),
                        new Time(ahead || run.makes(Mistake.CLIENT_CLOCK_AHEAD)));
            } else {
                client = start(machine, new Time(false))::propose;
            }
        } catch (IOException | RuntimeException e) {
            run.followAdvice(this, e.toString());
        }
    }

    private void open(RaftNode<SessionReply<String>> started, Time time) {
        if (isBehind() && run.checks.acknowledged.isEmpty()) {
            // The first right clock would end an earlier session of this member.
            time.after(1_000_000_000, () -> open(started, time));
            return;
        }
        SessionOptions options =
                SessionOptions.DEFAULT.withMaxInFlight(2).withWaiting(true).withAttemptTimeout(Duration.ofSeconds(1));
        Session.open(started, options, time).whenComplete((session, failure) -> {
            if (failure == null) {
                client = command -> session.submit(command, Duration.ofSeconds(3));
            } else {
                time.after(1_000_000_000, () -> open(started, time));
            }
        });
    }

    private <R> LocalNode<R> start(StateMachine<R> machine, Time time) throws IOException {
        SegmentedLog log = SegmentedLog.open(
                disk,
                new LogIdentity(new ClusterId(1), id),
                new LogOptions(64 << 10, 4 << 10, 0, run.random::next, Runnable::run, 0));
        files.add(log::close);
        SnapshotFiles snapshots = SnapshotFiles.open(log, new SnapshotOptions(2, 4 << 10));
        files.add(0, snapshots::close);
        run.checks.require(snapshots.newestDamagedIndex() == 0, "OwnSnapshot", "node " + id + " has a damaged one");
        incarnation = log.incarnation();
        RaftConfig raft = new RaftConfig(
                id,
                first,
                Timing.ofMillis(100, 300, 600),
                run.limits,
                SnapshotLimits.DEFAULT.withTrailingEntries(2),
                Options.DEFAULT.withIncarnation(incarnation));
        NodeConfig config = new NodeConfig(raft, GroupId.FIRST, Duration.ofSeconds(2), 256, 1_000, run.policy);
        LocalNode<R> started = assemble(config, new LocalNode.Ports(log, snapshots, this, time), machine);
        started.skipEntries(skipEntries);
        for (Worker worker : started.workers()) {
            if (!worker.roleName().equals("snapshot") || !run.makes(Mistake.SNAPSHOT_HANGS)) {
                long[] planned = {Long.MAX_VALUE};
                long lagNanos = worker.roleName().equals("snapshot") && run.hasLiveFile() ? 40_000_000 : 0;
                worker.onWork(() -> plan(worker, time, planned, time.nanoTime() + lagNanos + run.delay()));
                plan(worker, time, planned, time.nanoTime());
            }
        }
        appliedAtNanos.clear();
        inspectedIndex = log.recovered().lastIndex();
        afterStep = () -> inspect(started, log);
        node = started;
        return started;
    }

    private <R> LocalNode<R> assemble(NodeConfig config, LocalNode.Ports ports, StateMachine<R> machine) {
        if (!run.hasFolders) {
            return LocalNode.assemble(config, ports, machine, run.random.next());
        }
        InstanceSettings settings = new InstanceSettings(1, "", new TreeSet<>(), false, new TreeSet<>(), false, 0);
        InstanceSetup setup = new InstanceSetup(settings, false, Map.of(), text -> "", "", null, new Marks(disk));
        return LocalNode.assemble(
                config,
                new LocalNode.Ports(
                        ports.storage(),
                        ports.snapshots(),
                        new InstanceTransport(ports.transport(), setup),
                        ports.clock()),
                machine,
                run.random.next());
    }

    private record Marks(Disk disk) implements MarkFolder {
        @Override
        public String location() {
            return disk.location();
        }

        @Override
        public List<String> list() throws IOException {
            return disk.list();
        }

        @Override
        public void set(String name, boolean exists) throws IOException {
            if (exists && !list().contains(name)) {
                disk.create(name).close();
            } else if (!exists && list().contains(name)) {
                disk.delete(name);
            }
            disk.sync();
        }
    }

    private void plan(Worker worker, Time time, long[] planned, long atNanos) {
        if (atNanos < planned[0]) {
            planned[0] = atNanos;
            time.after(atNanos - time.nanoTime(), () -> {
                if (planned[0] == atNanos) {
                    planned[0] = Long.MAX_VALUE;
                    plan(worker, time, planned, Math.max(time.nanoTime() + 100_000, worker.runOnce(time.nanoTime())));
                    afterStep.run();
                }
            });
        }
    }

    private void inspect(LocalNode<?> running, SegmentedLog log) {
        // Without a data folder, a failure counts as long as the operator keeps its code.
        if (run.hasFolders) {
            run.commandFailures.applied(id, running.status().appliedIndex(), lines, run.clock.now());
        }
        if (fixed && skipEntries.isEmpty()) {
            appliedAtNanos.putIfAbsent(running.status().appliedIndex(), run.clock.now());
        } else if (!skipEntries.isEmpty()) {
            for (Entry entry :
                    CarelessRun.unchecked(() -> log.read(inspectedIndex + 1, inspectedIndex + 100, 1 << 20))) {
                inspectedIndex = entry.index();
                if (entry.type() == EntryType.RESTORE) {
                    run.skipRecorded(this, entry, running.status().raft());
                }
            }
        }
    }

    /** Returns whether this process has applied an entry before this time, and still runs. */
    boolean hasApplied(long index, long beforeNanos) {
        return node != null
                && node.status().failure() == null
                && appliedAtNanos.tailMap(index).values().stream().anyMatch(at -> at < beforeNanos);
    }

    void takeSnapshot() {
        if (node != null) {
            node.takeSnapshot()
                    .whenComplete((taken, failure) -> run.checks.require(
                            run.has(Mistake.LIVE_FILE)
                                    || !String.valueOf(failure).contains("has changed"),
                            "OwnSnapshot",
                            "the node has not copied a file: " + failure));
        }
    }

    void propose(String command) {
        if (client != null) {
            client.apply(command.getBytes(UTF_8))
                    .whenComplete((result, failure) -> run.checks.commandEnded(command, result, failure));
        }
    }

    CompletableFuture<List<String>> read() {
        CompletableFuture<List<String>> result =
                node == null ? new CompletableFuture<>() : node.read(() -> List.copyOf(lines));
        result.thenAccept(run.checks.readBegins());
        return result;
    }

    /** Returns the error that a client gets from this node if it has stopped, and otherwise "". */
    String error() {
        return node == null || node.status().failure() == null
                ? ""
                : node.takeSnapshot()
                        .handle((taken, failure) -> failure.toString())
                        .join();
    }

    @Override
    public void register(GroupId group, MessageReceiver own) {
        for (CarelessNode peer : run.nodes) {
            if (peer.receiver != null) {
                peer.receiver.peerConnected(id, incarnation, EnumSet.allOf(PeerFeature.class));
                own.peerConnected(peer.id, peer.incarnation, EnumSet.allOf(PeerFeature.class));
            }
        }
        receiver = own;
    }

    @Override
    public void send(GroupId group, Message message) {
        for (CarelessNode peer : run.nodes) {
            MessageReceiver target = peer.receiver;
            if (peer.id.equals(message.to()) && target != null && !isolated && !peer.isolated) {
                run.clock.after(run.delay(), () -> target.receive(message));
            }
        }
    }

    @Override
    public void members(GroupId group, Membership membership) {}

    /** Kills the process. */
    @Override
    public void close() {
        starts++;
        node = null;
        client = null;
        receiver = null;
        if (disk instanceof SimDisk simulated) {
            simulated.crash(Survival.NOTHING);
        } else {
            files.forEach(file -> CarelessRun.unchecked(() -> {
                file.close();
                return file;
            }));
        }
        files.clear();
    }
}
