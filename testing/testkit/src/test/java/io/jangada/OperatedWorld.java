package io.jangada;

import static java.util.Objects.requireNonNull;

import io.jangada.api.NodeStatus;
import io.jangada.core.RaftStatus;
import io.jangada.core.config.Limits;
import io.jangada.core.membership.Succession;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.Membership;
import io.jangada.node.SnapshotPolicy;
import io.jangada.testkit.check.SafetyViolation;
import io.jangada.testkit.sim.Scheduler;
import io.jangada.testkit.sim.SimRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The machines, clients and checks of a run with an operator ({@code docs/internals/testing.md}). */
final class OperatedWorld {
    static final int MACHINES = 5;
    static final Limits SMALL_APPENDS = Limits.DEFAULT.withMaxAppendBytes(100).withMaxInflightAppends(1);
    private static final long STEP_MILLIS = 20;

    final Scheduler clock = new Scheduler();
    final SimRandom random;
    final OperatedHistory history = new OperatedHistory(this::mixed);
    final List<OperatedMachine> machines = new ArrayList<>();
    final FoundingChecks founding = new FoundingChecks(this);

    /** True if all peers prove a configured secret. */
    final boolean hasCredential;

    /** The name service: the machine to which each host number leads, for each environment. */
    private final OperatedMachine[][] records = new OperatedMachine[2][4 * MACHINES];

    SnapshotPolicy snapshots;
    Limits limits;

    /** The rare events of this run. */
    final Set<String> events = new TreeSet<>();

    private final List<String> trace = new ArrayList<>();
    private final long meanDelayNanos;

    /** Runs after each step of the time. */
    Runnable watch = () -> {};

    /** Runs after each event, for conditions that can be shorter than a step. */
    Runnable watchEvent = () -> {};

    /** True if a partition delays the messages of open connections, and does not close them. */
    boolean keepsConnections;

    private boolean proposes = true;

    int port = 7000;
    long partitionedAtNanos = Long.MIN_VALUE / 2;

    /** True if the operator has passed a limit of the manual, so that a second history can begin. */
    boolean mayFork;

    /** True if a member has lost its disk before the others knew its incarnation. Then Raft itself is unsafe. */
    boolean mayMix;

    /** The latest acknowledged command; 0 if there is none. */
    long acknowledged;

    long commands;

    /** The highest index and term of all acknowledged commands, and of those before the latest restore or recovery. */
    private LogPosition seen = new LogPosition(0, 0);

    private LogPosition lost = seen;
    private @Nullable SafetyViolation violation;

    OperatedWorld(long seed) {
        random = new SimRandom(seed);
        hasCredential = random.fork("credential").chance(0.5);
        meanDelayNanos = random.pick(List.of(200_000L, 2_000_000L, 10_000_000L));
        snapshots = random.chance(0.3) ? new SnapshotPolicy(12, 1 << 20) : SnapshotPolicy.DEFAULT;
        limits = seed % 3 == 0 ? SMALL_APPENDS : Limits.DEFAULT;
        for (int number = 1; number <= MACHINES; number++) {
            machines.add(newMachine(0, number));
        }
    }

    long now() {
        return clock.now();
    }

    long delay() {
        return 50_000 + random.between(0, 2 * meanDelayNanos);
    }

    String address(int number) {
        return "m" + number + ":" + port;
    }

    List<OperatedMachine> running() {
        return machines.stream().filter(OperatedMachine::runs).toList();
    }

    @Nullable
    DialingTransport reach(OperatedMachine from, String address) {
        int colon = address.indexOf(':');
        OperatedMachine to = records[from.environment][Integer.parseInt(address, 1, colon, 10)];
        boolean listens = to != null && Integer.parseInt(address, colon + 1, address.length(), 10) == port;
        return listens && from.isolated == to.isolated ? to.transport : null;
    }

    /** Creates a machine, and moves its name to it. Open connections to the previous machine stay. */
    OperatedMachine newMachine(int environment, int number) {
        OperatedMachine machine = new OperatedMachine(this, environment, number);
        resolve(machine, machine);
        return machine;
    }

    /** Lets the name of a machine lead to another one, as a stale record does after its IP address is reused. */
    void resolve(OperatedMachine name, OperatedMachine target) {
        records[name.environment][name.number] = target;
    }

    boolean isPartitioned() {
        return machines.stream().anyMatch(machine -> machine.isolated);
    }

    void partition(boolean on) {
        machines.forEach(machine -> machine.isolated = on && random.chance(0.4));
        trace("isolated: "
                + machines.stream().filter(machine -> machine.isolated).toList());
    }

    /** Lets a short or a long time pass, so that the next action hits any phase of the previous one. */
    void pause() {
        await(random.between(0, random.pick(List.of(100L, 1_500L, 5_000L))), () -> false);
    }

    /** Runs as {@link #await} does, but without new commands. */
    boolean awaitIdle(long millis, BooleanSupplier condition) {
        proposes = false;
        boolean holds = await(millis, condition);
        proposes = true;
        return holds;
    }

