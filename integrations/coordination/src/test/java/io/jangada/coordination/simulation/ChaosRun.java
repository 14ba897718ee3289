package io.jangada.coordination.simulation;

import static io.jangada.coordination.simulation.VirtualGroup.MILLI;
import static java.util.Objects.requireNonNull;

import io.jangada.coordination.client.Claim;
import io.jangada.coordination.client.ClientTimes;
import io.jangada.coordination.simulation.VirtualGroup.Member;
import io.jangada.coordination.state.CoordinationState;
import io.jangada.coordination.state.GroupAnswer;
import io.jangada.coordination.state.GroupRequest;
import io.jangada.core.model.NodeId;
import io.jangada.storage.PortableSnapshot;
import io.jangada.testkit.history.Budget;
import io.jangada.testkit.history.CheckResult;
import io.jangada.testkit.history.LinearizabilityChecker;
import io.jangada.testkit.history.Operation;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.virtual.VirtualProcess;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One seed: three members and two remote clients work under partitions, lost and late messages, pauses, closes,
 * restarts and clocks that drift. A third of the seeds restores backups and loses the whole group, a third has wall
 * clocks that all differ and are set, and a third has one wrong clock among the members. Short scenarios follow, with
 * schedules that random faults rarely produce.
 */
public final class ChaosRun {
    private static final int INSTANCES = 5;
    private static final long CHAOS = 40_000 * MILLI;
    private static final long HEALING = 30_000 * MILLI;
    private static final ClientTimes TIMES =
            new ClientTimes(Duration.ofSeconds(3), Duration.ofSeconds(4), Duration.ofMillis(300));

    /** The rates of two clocks differ by up to 9.5 %. */
    private static final List<Double> RATES = List.of(0.955, 1.0, 1.045);

    final VirtualGroup group;
    final HolderLedger ledger = new HolderLedger();
    final List<Operation<GroupRequest, GroupAnswer>> history = new ArrayList<>();
    int restores;
    int lostGroups;
    int closesUnderHolders;

    private final SimRandom chance;
    private final boolean restoring;

    /** Null unless the clocks of a majority are right. */
    private final @Nullable TimeChecks timeChecks;

    /** With short pauses, faults overlap. With long ones, the group runs well enough to expire leases in time. */
    private final long faultPauseNanos;

    private final Map<Integer, VirtualInstance> instances = new TreeMap<>();
    private byte @Nullable [] backup;
    private long nextClockStep;

    ChaosRun(long seed) {
        this.group = new VirtualGroup(seed);
        this.chance = group.chance;
        group.newGroupWait = TIMES.timeToLive();
        this.restoring = seed % 3 == 0;
        this.timeChecks = seed % 3 == 2 ? new TimeChecks(group, ledger) : null;
        this.faultPauseNanos = (seed % 2 == 0 ? 1_500 : 4_000) * MILLI;
    }

    /** Returns the violations of a seed. Tests of planted bugs call this in another class loader. */
    public static List<String> violations(long seed) {
        List<String> found = new ChaosRun(seed).run();
        return found.isEmpty() ? new RestoreRun(seed).run() : found;
    }

    List<String> run() {
        for (int number = 1; number <= INSTANCES; number++) {
            start(number);
        }
        if (timeChecks != null) {
            timeChecks.start(this::instance, CHAOS);
        }
        group.network.startFaults();
        group.time.after(2_000 * MILLI, this::fault);
        runUntil(CHAOS);
        group.network.endFaults();
        instances.values().forEach(instance -> instance.stopping = true);
        runUntil(CHAOS + HEALING);
        if (ledger.violations.isEmpty()) {
            checkAtRest();
        }
        if (ledger.violations.isEmpty() && backup != null) {
            restoreUnderLongLease(backup);
        }
        if (ledger.violations.isEmpty()) {
            releaseBeforeRetry();
        }
        if (ledger.violations.isEmpty()) {
            replaceHolder(INSTANCES + 2, (id, process) -> {
                if (chance.chance(0.3)) {
                    process.pause(5_000 * MILLI);
                } else {
                    muteAfterLateAnswers(id);
                }
            });
        }
        if (ledger.violations.isEmpty() && restoring) {
            replaceHolder(INSTANCES + 3, (id, process) -> {
                group.network.isolate(id);
                loseGroup();
            });
        }
        return ledger.violations;
    }

    /** A new remote client with a slow clock loses its lock in a fault. No other fault delays the next holder. */
    private void replaceHolder(int number, BiConsumer<NodeId, VirtualProcess> fault) {
        String lock = "replaced" + number;
        VirtualProcess process = new VirtualProcess(group.time, RATES.get(0), false);
        new VirtualInstance(group, number, process, TIMES, ledger).claim(lock, 1, true);
        group.network.runFor(chance.between(300, 1_000) * MILLI);
        fault.accept(NodeId.of(number), process);
        Claim next = instance(1 + chance.below(INSTANCES)).claim(lock, 1, true).claim();
        long end = group.time.now() + HEALING;
        while (group.time.now() < end && !next.token().isDone()) {
            group.time.runNext();
        }
        if (!next.token().isDone()) {
            ledger.violations.add("a waiter is not served after the fault of a holder: " + lock);
        }
    }

