package io.jangada.testkit.careless;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.api.internal.MarkFolder;
import io.jangada.core.config.Options;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.config.Timing;
import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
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
import io.jangada.storage.device.ForwardingDisk;
import io.jangada.storage.device.ForwardingFile;
import io.jangada.storage.device.RealDisk;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import io.jangada.testkit.disk.SimDisk;
import io.jangada.testkit.virtual.VirtualNode;
import io.jangada.testkit.virtual.VirtualProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A member with its disk, its settings and its client. It runs the production node in virtual time. */
final class CarelessNode extends VirtualNode {
    private static final long TWO_HOURS = 7_200_000;

    final NodeId id;
    CarelessMachine.Store store = new CarelessMachine.Store();
    String skipEntries = "";
    boolean fixed;
    boolean sessions;
    /** The last entry that any run of this member has applied. */
    long everApplied;

    @Nullable
    LocalNode<?> node;

    private final CarelessRun run;
    private final Membership first;
    private final Disk disk;
    /** The time at which this process has reached each applied index. */
    private final NavigableMap<Long, Long> appliedAtNanos = new TreeMap<>();

    private List<String> lines = List.of();
    private @Nullable Function<byte[], CompletableFuture<String>> client;
    private @Nullable VirtualProcess clientProcess;
    private long inspectedIndex;

    CarelessNode(CarelessRun run, NodeId id, Membership first) {
        this(
                run,
                id,
                first,
                run.usesFiles()
                        ? new Unsynced(CarelessRun.unchecked(
                                () -> RealDisk.open(Files.createDirectory(run.folder.resolve("n" + id)))))
                        : new SimDisk("disk"));
    }

    private CarelessNode(CarelessRun run, NodeId id, Membership first, Disk disk) {
        super(run.network, disk);
        this.run = run;
        this.id = id;
        this.first = first;
        this.sessions = run.sessions;
        this.disk = disk;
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

    private VirtualProcess newProcess(boolean ahead) {
        VirtualProcess process = new VirtualProcess(run.clock);
        process.shiftWallClock(ahead ? TWO_HOURS : isBehind() ? -TWO_HOURS : 0);
        return process;
    }

    private boolean isBehind() {
        return id.value() == 2 && run.has(Mistake.MEMBER_CLOCK_BEHIND);
    }

    void restart() {
        close();
        run.trace(
                id + " starts with '" + skipEntries + "'" + (fixed ? ", fixed" : "") + (sessions ? ", sessions" : ""));
        Path file = run.folder.resolve("export" + id);
        CarelessMachine machine = switch (run.kind) {
            case 0 -> new CarelessMachine(run, id, file, fixed);
            case 1 -> new CarelessMachine.Batching(run, id, file, fixed);
            default -> new CarelessMachine.Durable(run, id, file, fixed, store);
        };
        lines = machine.lines;
        boolean ahead = sessions && id.value() == 2 && run.makes(Mistake.MEMBER_CLOCK_AHEAD);
        try {
            if (sessions) {
                clientProcess = newProcess(ahead || run.makes(Mistake.CLIENT_CLOCK_AHEAD));
                RaftNode<SessionReply<String>> started =
                        start(new SessionStateMachine<>(machine, CarelessMachine.CODEC), ahead);
                if (run.hasClients) {
                    open(started, clientProcess);
                }
            } else {
                client = start(machine, false)::propose;
            }
        } catch (RuntimeException e) {
            run.followAdvice(this, e.toString());
        }
    }

    private void open(RaftNode<SessionReply<String>> started, SessionClock time) {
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

    private <R> LocalNode<R> start(StateMachine<R> machine, boolean ahead) {
        RaftConfig raft = new RaftConfig(
                id,
                first,
                Timing.ofMillis(100, 300, 600),
                run.limits,
                SnapshotLimits.DEFAULT.withTrailingEntries(2),
                Options.DEFAULT);
        NodeConfig config = new NodeConfig(raft, GroupId.FIRST, Duration.ofSeconds(2), 256, 1_000, run.policy);
        LocalNode<R> started = start(newProcess(ahead), config, machine);
        started.skipEntries(skipEntries);
        appliedAtNanos.clear();
        inspectedIndex = log().recovered().lastIndex();
        node = started;
        return started;
    }

    @Override
    protected <R> LocalNode<R> assemble(NodeConfig config, LocalNode.Ports ports, StateMachine<R> machine, long seed) {
        run.checks.require(snapshots().newestDamagedIndex() == 0, "OwnSnapshot", "node " + id + " has a damaged one");
        if (!run.hasFolders) {
            return super.assemble(config, ports, machine, seed);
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
                seed);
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

    @Override
    protected void drive(VirtualProcess process, Worker worker) {
        boolean writesSnapshots = worker.roleName().equals("snapshot");
        if (!writesSnapshots || !run.makes(Mistake.SNAPSHOT_HANGS)) {
            long lagNanos = writesSnapshots && run.hasLiveFile() ? 40_000_000 : 0;
            process.drive(worker, () -> lagNanos + run.delay(), nowNanos -> {
                long deadlineNanos = worker.runOnce(nowNanos);
                inspect(requireNonNull(node));
                return deadlineNanos;
            });
        }
    }

    private void inspect(LocalNode<?> running) {
        everApplied = Math.max(everApplied, running.status().appliedIndex());
        run.commandFailures.applied(id, running.status().appliedIndex(), lines, run.clock.now());
        if (fixed && skipEntries.isEmpty()) {
            appliedAtNanos.putIfAbsent(running.status().appliedIndex(), run.clock.now());
        } else if (!skipEntries.isEmpty()) {
            for (Entry entry :
                    CarelessRun.unchecked(() -> log().read(inspectedIndex + 1, inspectedIndex + 100, 1 << 20))) {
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
                            !String.valueOf(failure).contains("has changed"),
                            "OwnSnapshot",
                            "the node has not copied a file: " + failure));
        }
    }

    void propose(String command) {
        if (client != null) {
            List<String> state = lines;
            client.apply(command.getBytes(UTF_8)).whenComplete((result, failure) -> {
                run.checks.commandEnded(command, result, failure);
                if (failure == null) {
                    // A result can depend on all earlier commands of the member, so none of them may be lost either.
                    run.checks.acknowledged.addAll(state.subList(0, state.indexOf(command) + 1));
                }
            });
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

    /** Kills the node and its client, often after a clean close. */
    void close() {
        if (node != null && run.releases.chance(0.7)) {
            node.close();
        }
        kill();
        if (clientProcess != null) {
            clientProcess.kill();
        }
        node = null;
        client = null;
    }
}
