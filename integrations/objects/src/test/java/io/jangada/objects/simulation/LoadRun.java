package io.jangada.objects.simulation;

import static io.jangada.objects.simulation.BankProcess.MILLI;
import static io.jangada.objects.simulation.BankProcess.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.ReadLevel;
import io.jangada.core.config.Limits;
import io.jangada.core.config.Options;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.config.Timing;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.node.NodeConfig;
import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.Replicated;
import io.jangada.objects.SimulatedReplica;
import io.jangada.objects.Table;
import io.jangada.objects.outcome.Surroundings;
import io.jangada.testkit.sim.Scheduler;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.virtual.VirtualNetwork;
import io.jangada.testkit.virtual.VirtualNode;
import io.jangada.testkit.virtual.VirtualProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * One seed: hundreds of calls and timers at once, or a full state, with one disturbance. {@link TransactionRun} has too
 * many faults to judge how long a command waits.
 */
final class LoadRun {
    private static final int STATE_BYTES = 3 << 20;
    private static final int ROW_BYTES = 40_000;

    /** Covers an election, the announcements and the first turn of the other kind. */
    private static final long DELAY_NANOS = 4 * SECOND;

    /** Lasts from before until after the end of the pause of suspect timers. */
    private static final long OUTAGE_NANOS = 8 * SECOND;

    enum Disturbance {
        NONE,
        TRANSFER,
        CRASH,
        CALL_ENDS_JVM,
        TIMER_ENDS_JVM,
        FULL_HEAP,
        FULL_STATE,
        MANY_TRANSFERS
    }

    static final class Store {
        final Map<Integer, Integer> effects = new Table<>();
        final Map<Integer, String> rows = new Table<>();
    }

    /** A call if the id is positive, otherwise a timer. */
    record Job(int id) implements Command<Store, Integer> {
        @Override
        public Integer applyTo(Store store, CommandContext context) {
            ((Member.Host) context.random()).runs(id);
            return store.effects.merge(id, 1, Integer::sum);
        }
    }

    record Plan(int timers) implements Command<Store, Boolean> {
        @Override
        public Boolean applyTo(Store store, CommandContext context) {
            for (int id = 1; id <= timers; id++) {
                context.schedule("job " + id, context.now().plusSeconds(1), new Job(-id));
            }
            return true;
        }
    }

    record Save(int key, String text, boolean emits) implements Command<Store, String> {
        @Override
        public String applyTo(Store store, CommandContext context) {
            store.rows.put(key, text);
            if (emits) {
                context.emit(text);
            }
            return text;
        }
    }

    final Disturbance disturbance;
    private final Scheduler time = new Scheduler();
    private final BlockingScheduler threads = new BlockingScheduler(time);
    private final SimRandom random;
    private final VirtualNetwork network;
    private final List<NodeId> ids;
    private final List<Member> members = new ArrayList<>();
    private final Map<Integer, Long> lastRunNanos = new HashMap<>();
    private final List<Long> jvmEndNanos = new ArrayList<>();
    private final Set<Long> delivered = new HashSet<>();
    private long callNanos;
    private long timerNanos;
    private int victim;
    private long heapFullUntilNanos;
    private boolean consumes;
    private boolean hasOutage;

    LoadRun(long seed) {
        random = new SimRandom(seed);
        disturbance = List.of(Disturbance.values()).get(Math.floorMod(seed, Disturbance.values().length));
        network = new VirtualNetwork(time, random, MILLI);
        ids = IntStream.rangeClosed(1, random.pick(List.of(3, 3, 5)))
                .mapToObj(NodeId::of)
                .toList();
    }

    void run() throws InterruptedException {
        try {
            long delayNanos = random.pick(List.of(MILLI, 30 * MILLI, 30 * MILLI));
            for (NodeId id : ids) {
                network.delay(id, delayNanos);
                members.add(new Member(id, new VirtualNode(network)));
            }
            await("an election", () -> members.stream().anyMatch(Member::leads));
            threads.runUntil(() -> false, 2 * SECOND);
            if (disturbance == Disturbance.FULL_STATE) {
                fill();
            } else if (disturbance == Disturbance.MANY_TRANSFERS) {
                transferRepeatedly();
            } else {
                crowd();
            }
            await("the restarts", () -> members.stream().allMatch(each -> each.process.isAlive()));
            assertThat(retry(() -> leader().replica.node().compareStates(Duration.ofSeconds(5)))
                            .suspects())
                    .isEmpty();
        } finally {
            threads.close();
        }
    }

