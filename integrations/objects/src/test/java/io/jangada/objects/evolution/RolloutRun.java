package io.jangada.objects.evolution;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.api.ReadLevel;
import io.jangada.api.StateMachine;
import io.jangada.api.error.CommandRejectedException;
import io.jangada.core.config.Limits;
import io.jangada.core.config.Options;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.config.Timing;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.node.NodeConfig;
import io.jangada.node.SnapshotPolicy;
import io.jangada.objects.CommandFailedException;
import io.jangada.objects.Replicated;
import io.jangada.objects.SimulatedReplica;
import io.jangada.objects.evolution.DrawnRelease.Kind;
import io.jangada.objects.evolution.ReleaseChain.Step;
import io.jangada.objects.json.BindingScope;
import io.jangada.objects.outcome.OutcomeMachine;
import io.jangada.objects.outcome.StagedChanges;
import io.jangada.objects.outcome.Surroundings;
import io.jangada.objects.outcome.TableSet;
import io.jangada.session.SessionReply;
import io.jangada.storage.SnapshotFiles;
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
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** One seed: an operator rolls releases out and back, while commands run and members fail. */
final class RolloutRun {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;
    private static final long PATIENCE = 120 * SECOND;
    private static final int ENTRY_BYTES = 15_000;
    private static final int ROLLOUTS = 3;

    /** The mistakes in the latest migration or in the declared defaults. */
    enum Flaw {
        NONE,
        FUNCTION_THROWS,
        NO_MIGRATION,
        NO_STEP,
        WRONG_SUBJECT,
        NO_DEFAULT
    }

    enum Fault {
        CRASH,
        CRASH_OF_ALL,
        STEP_DOWN,
        PARTITION,
        SNAPSHOT,
        ROLLBACK
    }

    private record Build(DrawnRelease release, Flaw flaw) {}

    private final Scheduler time = new Scheduler();
    private final List<DrawnRelease> releases;
    private final SimRandom random;
    private final VirtualNetwork network;
    private final ValueModel model;
    private final List<NodeId> ids;
    private final List<Member> members = new ArrayList<>();
    private final List<String> story = new ArrayList<>();
    private final Set<Integer> acknowledged = new HashSet<>();
    private final Set<Long> droppedEvents = new HashSet<>();

    /** The releases that have served on a stored schema. */
    private final Set<DrawnRelease> haveRun = new HashSet<>();

    /** The releases that may have stored their schema. */
    private final Set<DrawnRelease> haveStarted = new HashSet<>();

    /** The builds that must not serve, and those that must not refuse, in the current rollout. */
    private final Set<Build> barred = new HashSet<>();

    private final Set<Build> fitting = new HashSet<>();

    /** A command would hide a value that queries see although it is not stored, so some seeds have almost none. */
    private final boolean isQuiet;

    private Build base;
    private boolean hasFaults;
    private boolean isAborted;
    private boolean delivers;

    /** The first release has had no data to migrate, and a migration without a schema may find nothing to do. */
    private int migrationsWithoutBackup;

    RolloutRun(ReleaseChain chain, long seed) {
        releases = chain.releases;
        random = new SimRandom(seed);
        network = new VirtualNetwork(time, random, random.pick(List.of(MILLI, 5 * MILLI)));
        // The model cannot know the value of a varying initializer in the initial state.
        DrawnRelease first = random.pick(releases.subList(0, releases.size() - 2).stream()
                .filter(each -> each.members("State").keySet().stream().noneMatch(each.declared::contains))
                .toList());
        migrationsWithoutBackup = first.migrations;
        model = new ValueModel(releases, first, random.fork("values"));
        ids = IntStream.rangeClosed(1, random.pick(List.of(1, 3, 3, 3, 5)))
                .mapToObj(NodeId::of)
                .toList();
        isQuiet = random.chance(0.25);
        base = new Build(first, Flaw.NONE);
    }