    /**
     * A remote client loses the first attempt of an acquisition, and releases the claim before the retry. If the
     * release passes the acquisition, a second release can remove the claim again. So this checks after each event.
     */
    private void releaseBeforeRetry() {
        VirtualInstance remote = instance((int) chance.between(VirtualGroup.SIZE + 1, INSTANCES));
        group.network.mute(NodeId.of(remote.number));
        Claim claim = remote.claim("retried", 1, chance.chance(0.5)).claim();
        group.network.runFor(chance.between(1, 500) * MILLI);
        group.network.heal(NodeId.of(remote.number));
        CompletableFuture<Void> released = remote.client.release(claim);
        GroupRequest claims = new GroupRequest.GetClaims("retried", 1);
        long end = group.time.now() + 2_000 * MILLI;
        while (group.time.now() < end && ledger.violations.isEmpty()) {
            group.time.runNext();
            // Members can lag, but one of them has applied a release that has an answer.
            if (released.isDone()
                    && IntStream.rangeClosed(1, VirtualGroup.SIZE)
                            .noneMatch(number -> group.member(number)
                                    .state
                                    .query(claims)
                                    .rows()
                                    .isEmpty())) {
                ledger.violations.add("a claim has no thread: it is in the group after its release");
            }
        }
        if (!released.isDone()) {
            ledger.violations.add("a release does not complete: instance " + remote.number);
        }
    }

    /**
     * An unreachable holder has a longer lease than all in the backup, and than the wait of a new group. It is a
     * member, because a remote client gets no lock with such a lease.
     */
    private void restoreUnderLongLease(byte[] state) {
        Duration lease = Duration.ofSeconds(chance.between(10, 25));
        ClientTimes times = new ClientTimes(lease, TIMES.requestTimeout(), Duration.ZERO);
        int holder = group.leader().orElseThrow().number % VirtualGroup.SIZE + 1;
        instance(holder).process.kill();
        start(holder, times);
        Claim held = instance(holder).claim("long", 1, true).claim();
        runUntil(group.time.now() + chance.between(2_000, 4_000) * MILLI);
        if (ledger.violations.isEmpty() && !held.token().isDone()) {
            ledger.violations.add("a member with a long lease is not served");
        }
        group.network.isolate(NodeId.of(holder));
        for (int left = 1 + chance.below(2); left > 0; left--) {
            group.leader().ifPresent(leader -> restore(leader, state));
            runUntil(group.time.now() + chance.between(10, 1_500) * MILLI);
        }
        int restarted = anyExcept(holder);
        instance(restarted).process.kill();
        start(restarted);
        int waiter = anyExcept(holder);
        CompletableFuture<?> token =
                instance(waiter).claim("long", 1, true).claim().token();
        runUntil(group.time.now() + lease.plusSeconds(10).toNanos());
        // The simulated remote client sends a third of its attempts to the unreachable member, and can lose each lease.
        boolean isLate = waiter <= VirtualGroup.SIZE && !token.isDone();
        instance(holder).process.kill();
        group.network.heal(NodeId.of(holder));
        start(holder);
        // Remote clients have missed renewals at that member, and the next scenario needs their leases.
        runUntil(group.time.now() + 5_000 * MILLI);
        if (ledger.violations.isEmpty() && (isLate || !token.isDone())) {
            ledger.violations.add("a waiter is not served after a restore");
        }
    }

    private int anyExcept(int number) {
        return (number + chance.below(INSTANCES - 1)) % INSTANCES + 1;
    }

    private void runUntil(long nanos) {
        while (group.time.now() < nanos && ledger.violations.isEmpty()) {
            group.time.runNext();
        }
    }

    private VirtualInstance instance(int number) {
        return requireNonNull(instances.get(number));
    }

    private void start(int number) {
        start(number, TIMES);
    }

    private void start(int number, ClientTimes times) {
        VirtualProcess process = new VirtualProcess(group.time, chance.pick(RATES), !restoring && timeChecks == null);
        if (timeChecks != null) {
            timeChecks.setClock(number, process);
        } else {
            process.shiftWallClock(restoring ? chance.between(-500, 500) : chance.between(-100_000, 100_000));
        }
        VirtualInstance instance = new VirtualInstance(group, number, process, times, ledger);
        instances.put(number, instance);
        instance.work(history);
        instance.stopping = group.time.now() >= CHAOS;
    }

    private int victim() {
        double choice = chance.unit();
        if (choice < 0.2) {
            return group.leader().map(leader -> leader.number).orElse(1);
        }
        return choice < 0.6 ? ledger.latestLeader : 1 + chance.below(INSTANCES);
    }