    private void crowd() {
        int timers = random.pick(List.of(5, 200));
        int calls = random.pick(List.of(20, 200, 200));
        timerNanos = random.pick(List.of(0L, 30 * MILLI));
        callNanos = random.pick(List.of(0L, 30 * MILLI));
        boolean ofTimer = disturbance == Disturbance.TIMER_ENDS_JVM
                || (disturbance != Disturbance.CALL_ENDS_JVM && random.chance(0.3));
        victim = ofTimer ? -1 - random.below(timers) : 1 + random.below(calls);
        hasOutage = disturbance == Disturbance.TIMER_ENDS_JVM && random.chance(0.5);
        retry(() -> leader().replica.execute(new Plan(timers)));
        long dueNanos = time.now() + SECOND;
        threads.runUntil(() -> false, random.between(500, 1_300) * MILLI);
        boolean endsJvm = disturbance == Disturbance.CALL_ENDS_JVM || disturbance == Disturbance.TIMER_ENDS_JVM;
        // After a crash, the announcements of 200 calls start with small groups, and alternate with the timers.
        long delayNanos = (endsJvm ? 2 : 1) * DELAY_NANOS + (disturbance == Disturbance.CRASH ? SECOND : 0);

        // Each kind has at least half of the leader's time.
        Set<Integer> rejected = call(calls, 2 * callNanos * calls + delayNanos);
        // An announced group is rejected as a whole. Its size starts at 1, and at most doubles.
        assertThat(rejected).as("the rejected calls").hasSizeLessThanOrEqualTo(endsJvm ? (calls + 1) / 2 : 0);
        List<Integer> harmless = IntStream.rangeClosed(-timers, -1)
                .filter(id -> id != victim || !endsJvm)
                .boxed()
                .toList();
        await("the timers", () -> lastRunNanos.keySet().containsAll(harmless));
        // The timers next to a harmful command wait for 10 s, and those that had an error for up to 2 s.
        long pauseNanos = endsJvm ? 20 * SECOND : disturbance == Disturbance.FULL_HEAP ? 2 * SECOND : 0;
        pauseNanos += hasOutage ? OUTAGE_NANOS + 10 * SECOND : 0;
        long endNanos = dueNanos + 2 * timerNanos * timers + delayNanos + pauseNanos;
        assertThat(harmless)
                .allSatisfy(id -> assertThat(lastRunNanos.get(id))
                        .as("the start of timer %d", id)
                        .isLessThan(endNanos));
        threads.runUntil(() -> false, pauseNanos + DELAY_NANOS);

        Map<Integer, Integer> effects =
                retry(() -> leader().replica.read(ReadLevel.LINEARIZABLE, store -> new TreeMap<>(store.effects)));
        assertThat(effects.keySet()).containsAll(harmless).noneMatch(rejected::contains);
        assertThat(effects.values()).containsOnly(1);
        assertThat(jvmEndNanos)
                .as("the ends of a JVM")
                .hasSizeLessThanOrEqualTo(disturbance == Disturbance.TIMER_ENDS_JVM ? 3 : 2);
        if (jvmEndNanos.size() == 3) {
            assertThat(jvmEndNanos.get(2) - jvmEndNanos.get(1)).isGreaterThan(10 * SECOND);
        }
    }

    /** A leader cannot decline the call that it runs. So each transfer but the last can cause one rejection. */
    private void transferRepeatedly() {
        int transfers = 4;
        int calls = 150;
        callNanos = 30 * MILLI;
        members.forEach(each -> retry(() -> each.replica.execute(new Plan(0))));
        long delayNanos = 0;
        for (int i = 0; i < transfers; i++) {
            delayNanos += random.between(500, 900) * MILLI;
            time.after(delayNanos, () -> leader().process.run(leader()::transfer));
        }

        Set<Integer> rejected = call(calls, 2 * callNanos * calls + transfers * DELAY_NANOS);

        assertThat(rejected).as("the rejected calls").hasSizeLessThan(transfers);
        Map<Integer, Integer> effects =
                retry(() -> leader().replica.read(ReadLevel.LINEARIZABLE, store -> new TreeMap<>(store.effects)));
        assertThat(effects).hasSize(calls - rejected.size());
        assertThat(effects.keySet()).noneMatch(rejected::contains);
        assertThat(effects.values()).containsOnly(1);
    }