    /** Returns the situations that have occurred. */
    Set<String> run() throws IOException {
        try {
            model.seen.add("group of " + ids.size());
            fitting.add(base);
            ids.forEach(id -> members.add(new Member(id, new VirtualNode(network), base)));
            for (long left = random.between(2, 6); left > 0; left--) {
                retry("the first rows", () -> random.pick(members).execute(true));
            }
            if (base.release.migrations == 0 && random.chance(0.35)) {
                removeSchema();
            }
            settle();
            for (int i = 0; i < ROLLOUTS; i++) {
                rollOut(drawBuild());
                settle();
            }
            finish();
            return model.seen;
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError(e + " after\n" + String.join("\n", story), e);
        }
    }

    /** Leaves the data as 0.7.0 stores it, and starts all members with this release or the next one. */
    private void removeSchema() {
        List<OutcomeMachine> machines = new ArrayList<>();
        List<RaftNode<?>> nodes = new ArrayList<>();
        for (Member member : members) {
            OutcomeMachine machine = new OutcomeMachine();
            VirtualProcess process = new VirtualProcess(time);
            var node = member.disk.start(process, config(member.id), machine);
            var _ = node.whileLeading(term -> new StagedChanges(term, process::run)
                    .write(machine.version(), List.of(new TableSet.Change(TableSet.SCHEMA, "", null))));
            machines.add(machine);
            nodes.add(node);
        }
        await(
                "data without a schema",
                () -> machines.stream()
                        .map(machine -> machine.version().data().tables())
                        .allMatch(tables -> tables.containsKey(TableSet.ROOT) && !tables.containsKey(TableSet.SCHEMA)));
        nodes.forEach(node -> retry("a snapshot", node::takeSnapshot));
        DrawnRelease drawn = releases.get(base.release.number + random.below(2));
        // Without a schema, the rename of an enum value before a function is refused.
        DrawnRelease next = drawn.migrations > 0 && drawn.changes.contains("change in ENUM") ? base.release : drawn;
        note("data without a schema", next.number);
        model.seen.add(next.migrations > 0 ? "migration without a schema" : "start without a schema");
        migrationsWithoutBackup = next.migrations;
        model.path.add(next);
        base = new Build(next, Flaw.NONE);
        fitting.add(base);
        hasFaults = true;
        deploy(base);
        disturb(SECOND);
        calm();
    }

    private Build drawBuild() {
        DrawnRelease latest = model.latest();
        int step = random.pick(List.of(1, 1, 1, 1, 1, 1, 2, 3, -1, -1, -2));
        step = canRace(latest) && random.chance(0.5) ? 2 : step;
        DrawnRelease next = releases.get(Math.max(0, Math.min(releases.size() - 1, latest.number + step)));
        List<Flaw> flaws = new ArrayList<>(List.of(Flaw.NONE));
        if (next.migrations > latest.migrations) {
            flaws.add(Flaw.FUNCTION_THROWS);
        }
        if (next.number == latest.number + 1 && next.steps.stream().anyMatch(Step::isNeeded)) {
            flaws.addAll(List.of(Flaw.NO_MIGRATION, Flaw.NO_STEP, Flaw.WRONG_SUBJECT));
        }
        if (Stream.of("State", "Item", "Part")
                .flatMap(owner -> next.members(owner).keySet().stream())
                .anyMatch(field -> next.declared.contains(field) && !latest.names.containsKey(field))) {
            flaws.add(Flaw.NO_DEFAULT);
        }
        return new Build(next, random.chance(0.35) ? random.pick(flaws) : Flaw.NONE);
    }

    /** Returns whether the next two releases only add, with the same defaults. The model fits any order of them. */
    private boolean canRace(DrawnRelease latest) {
        int second = latest.number + 2;
        return ids.size() > 1
                && second < releases.size()
                && releases.get(second).migrations == latest.migrations
                && releases.get(second).initializers.equals(releases.get(second - 1).initializers)
                && haveEqualDefaults(latest, releases.get(second - 1), releases.get(second));
    }

