package io.jangada.admin;

import static io.jangada.admin.SimulatedHost.GROUP;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.RaftHost;
import io.jangada.admin.SimulatedBackups.Deed;
import io.jangada.api.Protection;
import io.jangada.core.internal.ReplicaIncarnation;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One seed: operators create, move and remove one group id at the same time, while a client writes to every leader.
 * Then the faults end, and the commands are repeated. If the group is complete then, it may lose a replica, and is
 * backed up and rolled back with faults.
 */
final class OperatorSimulation {
    /** The names and the contents of the backups. */
    static final List<String> BACKUPS = List.of("a", "b", HistoryMachine.FOREIGN);

    /** A backup from which no group starts. */
    static final String UNRELATED = "r";

    private final SimulatedTime time;
    private final Random random;
    private final Path backups;
    private final List<SimulatedHost> hosts;
    private final SimulatedBackups files;
    private final List<Creation> creations = new ArrayList<>();
    private final Set<Creation> created = new LinkedHashSet<>();
    private final List<ReplicaMove> moves = new ArrayList<>();
    /** The longest acknowledged history. */
    private String history = "";

    /** The history before the rollback has taken effect. */
    private String replaced = "";

    /** The state that may replace {@link #beforeRollback}; null before the rollback, and after its effect. */
    private @Nullable String target;

    private String beforeRollback = "none";
    private String failure = "";
    private boolean rolledBack;
    private boolean removes;
    private int commands;
    private int operators;

    private record Creation(List<NodeId> hosts, String state) {}

    private OperatorSimulation(SimulatedTime time, Path backups) {
        this.time = time;
        this.random = time.random;
        this.backups = backups;
        this.hosts = SimulatedHost.startAll(time, random.nextInt(3, 6));
        this.files = new SimulatedBackups(time, backups.resolve("run"), () -> history);
        hosts.forEach(host -> host.savedStates = backups.resolve("run"));
    }

    /** Returns the trace and the network of a seed that passes. */
    static SimulatedTime run(long seed, Path backups) {
        SimulatedTime time = new SimulatedTime(seed);
        OperatorSimulation simulation = new OperatorSimulation(time, backups);
        SimulatedBackups files = simulation.files;
        try (files;
                time) {
            simulation.runWithFaults();
            simulation.repeatCommands();
            simulation.checkAndRollBack();
            return time;
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(
                    "-Dsim.from=" + seed + " -Dsim.count=1 fails: " + e.getMessage() + "\n"
                            + String.join("\n", time.trace),
                    e);
        }
    }

    private void runWithFaults() {
        time.startFaults(pick(List.of(0.0, 0.01, 0.03, 0.06)));
        write();
        for (int left = random.nextInt(2, 5); left > 0; left--) {
            Creation creation = drawCreation();
            creations.add(creation);
            operate(pick(List.of(20, 200, 8_000)), () -> create(creation));
        }
        for (int left = random.nextInt(4); left > 0; left--) {
            operate(8_000, this::drawMove);
        }
        if (random.nextInt(3) == 0) {
            operate(pick(List.of(500, 8_000)), this::remove);
        }
        for (int left = random.nextInt(3); left > 0; left--) {
            operate(pick(List.of(500, 8_000)), () -> time.scheduler.after(0, pick(hosts)::crash));
        }
        endFaults();
    }

    private void endFaults() {
        time.awaitTasks();
        time.endFaults();
        hosts.forEach(host -> host.failAfter(Long.MAX_VALUE));
        time.sleepUpTo(3_000);
        time.sleepUntil(() -> hosts.stream().allMatch(host -> host.running() != null));
        time.note("the faults end");
    }

    private void operate(int withinMillis, Runnable action) {
        time.spawn(() -> {
            time.sleepUpTo(withinMillis);
            action.run();
        });
    }

    private Creation drawCreation() {
        List<NodeId> ids = !creations.isEmpty() && random.nextInt(3) == 0
                ? pick(creations).hosts()
                : shuffled().stream().limit(random.nextInt(1, 4)).sorted().toList();
        return new Creation(ids, random.nextInt(3) == 0 ? "" : pick(BACKUPS));
    }

