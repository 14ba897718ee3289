package io.jangada.objects.formatone;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.ForwardingStateMachine;
import io.jangada.api.RaftNode;
import io.jangada.api.ReadLevel;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.core.config.Limits;
import io.jangada.core.config.Options;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.config.Timing;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.node.NodeConfig;
import io.jangada.objects.FormatOneClasses;
import io.jangada.objects.SimulatedReplica;
import io.jangada.objects.formatone.OldEntries.Shelf;
import io.jangada.objects.formatone.OldEntries.Step;
import io.jangada.objects.outcome.OutcomeMachine;
import io.jangada.objects.outcome.Surroundings;
import io.jangada.session.Session;
import io.jangada.session.SessionOptions;
import io.jangada.session.SessionReply;
import io.jangada.testkit.sim.Scheduler;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.virtual.VirtualNetwork;
import io.jangada.testkit.virtual.VirtualNode;
import io.jangada.testkit.virtual.VirtualProcess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** One seed: a group of the old release crashes under load, and moves its data while calls arrive and members fail. */
final class MovingRun {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;
    private static final NewClasses CLASSES = FormatOneClasses.of(OldEntries.builder());

    enum Fault {
        CRASH,
        CRASH_OF_ALL,
        STEP_DOWN,
        PARTITION,
        SNAPSHOT
    }

    private final Scheduler time = new Scheduler();
    private final SimRandom random;
    private final VirtualNetwork network;
    private final List<NodeId> ids;
    private final List<Member> members = new ArrayList<>();
    private final Set<String> seen = new TreeSet<>();
    private final List<String> violations = new ArrayList<>();

    /** The rows that the old release has written, by the index of their command. */
    private final NavigableMap<Long, Map.Entry<String, Integer>> oldRows = new TreeMap<>();

    /** The old rows of each state that a query has seen. They can include a command that was still uncommitted. */
    private final Set<Map<String, Integer>> movedStates = new HashSet<>();

    private final Set<String> acknowledged = new HashSet<>();
    private int faultsLeft;

    MovingRun(long seed) {
        random = new SimRandom(seed);
        network = new VirtualNetwork(time, random, random.pick(List.of(MILLI, 5 * MILLI)));
        ids = IntStream.rangeClosed(1, random.pick(List.of(1, 3, 3, 3, 5)))
                .mapToObj(NodeId::of)
                .toList();
        faultsLeft = random.below(6);
    }

    /** Returns the situations that have occurred. */
    Set<String> run() {
        List<VirtualNode> disks =
                ids.stream().map(id -> new VirtualNode(network)).toList();
        runOldRelease(disks);
        network.startFaults();
        ids.forEach(id -> members.add(new Member(id, disks.get(ids.indexOf(id)))));
        for (int i = 0; i < 20; i++) {
            runUntil(() -> false, random.exponential(150 * MILLI));
            random.pick(members).call("new " + i);
        }
        faultsLeft = 0;
        network.endFaults();
        runUntil(() -> false, 3 * SECOND);
        ids.forEach(network::heal);
        requireService();
        List.copyOf(members).forEach(Member::restart);
        requireService();
        assertThat(movedStates).as("the moved states").hasSize(1);
        if (movedStates.iterator().next().size() > oldRows.size()) {
            seen.add("command that only a log has");
        }
        return seen;
    }

    private void runOldRelease(List<VirtualNode> disks) {
        VirtualProcess client = new VirtualProcess(time);
        List<RaftNode<SessionReply<byte[]>>> nodes = new ArrayList<>();
        for (NodeId id : ids) {
            nodes.add(disks.get(nodes.size()).start(new VirtualProcess(time), config(id), new OldRelease()));
        }
        Session<byte[]> session = retry(() -> Session.open(nodes.get(0), SessionOptions.DEFAULT, client));
        retry(() -> session.submit(("1S" + OldEntries.SCHEMA).getBytes(UTF_8)));
        Supplier<CompletableFuture<byte[]>> command = () -> session.submit(
                OldEntries.command("roll old" + random.next() + "x".repeat(400)).getBytes(UTF_8));
        retry(command);
        runUntil(() -> false, SECOND / 2);
        for (long left = random.between(3, 15); left > 0; left--) {
            retry(command);
            if (random.chance(0.2)) {
                retry(random.pick(nodes)::takeSnapshot);
                seen.add("old snapshot");
            }
            if (ids.size() > 1 && random.chance(0.05)) {
                network.isolate(ids.get(1));
            }
        }
        if (random.chance(0.5)) {
            CompletableFuture<byte[]> _ = command.get();
            runUntil(() -> false, random.exponential(8 * MILLI));
        }
        client.kill();
        disks.forEach(VirtualNode::kill);
        ids.forEach(network::heal);
    }