    private void fault() {
        if (group.time.now() >= CHAOS) {
            return;
        }
        group.time.after(chance.exponential(faultPauseNanos), this::fault);
        int number = victim();
        NodeId id = NodeId.of(number);
        VirtualProcess process = instance(number).process;
        long duration = chance.between(100, 5_000) * MILLI;
        int kind = chance.below(restoring ? 8 : 7);
        if (kind == 7) {
            lostGroups++;
            loseGroup();
        } else if (kind == 6) {
            VirtualInstance closing = instance(number);
            process.run(() -> {
                closesUnderHolders += Long.signum(closing.client.figures().holding());
                closing.close(TIMES, () -> restart(closing, duration));
            });
        } else if (kind == 0 && !group.network.isIsolated(id)) {
            group.network.isolate(id);
            group.time.after(duration, () -> group.network.heal(id));
        } else if (kind == 1) {
            muteAfterLateAnswers(id);
            group.time.after(1_000 * MILLI + duration, () -> group.network.heal(id));
        } else if (kind == 2) {
            process.pause(duration);
        } else if (kind == 3 && process.isAlive()) {
            restart(instance(number), duration);
        } else if (kind >= 4 && restoring) {
            group.leader().ifPresent(leader -> leader.process.run(() -> backUpOrRestore(leader)));
        } else if (kind >= 4 && timeChecks != null) {
            timeChecks.jump();
        } else if (kind >= 4 && group.time.now() >= nextClockStep) {
            nextClockStep = group.time.now() + 2 * TIMES.timeToLive().toNanos();
            // The longest step also expires all sessions.
            long step = chance.pick(List.of(-3_600_000L, -5_000L, 5_000L, 60_000L, 900_000L));
            instances.values().forEach(each -> each.process.shiftWallClock(step));
        }
    }

    /** The renewals of the next second succeed, but their answers are late. */
    private void muteAfterLateAnswers(NodeId id) {
        group.network.delay(id, chance.between(100, 1_500) * MILLI);
        group.time.after(1_000 * MILLI, () -> group.network.mute(id));
    }

    private void restart(VirtualInstance stopped, long afterNanos) {
        stopped.process.kill();
        group.time.after(afterNanos, () -> {
            if (instance(stopped.number).equals(stopped)) {
                start(stopped.number);
            }
        });
    }

    /** All members return with empty disks, while the remote clients continue. */
    private void loseGroup() {
        group.lose();
        for (int number = 1; number <= VirtualGroup.SIZE; number++) {
            start(number);
        }
    }

    private static CompletableFuture<?> restore(Member leader, byte[] state) {
        return leader.local
                .restore(
                        PortableSnapshot.asBackup(new ByteArrayInputStream(state)),
                        Runnable::run,
                        Duration.ofSeconds(3))
                .future();
    }

    private void backUpOrRestore(Member leader) {
        if (backup != null && chance.chance(0.7)) {
            restore(leader, backup).thenRun(() -> restores++);
            return;
        }
        leader.snapshots.newest().ifPresent(snapshot -> {
            try (InputStream exported = PortableSnapshot.export(leader.snapshots, snapshot)) {
                backup = exported.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private void checkAtRest() {
        CoordinationState state = group.leader().orElseThrow().state;
        Map<String, String> entries = new TreeMap<>();
        state.query(new GroupRequest.GetMap("map"))
                .rows()
                .forEach(row -> entries.put(row.name(), requireNonNull(row.text())));
        List<GroupAnswer.Row> claims =
                state.query(new GroupRequest.GetClaims("", 10)).rows();
        for (VirtualInstance instance : instances.values()) {
            if (instance.openClaims > 0) {
                ledger.violations.add("a waiter is not served: instance " + instance.number + ", "
                        + instance.client.figures() + ", claims " + claims);
            } else if (!instance.heard.equals(entries)) {
                ledger.violations.add("a listener has " + instance.heard + " instead of " + entries);
            }
        }
        if (!claims.isEmpty()) {
            ledger.violations.add("a claim has no thread: " + claims);
        }
        if (!restoring) {
            for (GroupAnswer.Row row :
                    state.query(new GroupRequest.GetMap("runs")).rows()) {
                if (instances.values().stream().anyMatch(instance -> instance.runs.contains(row.name()))) {
                    ledger.violations.add("a failed release is not repeated: " + row.name());
                }
            }
            Budget steps = new Budget(20_000_000, 2_000_000, Duration.ofHours(1));
            CheckResult result = new LinearizabilityChecker<>(new CounterAndMapModel(), steps)
                    .check(history.stream()
                            .filter(operation -> operation.happened() || !isRead(operation.input()))
                            .toList());
            if (!result.linearizable()) {
                ledger.violations.add("not linearizable: " + result.verdict() + " " + result.explanation());
            }
        }
    }

    private static boolean isRead(GroupRequest request) {
        return request instanceof GroupRequest.GetCount || request instanceof GroupRequest.GetValue;
    }
}