    private void drawMove() {
        List<NodeId> holders = holders();
        List<NodeId> others =
                shuffled().stream().filter(id -> !holders.contains(id)).toList();
        if (!holders.isEmpty() && !others.isEmpty()) {
            ReplicaMove move = new ReplicaMove(GROUP, pick(holders), others.get(0));
            moves.add(move);
            command(move, admin -> admin.move(move));
        }
    }

    private boolean create(Creation creation) {
        boolean done = command(creation, admin -> {
            if (creation.state().isEmpty()) {
                admin.create(GROUP, creation.hosts());
            } else {
                admin.create(GROUP, creation.hosts(), backups.resolve(creation.state()));
            }
        });
        if (done) {
            created.add(creation);
        }
        return done;
    }

    private void remove() {
        removes = true;
        command("remove", admin -> admin.remove(GROUP));
    }

    /** Runs a command with the endpoints in a random order, and returns whether it succeeds. */
    private boolean command(Object name, Consumer<GroupAdmin> call) {
        String operator = "operator " + ++operators;
        time.note(operator + " begins: " + name);
        try {
            call.accept(admin(operator));
            time.note(operator + " succeeds: " + name);
            return true;
        } catch (AdminException e) {
            time.note(operator + " fails: " + e.getMessage());
            failure = String.valueOf(e.getMessage());
            return false;
        }
    }

    private GroupAdmin admin(String operator) {
        return new GroupAdmin(
                shuffled().stream().map(id -> "127.0.0.1:" + id).toList(),
                new AdminCalls(new SimulatedCalls(operator, time, hosts), null, Protection.NONE),
                Duration.ofSeconds(20));
    }

    private void write() {
        for (SimulatedHost host : hosts) {
            host.node().filter(node -> node.status().raft().leads()).ifPresent(node -> {
                // The check runs as an event, because a future would swallow its failure.
                CompletableFuture<?> _ = node.propose(("<" + ++commands + ">").getBytes(UTF_8))
                        .thenAccept(result -> time.scheduler.after(0, () -> acknowledge((String) result)));
            });
        }
        time.afterUpTo(1_500, this::write);
    }

    /** Another history may begin only after an operator has removed each copy of the previous one. */
    private void acknowledge(String result) {
        time.note("acknowledged " + result);
        if (target != null && result.startsWith(target) && !isRelated(result, beforeRollback)) {
            replaced = history;
            history = target;
            target = null;
        } else if (!replaced.isEmpty() && result.startsWith(replaced)) {
            replaced = result;
        }
        if (history.startsWith(result) || replaced.startsWith(result)) {
            return;
        }
        String start = history.substring(0, history.indexOf('>') + 1);
        boolean removed = removes && hosts.stream().noneMatch(host -> host.store.history.startsWith(start));
        if (!result.startsWith(history) && !removed) {
            throw new AssertionError("two histories: " + history + " and " + result);
        }
        history = result;
    }

    private static boolean isRelated(String first, String second) {
        return first.startsWith(second) || second.startsWith(first);
    }

    private void repeatCommands() {
        if (removes) {
            remove();
            assertThat(holders()).as("replicas after a repeated removal").isEmpty();
            assertThat(hosts.stream().filter(host -> host.hasPromised).map(host -> host.id))
                    .as("hosts that must remember the removal")
                    .isSubsetOf(hostsWhere(host -> host.hasRemoved(GROUP)));
            created.clear();
            createOn(hostsWhere(host -> !host.hasRemoved(GROUP)));
        } else if (holders().isEmpty()) {
            assertThat(created).as("successful creations without a replica").isEmpty();
            createOn(hostsWhere(host -> true));
        } else {
            creations.forEach(this::create);
            if (moves.isEmpty()) {
                assertThat(created)
                        .as("successful creations")
                        .isNotEmpty()
                        .allMatch(each -> each.hosts().equals(holders()));
            }
            repeatMoves();
            requireService();
        }
    }