    private void requireService() {
        await(() -> members.stream().allMatch(each -> each.isStarted && each.process.isAlive()));
        Set<String> earlier = Set.copyOf(acknowledged);
        for (Member member : members) {
            assertThat(retry(() -> member.read(ReadLevel.LINEARIZABLE))).containsAll(earlier);
        }
        retry(() -> random.pick(members).execute("new " + random.next()));
        assertThat(retry(() -> leader().replica.node().compareStates(Duration.ofSeconds(2)))
                        .suspects())
                .isEmpty();
    }

    /** Checks a state, and returns its keys. Each command has added one row. */
    private Set<String> saw(Shelf shelf) {
        Map<String, Integer> rows = new TreeMap<>();
        shelf.boxes.forEach((key, box) -> rows.put(key, box.count));
        Set<String> keys = Set.copyOf(rows.keySet());
        if (shelf.steps != rows.size() || !rows.entrySet().containsAll(oldRows.values())) {
            violations.add("a query sees " + shelf.steps + " commands and " + rows.values());
        }
        rows.keySet().removeIf(key -> !key.startsWith("old"));
        movedStates.add(rows);
        return keys;
    }

    private void inject(Fault fault) {
        Member victim = random.chance(0.7) ? leader() : random.pick(members);
        if (faultsLeft > 0 && victim.process.isAlive()) {
            faultsLeft--;
            seen.add(fault.name());
            switch (fault) {
                case CRASH -> victim.crash();
                case CRASH_OF_ALL -> members.forEach(Member::crash);
                case STEP_DOWN -> victim.replica.node().stepDown();
                case PARTITION -> {
                    network.isolate(victim.id);
                    time.after(random.exponential(SECOND), () -> network.heal(victim.id));
                }
                case SNAPSHOT -> victim.replica.node().takeSnapshot().thenRun(victim::crash);
            }
        }
    }

    private Member leader() {
        return members.stream()
                .filter(each -> each.process.isAlive()
                        && each.replica.node().status().raft().leads())
                .findFirst()
                .orElse(members.get(0));
    }

    private <T> T retry(Supplier<CompletableFuture<T>> call) {
        CompletableFuture<T> result = call.get();
        await(result::isDone);
        for (int left = 3; left > 0 && result.isCompletedExceptionally(); left--) {
            runUntil(() -> false, SECOND);
            result = call.get();
            await(result::isDone);
        }
        assertThat(result)
                .as(() -> members.stream()
                        .map(each -> each.replica.node().status() + " "
                                + each.replica.node().progress())
                        .collect(joining("\n")))
                .isCompleted();
        return result.join();
    }

    private void await(BooleanSupplier condition) {
        runUntil(condition, 120 * SECOND);
        assertThat(condition.getAsBoolean()).as("progress without faults").isTrue();
    }

    private void runUntil(BooleanSupplier condition, long nanos) {
        boolean[] over = {false};
        time.after(nanos, () -> over[0] = true);
        while (!over[0] && !condition.getAsBoolean()) {
            time.runNext();
        }
        assertThat(violations).isEmpty();
    }

    /** The limit of an entry varies, so that two leaders can divide the state differently. */
    private NodeConfig config(NodeId id) {
        return NodeConfig.of(new RaftConfig(
                id,
                Membership.ofVoters(ids),
                Timing.ofMillis(150, 400, 700),
                Limits.DEFAULT.withMaxCommandBytes(random.pick(List.of(2_000, 4_000))),
                SnapshotLimits.DEFAULT.withTrailingEntries(1),
                Options.DEFAULT));
    }

    /** Runs the commands with the random numbers that format 1 specifies, and writes snapshots without a tail. */
    private final class OldRelease extends ForwardingStateMachine<SessionReply<byte[]>> {
        private final OldLog log;
        private long applied;

        OldRelease() {
            this(new OldLog());
        }

        private OldRelease(OldLog log) {
            super(log.sessions);
            this.log = log;
        }

        @Override
        public SessionReply<byte[]> apply(long index, long term, byte[] entry) {
            SessionReply<byte[]> reply = log.sessions.apply(index, term, entry);
            for (OldLog.Request request : log.tail) {
                if (request.kind() == 'C') {
                    long seed = new SplittableRandom(request.timeMillis()).nextLong() + index;
                    String key = request.text().replaceFirst(".*\"(old[^\"]*)\".*", "$1");
                    oldRows.put(index, Map.entry(key, (int) (new SplittableRandom(seed).nextLong() >>> 32)));
                }
            }
            log.tail.clear();
            applied = index;
            return reply;
        }