    /** The default of an added field differs if the second release adds a field to an object inside it. */
    private static boolean haveEqualDefaults(DrawnRelease latest, DrawnRelease first, DrawnRelease second) {
        return Stream.of("State", "Item", "Part")
                .allMatch(owner -> first.members(owner).keySet().stream()
                        .filter(field -> !latest.names.containsKey(field))
                        .allMatch(field -> Objects.equals(first.initial(owner, field), second.initial(owner, field))));
    }

    /** Starts two followers with different additions at once, so that both offer a change of the same schema. */
    private void race(Build build) {
        List<NodeId> followers = new ArrayList<>(ids);
        followers.remove(leader().id);
        note("two offers", build.release.number);
        restart(current(followers.get(0)), build);
        restart(current(followers.get(1)), new Build(releases.get(build.release.number - 1), Flaw.NONE));
        runUntil(() -> members.stream().allMatch(member -> member.isStarted), SECOND);
        // A follower offers its schema when a query waits for it.
        followers.stream().map(this::current).filter(member -> member.isStarted).forEach(member -> {
            var _ = member.read(ReadLevel.LINEARIZABLE);
        });
        runUntil(() -> false, 2 * SECOND);
        restart(current(followers.get(1)), build);
    }

    /** Returns whether a release lacks stored fields, and no release with its fields has run. It is no rollback. */
    private boolean removesFields(DrawnRelease next, DrawnRelease latest) {
        return next.number < latest.number
                && haveStarted.stream()
                        .noneMatch(each -> Stream.of("State", "Item", "Part")
                                .allMatch(owner -> each.members(owner)
                                        .keySet()
                                        .equals(next.members(owner).keySet())));
    }

    private void rollOut(Build build) {
        DrawnRelease latest = model.latest();
        DrawnRelease next = build.release;
        boolean migrates = next.migrations > latest.migrations;
        boolean isBarred = build.flaw.compareTo(Flaw.FUNCTION_THROWS) > 0
                || next.migrations < latest.migrations
                || removesFields(next, latest);
        // A return to a skipped release looks like a removal, and a fill may need a field from such a release.
        boolean mayRefuse = build.flaw == Flaw.FUNCTION_THROWS
                || (next.number < latest.number && !haveRun.contains(next))
                || model.stepsBetween(latest, next).stream()
                        .anyMatch(step -> !step.input().isEmpty() && !latest.names.containsKey(step.input()));
        note("rollout", next.number + " " + build.flaw + " " + next.changes);
        fitting.clear();
        barred.clear();
        if (isBarred || !migrates) {
            fitting.add(base);
        }
        if (isBarred || !mayRefuse) {
            (isBarred ? barred : fitting).add(build);
        }
        if (!isBarred && next.number > latest.number) {
            model.path.add(next);
        }
        if (canRace(latest) && next.number == latest.number + 2 && build.flaw == Flaw.NONE) {
            race(build);
        }
        restartSome(build);
        if (isBarred) {
            calm();
            await("the refusal", () -> running(build).allMatch(member -> !member.refusal.isEmpty()));
            model.seen.add(build.flaw == Flaw.NONE ? "refused rollback" : "refused " + build.flaw);
        } else if (mayRefuse || (migrates && isAborted)) {
            abort(next, migrates);
        } else {
            calm();
            while (migrates && 2 * running(build).count() <= ids.size()) {
                restart(random.pick(members), build);
            }
            requireService((migrates ? running(build) : members.stream()).toList());
            haveRun.add(next);
            base = migrates || random.chance(0.7) ? build : base;
            model.seen.add(base.release.number < model.latest().number ? "rollback after additions" : "upgrade");
            model.seen.add(next.number > latest.number + 1 ? "skipped release" : "upgrade");
            model.seen.addAll(next.changes);
        }
        deploy(base);
    }

    private void restartSome(Build build) {
        hasFaults = true;
        isAborted = false;
        delivers = random.chance(0.3);
        network.startFaults();
        int first = random.below(ids.size());
        if (ids.size() > 1 && random.chance(0.3)) {
            network.isolate(ids.get((first + ids.size() - 1) % ids.size()));
        }
        int count = random.chance(0.7) ? ids.size() : 1 + random.below(ids.size());
        for (int i = 0; i < count && !isAborted; i++) {
            int slot = (first + i) % ids.size();
            for (Build each : random.chance(0.1) ? List.of(build, base, build) : List.of(build)) {
                restart(members.get(slot), each);
                disturb(random.exponential(400 * MILLI));
            }
        }
        disturb(random.exponential(SECOND));
    }