    /** Stops all members, so that the next leader finds the suspect timers due together. */
    private void stopAll() {
        members.stream().filter(each -> each.process.isAlive()).forEach(each -> {
            each.process.kill();
            time.after(OUTAGE_NANOS, each::restart);
        });
    }

    /** Requires that the calls end in this time, unless their process ends. Returns those that were rejected. */
    private Set<Integer> call(int calls, long nanos) {
        Map<Integer, Member> open = new TreeMap<>();
        Map<Integer, Throwable> failures = new TreeMap<>();
        for (int id = 1; id <= calls; id++) {
            Job job = new Job(id);
            Member caller = random.pick(members);
            open.put(id, caller);
            caller.process.run(() -> caller.replica.execute(job).whenComplete((result, failure) -> {
                open.remove(job.id);
                if (failure != null) {
                    failures.put(job.id, failure);
                }
            }));
        }
        assertThat(threads.runUntil(() -> open.values().stream().noneMatch(each -> each.process.isAlive()), nanos))
                .as("all calls have ended in time")
                .isTrue();
        assertThat(failures.values()).allSatisfy(each -> assertThat(each).hasMessageContaining("Two leaders"));
        return failures.keySet();
    }

    /** Fills the state with rows, events, results and waiting calls, while one member is down. */
    private void fill() {
        Member caller = leader();
        Member late = members.get((members.indexOf(caller) + 1) % members.size());
        late.process.kill();
        String text = "x".repeat(ROW_BYTES);
        double emitting = random.pick(List.of(0.0, 0.5, 1.0));
        List<Save> saved = saveUntilFull(caller, text, emitting);
        long events = saved.stream().filter(Save::emits).count();
        assertThat((saved.size() + events) * ROW_BYTES).isBetween(STATE_BYTES * 7L / 10, STATE_BYTES * 3L / 4);
        requireWithinLimit(caller);
        List<CompletableFuture<String>> burst = IntStream.range(0, 30)
                .mapToObj(any -> caller.replica.execute(new Save(0, text, false)))
                .toList();
        await("a call of the burst", () -> burst.stream().anyMatch(CompletableFuture::isDone));
        requireWithinLimit(caller);
        await("the burst", () -> burst.stream().allMatch(CompletableFuture::isDone));
        assertThat(burst.get(0)).isCompletedWithValue(text);

        members.stream().filter(each -> each.process.isAlive()).forEach(this::requireWithinLimit);
        Member returned = late.restart();
        retry(() -> returned.replica.read(ReadLevel.LINEARIZABLE, store -> store.rows.size()));
        requireWithinLimit(returned);
        consumes = true;
        await("the events", () -> delivered.size() == events);
        retry(() -> returned.replica.execute(new Save(0, "", false)));
        retry(() -> returned.replica.execute(new Save(1, "", false)));
        retry(() -> returned.replica.execute(new Save(-1, text, false)));
    }

    /** Returns the successful commands. Several run at once, so that the limit must count uncommitted outcomes. */
    private List<Save> saveUntilFull(Member caller, String text, double emitting) {
        List<Save> saved = new ArrayList<>();
        for (int sent = 0; saved.size() == sent; ) {
            Map<Save, CompletableFuture<String>> round = new LinkedHashMap<>();
            for (long left = random.between(1, 6); left > 0; left--) {
                Save save = new Save(sent++, text, random.chance(emitting));
                round.put(save, caller.replica.execute(save));
            }
            round.forEach((save, result) -> {
                await("a call", result::isDone);
                if (result.isCompletedExceptionally()) {
                    assertThat(result.handle((value, failure) -> failure).join())
                            .hasMessageContaining("maxStateBytes");
                } else {
                    saved.add(save);
                }
            });
        }
        return saved;
    }