        @Override
        public void restore(long index, long term, InputStream snapshot) throws IOException {
            super.restore(index, term, snapshot);
            applied = index;
        }

        @Override
        public Optional<StateSnapshot> snapshot() {
            Map<Long, Map.Entry<String, Integer>> rows = oldRows.headMap(applied, true);
            String boxes = rows.values().stream()
                    .sorted(Map.Entry.comparingByKey())
                    .map(row -> ",\"" + row.getKey() + "\"," + OldEntries.box(row.getValue()))
                    .collect(joining());
            rows.keySet().forEach(index -> log.base.events.put(index, "[\"String\",\"rolled\"]".getBytes(UTF_8)));
            log.base.lastEventId = applied;
            log.base.schema = OldEntries.SCHEMA;
            log.base.state = ("{\"boxes\":[\"MAP\"" + boxes + "],\"first\":" + OldEntries.box(0) + ",\"steps\":"
                            + rows.size() + "}")
                    .getBytes(UTF_8);
            return super.snapshot();
        }
    }

    /** One process of this release. */
    private final class Member {
        final NodeId id;
        final VirtualProcess process = new VirtualProcess(time);
        final SimulatedReplica<Shelf> replica;
        private final VirtualNode disk;
        boolean isStarted;

        Member(NodeId id, VirtualNode disk) {
            this.id = id;
            this.disk = disk;
            long lagNanos = random.pick(List.of(MILLI / 10, MILLI, 25 * MILLI));
            Surroundings surroundings = new Surroundings(
                    process, task -> process.after(random.exponential(lagNanos), task), () -> new Random(0));
            replica = new SimulatedReplica<>(
                    OldEntries.builder().deliverEventsWhile(() -> false),
                    target -> startNode(target, surroundings),
                    surroundings,
                    name -> Path.of("unused"));
            watch(disk.snapshots().newest().map(SnapshotMeta::index).orElse(0L));
        }

        private MovingNode startNode(StateMachine<SessionReply<byte[]>> target, Surroundings surroundings) {
            MovingMachine machine = new MovingMachine((OutcomeMachine) target, CLASSES);
            var node = disk.start(process, config(id), new ForwardingStateMachine<SessionReply<byte[]>>(machine) {
                @Override
                public SessionReply<byte[]> apply(long index, long term, byte[] entry) {
                    if (MovingMachine.isPiece(entry) && random.chance(0.3)) {
                        time.after(random.exponential(MILLI), () -> inject(random.pick(List.of(Fault.values()))));
                    }
                    return machine.apply(index, term, entry);
                }
            });
            return MovingNode.around(
                    node, node::allMembersUpgraded, machine, CLASSES, Duration.ofSeconds(5), surroundings);
        }

        /** Starts the member when it has its own snapshot, as the library does, and then looks for its failure. */
        private void watch(long snapshotIndex) {
            Optional.ofNullable(replica.node().status().failure()).ifPresent(why -> violations.add(id + ": " + why));
            if (!isStarted && replica.node().status().appliedIndex() >= snapshotIndex) {
                replica.start();
                isStarted = true;
                var _ = replica.pendingEvents(Integer.MAX_VALUE).thenAccept(events -> {
                    if (events.size() < oldRows.size()) {
                        violations.add(id + " lists only " + events.size() + " events");
                    }
                });
            }
            process.after(isStarted ? 100 * MILLI : MILLI, () -> watch(snapshotIndex));
        }

        void call(String key) {
            if (isStarted && process.isAlive()) {
                var _ = random.chance(0.4)
                        ? execute(key)
                        : read(random.pick(List.of(ReadLevel.LOCAL, ReadLevel.LINEARIZABLE)));
            }
        }

        CompletableFuture<Boolean> execute(String key) {
            return replica.execute(new Step("count", key)).thenApply(done -> acknowledged.add(key));
        }

        CompletableFuture<Set<String>> read(ReadLevel level) {
            return replica.read(level, MovingRun.this::saw);
        }

        void crash() {
            process.kill();
            time.after(random.between(0, SECOND), this::restart);
        }

        void restart() {
            if (members.contains(this)) {
                members.set(members.indexOf(this), new Member(id, disk));
            }
        }
    }
}