    /** Returns to the previous release at once. If it refuses the data, the migration has happened. */
    private void abort(DrawnRelease next, boolean migrates) {
        deploy(base);
        calm();
        BooleanSupplier isRefused = () -> members.stream().anyMatch(member -> !member.refusal.isEmpty());
        retry(
                "a command or a refusal",
                () -> isRefused.getAsBoolean()
                        ? CompletableFuture.completedFuture("")
                        : random.pick(members).probe());
        if (isRefused.getAsBoolean()) {
            note("rollback too late", next.number);
            base = new Build(next, Flaw.NONE);
        } else if (migrates) {
            note("rollback before the migration", next.number);
            model.path.remove(next);
        }
        fitting.add(base);
    }

    /** Requires that all members serve, and that they have no dropped value, dropped event or staged row. */
    private void settle() throws IOException {
        requireService(List.copyOf(members));
        haveRun.add(base.release);
        assertThat(retry("the events", () -> leader().replica.pendingEvents(Integer.MAX_VALUE)))
                .as("dropped events")
                .noneMatch(event -> droppedEvents.contains(event.id()));
        Set<String> dropped = new HashSet<>(model.latest().names.keySet());
        model.latest()
                .shapes
                .values()
                .forEach(shape -> dropped.removeAll(shape.members().keySet()));
        for (NodeId id : ids) {
            retry("a snapshot", () -> current(id).replica.node().takeSnapshot());
            SnapshotFiles files = current(id).disk.snapshots();
            try (InputStream in = files.open(files.newest().orElseThrow())) {
                String text = new String(in.readAllBytes(), ISO_8859_1);
                assertThat(dropped).as("dropped fields").noneMatch(field -> text.contains("<" + field + ">"));
                assertThat(text.contains("~" + TableSet.ROOT)).as("staged rows").isFalse();
            }
        }
    }

    private void finish() {
        base = new Build(model.latest(), Flaw.NONE);
        barred.clear();
        fitting.add(base);
        deploy(base);
        delivers = true;
        Supplier<CompletableFuture<Integer>> read = () -> random.pick(members).read(ReadLevel.LINEARIZABLE);
        for (long pause = SECOND; !model.isComplete(retry("a query", read)); pause += pause / 2) {
            assertThat(pause).as("the wait for events and scheduled commands").isLessThan(PATIENCE);
            runUntil(() -> false, pause);
        }
        List<Integer> commands = List.copyOf(acknowledged);
        assertThat(model.history(retry("a query", read))).containsAll(commands);
        assertThat(retry("a comparison", () -> leader().replica.node().compareStates(Duration.ofSeconds(2)))
                        .suspects())
                .isEmpty();
    }

    private void note(String situation, Object detail) {
        model.seen.add(situation);
        story.add(time.now() / MILLI + " ms: " + situation + " " + detail);
    }

    private Stream<Member> running(Build build) {
        return members.stream().filter(member -> member.build.equals(build));
    }

    private Member leader() {
        return members.stream()
                .filter(member -> member.process.isAlive()
                        && member.replica.node().status().raft().leads())
                .findFirst()
                .orElse(members.get(0));
    }

    private void restart(Member member, Build build) {
        if (members.contains(member)) {
            note("start", member.id + " with " + build.release.number);
            members.set(members.indexOf(member), new Member(member.id, member.disk, build));
        }
    }

    private void deploy(Build build) {
        List.copyOf(members).stream()
                .filter(member -> !member.build.equals(build) || !member.process.isAlive())
                .forEach(member -> restart(member, build));
    }