    private void requireWithinLimit(Member member) {
        assertThat(retry(member.replica.node()::takeSnapshot).sizeBytes())
                .as("the size of a snapshot")
                .isLessThanOrEqualTo(STATE_BYTES);
    }

    private Member leader() {
        return members.stream().filter(Member::leads).findFirst().orElse(members.get(0));
    }

    private <T> T retry(Supplier<CompletableFuture<T>> call) {
        CompletableFuture<T> result = call.get();
        for (int left = 3; left > 0 && !threads.runUntil(succeeded(result), 5 * SECOND); left--) {
            result = call.get();
        }
        assertThat(result).isCompleted();
        return result.join();
    }

    private static BooleanSupplier succeeded(CompletableFuture<?> result) {
        return () -> result.isDone() && !result.isCompletedExceptionally();
    }

    private void await(String goal, BooleanSupplier condition) {
        assertThat(threads.runUntil(condition, 60 * SECOND)).as(goal).isTrue();
    }

    private final class Member {
        final VirtualProcess process = new VirtualProcess(time);
        final SimulatedReplica<Store> replica;
        private final NodeId id;
        private final VirtualNode disk;

        Member(NodeId id, VirtualNode disk) {
            this.id = id;
            this.disk = disk;
            NodeConfig config = NodeConfig.of(new RaftConfig(
                    id,
                    Membership.ofVoters(ids),
                    Timing.ofMillis(150, 400, 700),
                    Limits.DEFAULT,
                    SnapshotLimits.DEFAULT.withTrailingEntries(2),
                    Options.DEFAULT));
            // A call whose attempt has timed out is announced, whatever its leader does later.
            Duration attemptTimeout = Duration.ofSeconds(disturbance == Disturbance.MANY_TRANSFERS ? 10 : 1);
            replica = new SimulatedReplica<>(
                    Replicated.transactional(Store::new)
                            .commands(Job.class, Plan.class, Save.class)
                            .onEvent(String.class, (event, text) -> deliver(event))
                            .options(options -> options.withAttemptTimeout(attemptTimeout))
                            .maxStateBytes(STATE_BYTES),
                    machine -> disk.start(process, config, machine),
                    new Surroundings(process, task -> process.after(MILLI / 10, task), Host::new));
        }

        private void deliver(long event) throws IOException {
            if (!consumes) {
                throw new IOException("The consumer is unreachable");
            }
            delivered.add(event);
        }

        boolean leads() {
            return process.isAlive() && replica.node().status().raft().leads();
        }

        void transfer() {
            replica.node().transferLeadership(NodeId.NONE, Duration.ofSeconds(2));
        }

        Member restart() {
            Member next = new Member(id, disk);
            members.set(members.indexOf(this), next);
            return next;
        }

        /** The process as a command sees it. */
        private final class Host extends Random {
            private static final long serialVersionUID = 1L;

            void runs(int job) {
                if (job < 0 && disturbance == Disturbance.FULL_HEAP && heapFullUntilNanos == 0) {
                    heapFullUntilNanos = time.now() + SECOND;
                }
                if (job < 0 && time.now() < heapFullUntilNanos) {
                    throw new OutOfMemoryError("simulated");
                }
                boolean isFirstRun = lastRunNanos.put(job, time.now()) == null;
                boolean endsJvm = switch (disturbance) {
                    case CALL_ENDS_JVM, TIMER_ENDS_JVM -> job == victim;
                    case CRASH -> job == victim && isFirstRun;
                    default -> false;
                };
                if (endsJvm) {
                    jvmEndNanos.add(time.now());
                    process.kill();
                    time.after(SECOND, Member.this::restart);
                    if (hasOutage && jvmEndNanos.size() == 2) {
                        time.after(6 * SECOND, LoadRun.this::stopAll);
                    }
                } else if (disturbance == Disturbance.TRANSFER && job == victim && isFirstRun) {
                    transfer();
                }
                long nanos = job < 0 ? timerNanos : callNanos;
                if (endsJvm || nanos > 0) {
                    threads.block(process, nanos);
                }
            }
        }
    }
}