    private void checkAndRollBack() {
        if (holders().isEmpty()) {
            return;
        }
        Membership members = admin("the check").members(GROUP).membership();
        boolean complete = holders().containsAll(members.members());
        List<AdminException> problems = admin("the check").check(GROUP::equals);
        assertThat(problems.isEmpty()).as("the verdict %s", problems).isEqualTo(complete);
        if (!complete) {
            return;
        }
        removes = false;
        created.clear();
        if (members.voters().size() >= 3 && random.nextBoolean()) {
            loseReplica(pick(members.voters()));
        }
        // A custom transport carries no applied index from or to a returned replica, so a failed learner is promoted.
        boolean returned = admin("the check").members(GROUP).membership().info().values().stream()
                .anyMatch(member -> ReplicaIncarnation.hasReturned(member.incarnation()));
        List<NodeId> free = hostsWhere(host -> host.groups().isEmpty() && !host.hasRemoved(GROUP));
        if (!free.isEmpty() && random.nextInt(4) == 0) {
            NodeId id = free.get(0);
            hosts.get((int) id.value() - 1).store.failsOnce = !returned;
            if (random.nextBoolean()) {
                admin("the renewal").move(new ReplicaMove(GROUP, pick(members.voters()), id));
            } else {
                admin("the renewal")
                        .changeMembership(
                                GROUP, MembershipChange.of(new MembershipStep.AddVoter(id, MemberInfo.UNKNOWN)));
            }
        }
        backUp();
        rollBack();
    }

    private void backUp() {
        time.startFaults(pick(List.of(0.0, 0.03)));
        for (int left = random.nextInt(2, 5); left > 0; left--) {
            operate(3_000, () -> files.take(pick(hosts), admin("the backup")));
        }
        if (random.nextBoolean()) {
            operate(1_500, () -> time.scheduler.after(0, pick(hosts)::crash));
        }
        endFaults();
        // Each backup is then shorter than the history, so that a rollback shows.
        requireService();
    }

    /** Rolls back to a backup of the group, to its initial state, or to a file that it must reject. */
    private void rollBack() {
        boolean leaderHasOrigin = hosts.stream()
                .anyMatch(host -> host.hasOrigin()
                        && host.node()
                                .filter(node -> node.status().raft().leads())
                                .isPresent());
        Path given = backups.resolve(pick(List.of("a", "b", UNRELATED)));
        Path origin = backups.resolve(history.startsWith("a") ? "a" : "b");
        Path drawn = files.taken.isEmpty() || random.nextInt(3) == 0 ? pick(List.of(given, origin)) : pick(files.taken);
        // Few runs end with such a leader.
        Path file = !leaderHasOrigin && hosts.stream().anyMatch(SimulatedHost::hasOrigin) ? origin : drawn;
        String state = SimulatedBackups.historyIn(file);
        boolean isOwn = history.startsWith(state);
        Membership members = admin("the check").members(GROUP).membership();
        boolean isKnown = files.taken.contains(file)
                || (isOwn && hosts.stream().anyMatch(host -> members.isMember(host.id) && host.hasOrigin()));
        target = isOwn ? state : null;
        beforeRollback = history;
        failure = "";
        boolean faults = random.nextInt(3) > 0;
        if (faults) {
            time.startFaults(pick(List.of(0.0, 0.03, 0.15)));
        }
        operate(500, () -> rolledBack = command("rollback", admin -> admin.rollBack(GROUP, file)));
        if (faults && random.nextBoolean()) {
            operate(500, () -> time.scheduler.after(0, pick(hosts)::crash));
        }
        endFaults();
        String outcome = failure;
        // The first command can be from before a rollback whose outcome is unknown.
        String before = history;
        await("the group accepts a command", () -> !history.equals(before));
        requireService();
        assertThat(rolledBack || faults || !isKnown)
                .as("a rollback without faults succeeds")
                .isTrue();
        checkRollback(outcome);
        if (rolledBack) {
            boolean askedOthers = !files.taken.contains(file) && !leaderHasOrigin;
            time.deeds.add(askedOthers ? Deed.ROLL_BACK_TO_ORIGIN_OF_ANOTHER_MEMBER : Deed.ROLL_BACK);
        } else if (!isOwn && outcome.contains("another group")) {
            time.deeds.add(Deed.FOREIGN_BACKUP_REJECTED);
        }
    }