    /** Runs with commands at random nodes until a condition holds. Returns false if the time has run out. */
    boolean await(long millis, BooleanSupplier condition) {
        for (long passed = 0; passed <= millis; passed += STEP_MILLIS) {
            partitionedAtNanos = isPartitioned() ? now() : partitionedAtNanos;
            watch.run();
            if (condition.getAsBoolean()) {
                return true;
            }
            OperatedMachine chosen = random.pick(machines);
            if (random.chance(0.06) && proposes && chosen.node != null) {
                propose(chosen);
            }
            boolean[] over = {false};
            clock.after(STEP_MILLIS * 1_000_000, () -> over[0] = true);
            while (!over[0]) {
                clock.runNext();
                founding.observe();
                watchEvent.run();
                machines.forEach(OperatedMachine::checkReadiness);
            }
            if (violation != null) {
                throw violation;
            }
        }
        return false;
    }

    CompletableFuture<Long> propose(OperatedMachine machine) {
        return requireNonNull(machine.node)
                .propose(OperatedHistory.bytesOf(++commands), Duration.ofSeconds(2))
                .thenApply(command -> {
                    checkTermAfterBackup(machine, command);
                    checkPosition(history.positionOf(command));
                    if (acknowledged == 0 || history.leadsTo(acknowledged, command)) {
                        acknowledged = command;
                    } else if (!history.leadsTo(command, acknowledged)) {
                        events.add("second history");
                        report(
                                mayFork,
                                "OneHistory",
                                machine + " has acknowledged " + command + " in another history than " + acknowledged);
                    }
                    return command;
                });
    }

    /** Records that all earlier groups have stopped, and that the next one can lack their commands. */
    void nextEpoch() {
        lost = seen;
        acknowledged = 0;
        history.forgetParents();
    }

    private void checkPosition(LogPosition position) {
        report(
                position.index() > lost.index() && position.term() > lost.term(),
                "NumbersRise",
                "a command has " + position + ", but a lost group has reached " + lost);
        seen = new LogPosition(Math.max(seen.index(), position.index()), Math.max(seen.term(), position.term()));
    }

    /** The group from which a backup comes can have held further elections. */
    private void checkTermAfterBackup(OperatedMachine machine, long command) {
        if (machine.node != null && !mayMix && history.startsFromBackup(command)) {
            long term = machine.status().raft().term();
            report(term > Succession.SKIPPED_TERMS, "TermsRise", machine + " continues a backup in term " + term);
        }
    }

    /** Returns the machines that acknowledge a command, with that command. */
    Map<OperatedMachine, Long> serving() {
        Map<OperatedMachine, Long> results = new LinkedHashMap<>();
        List<OperatedMachine> asked = running();
        asked.forEach(machine -> propose(machine).thenAccept(command -> results.put(machine, command)));
        await(2_000, () -> results.size() == asked.size());
        return results;
    }

    void requireService(List<OperatedMachine> expected, String property) {
        long endNanos = now() + Duration.ofSeconds(15).toNanos();
        while (!serving().keySet().containsAll(expected)) {
            require(now() < endNanos, property, "not all of " + expected + " serve");
            await(100, () -> false);
        }
    }

    /** A correct node may stop only because of a second group, or because its group knows another data folder. */
    void checkFailure(OperatedMachine machine) {
        Throwable failure = machine.node == null ? null : machine.status().failure();
        String text = String.valueOf(failure);
        if (text.contains("split brain")) {
            events.add("split brain stopped");
        } else if (text.contains("has recovered the group") && events.contains("recovery")) {
            events.add("predecessor yielded");
        } else if (text.contains("history differs")) {
            mixed(machine + ": " + text);
        } else if (failure != null && !text.contains("another incarnation") && !mayMix && !machine.mayFail) {
            throw new AssertionError(machine + " has failed", failure);
        }
    }

    private void mixed(String what) {
        report(mayMix, "SeparateHistories", what);
    }

    /** Throws later, because a node would catch the exception. */
    void report(boolean holds, String property, String what) {
        if (!holds && violation == null) {
            violation = new SafetyViolation(property, what);
        }
    }

    void require(boolean holds, String property, String what) {
        report(holds, property, what);
        if (violation != null) {
            throw violation;
        }
    }

    void happens(String event) {
        events.add(event);
        trace("-- " + event);
    }

    void trace(String text) {
        trace.add(now() / 1_000_000 + " ms: " + text);
    }

    void traceMembers(OperatedMachine machine, RaftStatus status) {
        if (status.leads()) {
            trace(machine + " leads " + describe(status));
        }
    }

    private static String describe(RaftStatus status) {
        Membership members = status.currentMembership();
        StringBuilder text = new StringBuilder("term " + status.term() + ", commit " + status.commitIndex() + "/"
                + status.lastIndex() + ", identity " + (members.identity() & 0xfff) + " at "
                + status.membership().index() + ":");
        members.info()
                .forEach((node, info) -> text.append(" " + info.address() + "#" + (info.incarnation() & 0xfff)
                        + (members.voters().contains(node) ? "" : members.isLearner(node) ? " learns" : " leaves")));
        return text.toString();
    }

    /** Returns the actions of the operator, and the last status of each node. */
    String describe() {
        StringBuilder text = new StringBuilder(String.join("\n", trace));
        machines.stream().filter(machine -> machine.node != null).forEach(machine -> {
            NodeStatus status = machine.status();
            text.append("\n" + machine + " " + status.health() + " "
                    + status.raft().role() + " " + describe(status.raft()));
            text.append(status.waitingFor() == null ? "" : "; waits for " + status.waitingFor());
            text.append(status.failure() == null ? "" : "; " + status.failure());
        });
        return text.toString();
    }
}