    private void disturb(long nanos) {
        for (long left = isQuiet ? 0 : random.below(4); left > 0; left--) {
            time.after(random.between(0, nanos), () -> {
                Member member = random.pick(members);
                if (hasFaults && member.isStarted && member.process.isAlive()) {
                    var _ = random.chance(0.7) ? member.execute(false) : member.read(ReadLevel.LOCAL);
                }
            });
        }
        if (random.chance(0.15)) {
            time.after(random.between(0, nanos), () -> inject(Fault.values()[random.below(4)], ""));
        }
        runUntil(() -> isAborted, nanos);
    }

    private void inject(Fault fault, String moment) {
        Member victim = random.chance(0.7) ? leader() : random.pick(members);
        if (!hasFaults || !victim.process.isAlive()) {
            return;
        }
        note(fault + moment, victim.id);
        switch (fault) {
            case CRASH -> crash(victim);
            case CRASH_OF_ALL -> members.forEach(this::crash);
            case STEP_DOWN -> victim.replica.node().stepDown();
            case PARTITION -> {
                network.isolate(victim.id);
                time.after(random.exponential(SECOND), () -> network.heal(victim.id));
            }
            case SNAPSHOT -> leader().replica.node().takeSnapshot().thenRun(() -> ids.forEach(network::heal));
            case ROLLBACK -> isAborted = true;
        }
    }

    private void crash(Member member) {
        member.process.kill();
        time.after(random.exponential(SECOND / 3), () -> restart(member, member.build));
    }

    private void calm() {
        hasFaults = false;
        network.endFaults();
        ids.forEach(network::heal);
    }

    private void requireService(List<Member> some) {
        NodeId caller = random.pick(some).id;
        if (!isQuiet) {
            retry("a command on " + caller, () -> current(caller).probe());
        }
        for (Member each : some) {
            retry("a query on " + each.id, () -> each.excused(current(each.id).read(ReadLevel.LINEARIZABLE), 0));
        }
    }

    private Member current(NodeId id) {
        return members.get(ids.indexOf(id));
    }

    private <T> T retry(String goal, Supplier<CompletableFuture<T>> call) {
        String failure = "";
        for (long end = time.now() + PATIENCE; time.now() < end; runUntil(() -> false, SECOND / 4)) {
            await(
                    "the starts",
                    () -> members.stream().allMatch(member -> member.isStarted || !member.refusal.isEmpty()));
            CompletableFuture<T> result = call.get();
            if (runUntil(result::isDone, 5 * SECOND) && !result.isCompletedExceptionally()) {
                return result.join();
            }
            failure = result.handle((value, why) -> String.valueOf(why)).getNow(failure);
        }
        members.forEach(member -> note("status", member.replica.node().status()));
        throw new AssertionError("no progress without faults: " + goal + ". " + failure);
    }

    private void await(String goal, BooleanSupplier condition) {
        assertThat(runUntil(condition, PATIENCE))
                .as("progress without faults: %s", goal)
                .isTrue();
    }

    private boolean runUntil(BooleanSupplier condition, long nanos) {
        boolean[] over = {false};
        time.after(nanos, () -> over[0] = true);
        while (!over[0] && !condition.getAsBoolean() && model.violations.isEmpty()) {
            time.runNext();
        }
        assertThat(model.violations).isEmpty();
        return condition.getAsBoolean();
    }

    private NodeConfig config(NodeId id) {
        return NodeConfig.of(new RaftConfig(
                        id,
                        Membership.ofVoters(ids),
                        Timing.ofMillis(150, 400, 700),
                        Limits.DEFAULT.withMaxCommandBytes(ENTRY_BYTES),
                        SnapshotLimits.DEFAULT.withTrailingEntries(1),
                        Options.DEFAULT))
                .withSnapshots(new SnapshotPolicy(random.between(10, 200), Long.MAX_VALUE));
    }

    /** One process of a member. */
    private final class Member {
        final NodeId id;
        final VirtualNode disk;
        final Build build;
        final VirtualProcess process = new VirtualProcess(time);
        final SimulatedReplica<Object> replica;
        boolean isStarted;
        boolean catchesUp;
        boolean hasCaughtUp;
        String refusal = "";
        private byte[] schemaRow = {};
        private JsonNode schema = BindingScope.TREES.createObjectNode();