    /** @param error the message of a failed rollback, or "" */
    private void checkRollback(String error) {
        boolean hadEffect = !replaced.isEmpty();
        assertThat(!rolledBack || hadEffect)
                .as("a confirmed rollback has an effect")
                .isTrue();
        if (hadEffect) {
            assertThat(files.replacedStates())
                    .as("the saved state, against the acknowledged commands %s", replaced)
                    .anyMatch(saved -> saved.startsWith(replaced));
        }
        if (error.contains("is unchanged") || error.contains("Retry on node") || error.contains("No leader is known")) {
            assertThat(hadEffect).as("the effect of a rejected rollback").isFalse();
            assertThat(files.replacedStates())
                    .as("the files of a rejected rollback")
                    .isEmpty();
        }
    }

    /** Deletes the replica of a voter, and follows the advice of the check. */
    private void loseReplica(NodeId id) {
        new AdminCalls(new SimulatedCalls("a mistake", time, hosts), null, Protection.NONE)
                .call("127.0.0.1:" + id, AdminWire.Request.of(AdminWire.Action.DELETE, GROUP));
        MembershipChange add = MembershipChange.of(new MembershipStep.AddVoter(id, MemberInfo.UNKNOWN));
        assertThat(admin("the check").check(GROUP::equals))
                .as("problems without replica %s", id)
                .isNotEmpty();
        assertThat(command(add, admin -> admin.changeMembership(GROUP, add)))
                .as("adding a member that lacks its replica")
                .isFalse();
        admin("the repair").changeMembership(GROUP, MembershipChange.of(new MembershipStep.Remove(id)));

        admin("the repair").changeMembership(GROUP, add);
        assertThat(admin("the check").check(GROUP::equals))
                .as("problems after the repair")
                .isEmpty();
    }

    private void repeatMoves() {
        for (ReplicaMove move : moves) {
            if (command(move, admin -> admin.move(move))) {
                assertThat(holders()).as("replicas after: %s", move).doesNotContain(move.from());
            }
        }
        Membership members = admin("the check").members(GROUP).membership();
        assertThat(members.promotions()).as("unfinished moves").isEmpty();
        // The group can change its members before an interrupted creation has reached all first ones.
        assertThat(members.voters())
                .as("voters with a deleted replica")
                .noneMatch(hostsWhere(host -> host.hasRemoved(GROUP))::contains);
    }

    private void createOn(List<NodeId> ids) {
        if (!ids.isEmpty()) {
            Creation creation = new Creation(ids, pick(List.of("", "a", "b")));
            assertThat(create(creation)).as("a creation with the unused id").isTrue();
            requireService();
            assertThat(history).startsWith(creation.state() + "<");
        }
    }

    /** Requires that each voter with a replica applies a new command, after the first state that was reported. */
    private void requireService() {
        List<NodeId> voters = admin("the check").members(GROUP).membership().voters();
        String before = history;
        await("the group accepts a command", () -> !history.equals(before));
        String latest = history;
        for (SimulatedHost host : hosts) {
            if (voters.contains(host.id) && holders().contains(host.id)) {
                await("host " + host.id + " has the history", () -> host.store.history.startsWith(latest));
            }
        }
        assertThat(created).as("successful creations of %s", latest).allMatch(each -> latest.startsWith(each.state()));
    }

    private void await(String outcome, BooleanSupplier reached) {
        long deadlineNanos = time.scheduler.now() + Duration.ofMinutes(1).toNanos();
        time.sleepUntil(() -> reached.getAsBoolean() || time.scheduler.now() > deadlineNanos);
        assertThat(reached.getAsBoolean()).as(outcome).isTrue();
    }

    private List<NodeId> holders() {
        return hostsWhere(host -> host.groups().contains(GROUP));
    }

    private List<NodeId> hostsWhere(Predicate<RaftHost> condition) {
        return hosts.stream()
                .flatMap(host -> Stream.ofNullable(host.running()))
                .filter(condition)
                .map(RaftHost::id)
                .toList();
    }

    private List<NodeId> shuffled() {
        List<NodeId> ids = new ArrayList<>(hosts.stream().map(host -> host.id).toList());
        Collections.shuffle(ids, random);
        return ids;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