        Member(NodeId id, VirtualNode disk, Build build) {
            this.id = id;
            this.disk = disk;
            this.build = build;
            haveStarted.add(build.release);
            long lagNanos = random.pick(List.of(MILLI / 10, MILLI, 25 * MILLI));
            Surroundings surroundings = new Surroundings(
                    process,
                    task -> process.after(random.exponential(lagNanos), task),
                    () -> model.new Script(serving()));
            replica = new SimulatedReplica<>(builder(), this::startNode, surroundings, name -> Path.of("the.backup"));
            watch(disk.snapshots().newest().map(SnapshotMeta::index).orElse(0L));
        }

        private RaftNode<SessionReply<byte[]>> startNode(StateMachine<SessionReply<byte[]>> stateMachine) {
            OutcomeMachine machine = (OutcomeMachine) stateMachine;
            BooleanSupplier isStaged =
                    () -> StagedChanges.existIn(machine.version().data());
            machine.onRestore(() -> {
                if (isStaged.getAsBoolean()) {
                    note(isStarted ? "staged rows in a received snapshot" : "staged rows in the own snapshot", id);
                }
            });
            machine.onChange(() -> {
                machine.version().data().table(TableSet.SCHEMA).rows().values().forEach(this::sawSchema);
                if (isStaged.getAsBoolean() && equals(leader()) && random.chance(0.2)) {
                    process.after(0, this::dropEvent);
                }
                if (isStaged.getAsBoolean() && equals(leader()) && random.chance(0.25)) {
                    Fault fault = random.chance(0.3) ? Fault.SNAPSHOT : random.pick(List.of(Fault.values()));
                    time.after(random.exponential(2 * MILLI), () -> inject(fault, " in a migration"));
                }
            });
            return disk.start(process, config(id), machine);
        }

        /** Only a migration may remove a release from the schema. A lost addition returns with the next offer. */
        private void sawSchema(byte[] row) {
            if (row != schemaRow) {
                JsonNode next = BindingScope.parse(row, 0);
                Set<JsonNode> lost = new HashSet<>();
                schema.path("known").forEach(lost::add);
                next.path("known").forEach(lost::remove);
                model.require(
                        lost.isEmpty()
                                || next.path("migrations").size()
                                        > schema.path("migrations").size(),
                        "the stored schema has lost a release");
                schema = next;
                schemaRow = row;
            }
        }

        private void dropEvent() {
            var _ = replica.pendingEvents(1)
                    .thenAccept(events -> events.forEach(event -> {
                        JsonNode json = BindingScope.parse(event.json().getBytes(UTF_8), 0);
                        model.mayLose(json.path(1).path("token").asInt(0));
                        replica.dropEvent(event.id()).thenRun(() -> {
                            note("event dropped in a migration", event.id());
                            droppedEvents.add(event.id());
                        });
                    }));
        }

        private DrawnRelease serving() {
            model.require(!barred.contains(build), "a release serves that must be refused");
            return build.release;
        }

        private Replicated.Builder<Object> builder() {
            DrawnRelease release = build.release;
            Replicated.Builder<Object> builder = Replicated.<Object>transactional(() -> release.create("State"))
                    .commands(
                            ValueModel.Edit.class,
                            release.javaClass(release.all(Kind.COMMAND).get(0)))
                    .onEvent(
                            release.javaClass(release.all(Kind.EVENT).get(0)),
                            (number, event) -> model.sawEvent(serving(), event))
                    .deliverEventsWhile(() -> delivers)
                    .options(options ->
                            options.withAttemptTimeout(Duration.ofSeconds(1)).withDeadline(Duration.ofSeconds(4)));
            if (random.chance(0.15)) {
                builder.onChange(state -> model.sawState(serving(), state));
            }
            release.shapes.forEach((owner, shape) -> shape.members().forEach((field, type) -> {
                if (release.declared.contains(field) && build.flaw != Flaw.NO_DEFAULT) {
                    builder.added(
                            release.name(owner) + "." + release.name(field),
                            release.build(type, release.initial(owner, field)));
                }
            }));
            for (DrawnRelease each : releases.subList(0, release.number + 1)) {
                declare(builder, each, each.equals(release) ? build.flaw : Flaw.NONE);
            }
            return builder;
        }

        private void declare(Replicated.Builder<?> builder, DrawnRelease release, Flaw flaw) {
            List<Step> steps = new ArrayList<>(release.steps);
            if (flaw == Flaw.NO_STEP) {
                steps.remove(random.pick(steps.stream().filter(Step::isNeeded).toList()));
            }
            if (!steps.isEmpty() && flaw != Flaw.NO_MIGRATION) {
                builder.migration("release " + release.number, m -> {
                    steps.forEach(step -> step.declaration().accept(m, this::checked));
                    if (flaw == Flaw.WRONG_SUBJECT) {
                        m.convert("Item.misspelled", Long.class, old -> old);
                    }
                });
            }
        }

        private Object checked(Object input) {
            if (build.flaw == Flaw.FUNCTION_THROWS && input.toString().hashCode() % 7 == 0) {
                throw new IllegalStateException("a bad row");
            }
            return input;
        }

        /** Starts the member when it has its own snapshot, as the library does, and then looks for its failure. */
        private void watch(long snapshotIndex) {
            NodeStatus status = replica.node().status();
            try {
                if (status.failure() != null) {
                    refused(status.failure() + " " + status.failure().getCause());
                } else if (!isStarted && status.appliedIndex() >= snapshotIndex && !catchesUp) {
                    replica.start();
                    isStarted = true;
                }
            } catch (IllegalArgumentException e) {
                if (e.getCause() == null || hasCaughtUp) {
                    refused(e.toString());
                } else {
                    // As in a real start, a problem of a stored value counts only in the current data.
                    catchesUp = true;
                    var _ = replica.node().readBarrier().whenComplete((index, failure) -> {
                        // Without a quorum, a real start fails. A build that must serve tries again.
                        hasCaughtUp = failure == null || !fitting.contains(build);
                        catchesUp = false;
                    });
                }
            }
            model.require(!status.isSuspect(id), id + " has diverged");
            process.after(isStarted ? 100 * MILLI : MILLI, () -> watch(snapshotIndex));
        }

        private void refused(String message) {
            note(message.contains("a bad row") ? "refused FUNCTION_THROWS" : "refusal", id + ": " + message);
            model.require(!fitting.contains(build) && message.contains("does not fit the data"), "a wrong refusal");
            if (build.release.migrations < model.latest().migrations) {
                boolean hasBackup = build.release.migrations >= migrationsWithoutBackup;
                model.require(!hasBackup || message.contains("the.backup"), "the refusal names no backup");
            }
            refusal = message;
            process.kill();
        }

        CompletableFuture<String> execute(boolean addsRows) {
            return replica.execute(new ValueModel.Edit(addsRows)).whenComplete((result, why) -> {
                if (why == null) {
                    acknowledged.add(Integer.valueOf(result.substring(0, result.indexOf(' '))));
                } else if (String.valueOf(why.getMessage()).contains("would lose")) {
                    model.seen.add("rejected replacement");
                }
                model.require(!(why instanceof CommandFailedException), "a command fails: " + why);
            });
        }

        CompletableFuture<String> probe() {
            return excused(execute(false), "");
        }

        CompletableFuture<Integer> read(ReadLevel level) {
            return replica.read(level, state -> model.sawState(serving(), state));
        }

        /** Accepts the rejection of a call that may have met a value of a later release. */
        <T> CompletableFuture<T> excused(CompletableFuture<T> call, T instead) {
            return call.exceptionallyCompose(why -> {
                boolean isExcused = model.usesNewValues
                        && members.stream().anyMatch(each -> each.build.release.number < model.latest().number)
                        && (why instanceof CommandRejectedException
                                || why.getCause() instanceof CommandRejectedException);
                model.seen.add(isExcused ? "rejected unknown value" : "failed call");
                return isExcused ? CompletableFuture.completedFuture(instead) : CompletableFuture.failedFuture(why);
            });
        }
    }
}
