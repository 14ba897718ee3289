package io.jangada.objects.simulation;

import static io.jangada.objects.simulation.BankProcess.MILLI;
import static io.jangada.objects.simulation.BankProcess.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.NodeStatus;
import io.jangada.api.ReadLevel;
import io.jangada.api.StateComparison;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.objects.ScheduledCommand;
import io.jangada.objects.SimulatedClient;
import io.jangada.objects.simulation.BankProcess.Folder;
import io.jangada.objects.simulation.BankProgram.Ending;
import io.jangada.objects.simulation.BankProgram.Order;
import io.jangada.objects.simulation.BankProgram.Receipt;
import io.jangada.objects.simulation.BankProgram.TimerUse;
import io.jangada.objects.simulation.BankServices.Audit;
import io.jangada.session.SessionCommand;
import io.jangada.session.SessionLimits;
import io.jangada.testkit.check.Digest;
import io.jangada.testkit.sim.Scheduler;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.virtual.VirtualNetwork;
import io.jangada.testkit.virtual.VirtualNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One seed: bursts of calls with faults, then the recovery of the group, and the checks of {@link BankHistory}. */
final class TransactionRun {
    static final long MAX_PAUSE_NANOS = 2 * SECOND;

    private static final int BURSTS = 12;
    private static final int PIPELINED_CALLS = 6;
    private static final int CROWD_READS = 4;
    private static final long RECOVERY_NANOS = 120 * SECOND;

    enum Fault {
        CRASH,
        CRASH_OF_ALL,
        LOST_DISK,
        OTHER_RELEASE,
        PARTITION,
        MUTE,
        SLOW_LINK,
        PAUSE,
        STEP_DOWN,
        TRANSFER,
        CLOCK_JUMP,
        SHORT_SESSIONS,
        REFUSED_TAGS,
        DROP_EVENT
    }

    final Scheduler time = new Scheduler();
    final BlockingScheduler threads = new BlockingScheduler(time);
    final BankHistory history = new BankHistory();
    final SimRandom random;
    final WrongClock wrongClock;
    final ServiceHistory services;
    final VirtualNetwork network;

    /** True if calls end within a fault, so that they can report that they had no effect. */
    final boolean hasShortDeadlines;

    /** The unusual endings of this seed. */
    final List<Ending> endings = new ArrayList<>(List.of(Ending.SLOW));

    private final List<Fault> faults = new ArrayList<>(List.of(Fault.OTHER_RELEASE, Fault.SLOW_LINK));
    private final SimRandom pipelines;
    private final List<BankClient> clients = new ArrayList<>();
    private final List<BankProcess> members = new ArrayList<>();
    private boolean hasFaults = true;
    private long leadershipsToEnd;
    private long lastOrder;
    private int lastId;

    TransactionRun(long seed) {
        random = new SimRandom(seed);
        wrongClock = new WrongClock(time, random.fork("clocks"), history.seen);
        pipelines = random.fork("pipelines");
        services = new ServiceHistory(history, random.pick(List.of(500, 3_000)));
        network = new VirtualNetwork(time, random, random.pick(List.of(MILLI, 5 * MILLI, 15 * MILLI)));
        hasShortDeadlines = random.chance(0.3);
        network.observe(message -> {
            if (message instanceof SnapshotRequest) {
                history.seen.add("snapshot sent");
            }
        });
        Stream.of(Fault.values()).filter(any -> random.chance(0.6)).forEach(faults::add);
        Stream.of(Ending.values())
                .filter(each -> !each.canCommit() && each != Ending.VARIES)
                .filter(each -> random.chance(each == Ending.ENDS_JVM ? (hasShortDeadlines ? 0.1 : 0.5) : 0.7))
                .forEach(endings::add);
    }

    /** Returns whether the events of the second release have no receiver yet, so that the first one meets them. */
    boolean refusesTags() {
        return hasFaults && faults.contains(Fault.REFUSED_TAGS);
    }

    boolean hasFaults() {
        return hasFaults;
    }

    /** Returns a digest of all observations. */
    long run() throws InterruptedException {
        try {
            start();
            disturb();
            recover();
            return Digest.mix(history.digest(), time.executed());
        } finally {
            threads.close();
        }
    }

    private void start() {
        lastId = random.pick(List.of(1, 3, 3, 3, 3, 3, 3, 5));
        List<NodeId> ids = IntStream.rangeClosed(1, lastId).mapToObj(NodeId::of).toList();
        wrongClock.choose(ids);
        for (NodeId id : ids) {
            Folder folder = new Folder(id, new VirtualNode(network), Membership.ofVoters(ids));
            members.add(new BankProcess(this, folder, false));
        }
        operate();
        await("the first election", () -> leader().isPresent());
        // A release that has never run on the data must not lack a field.
        retry("the schema", () -> members.get(0).read(ReadLevel.LINEARIZABLE, false));
        List.copyOf(members).stream()
                .filter(any -> random.chance(0.4))
                .forEach(each -> restart(each, each.folder, true));
        members.forEach(each -> retry("the time", () -> each.replica.node().groupTime()));
        retry("the services", () -> anyMember().replica.execute(new BankServices.Open()));
        for (int i = 0; i < 2; i++) {
            if (random.chance(0.6)) {
                clients.add(new BankClient(this));
            }
        }
    }

    BankProcess anyMember() {
        return random.pick(members);
    }

    private void disturb() {
        network.startFaults();
        leadershipsToEnd = random.between(3, 6);
        long atNanos = 0;
        for (int burst = 0; burst < BURSTS; burst++) {
            long spreadNanos = random.pick(List.of(MILLI, 30 * MILLI, 200 * MILLI));
            for (long left = random.between(1, 8); left > 0; left--) {
                time.after(atNanos + random.exponential(spreadNanos), () -> call(random.pick(members)));
            }
            for (long left = random.between(0, 2); left > 0; left--) {
                time.after(atNanos + random.exponential(spreadNanos), () -> callService(anyMember()));
            }
            if (pipelines.chance(hasShortDeadlines ? 0.5 : 0.25)) {
                pipeline(atNanos);
            }
            if (random.chance(0.2)) {
                time.after(atNanos + random.exponential(spreadNanos), () -> crowd(anyMember()));
            }
            // Most faults hit while the calls of the burst are in flight.
            if (random.chance(0.7)) {
                time.after(atNanos + random.exponential(40 * MILLI), () -> inject(random.pick(faults)));
            }
            wrongClock.jumpAround(atNanos);
            atNanos += random.exponential(600 * MILLI);
        }
        if (endings.contains(Ending.ENDS_JVM)) {
            time.after(random.between(0, atNanos), this::endJvms);
        }
        threads.runUntil(() -> false, atNanos + SECOND / 2);
    }

    /** Sends a command that ends the JVM, if possible from a client, which survives and repeats it. */
    private void endJvms() {
        BankClient client = clients.isEmpty() ? null : clients.getFirst();
        if (client != null && random.chance(0.8)) {
            client.execute(order(false, Ending.ENDS_JVM, TimerUse.NONE));
        } else {
            submit(anyMember(), Ending.ENDS_JVM);
        }
    }

    /** Opens so many reads that later ones are shared, and reads again when another member has a result. */
    private void crowd(BankProcess member) {
        for (int left = CROWD_READS; left > 0; left--) {
            whileFaults(member, () -> member.read(ReadLevel.LINEARIZABLE, false));
        }
        BankProcess writer = anyMember();
        Runnable read = () -> whileFaults(member, () -> member.read(ReadLevel.LINEARIZABLE, false));
        time.after(
                random.exponential(30 * MILLI),
                () -> whileFaults(writer, () -> writer.execute(plainOrder()).thenRun(read)));
    }

    /** Lets one member or client call at short intervals without waiting, for about as long as a fault lasts. */
    private void pipeline(long startNanos) {
        int slot = pipelines.below(members.size() + clients.size());
        long atNanos = startNanos;
        for (int left = hasShortDeadlines ? PIPELINED_CALLS / 2 : PIPELINED_CALLS; left > 0; left--) {
            time.after(atNanos, () -> {
                if (slot < members.size()) {
                    BankProcess member = members.get(slot);
                    whileFaults(member, () -> member.execute(plainOrder()));
                } else if (hasFaults) {
                    clients.get(slot - members.size()).execute(plainOrder());
                }
            });
            atNanos += pipelines.exponential(hasShortDeadlines ? MILLI : 100 * MILLI);
        }
    }

    /** Makes no call after the faults, because it could come after the last read of the journal. */
    private void whileFaults(BankProcess member, Runnable call) {
        member.process.run(() -> {
            if (hasFaults) {
                call.run();
            }
        });
    }

    private void callService(BankProcess member) {
        whileFaults(member, () -> {
            BankServices.Pay pay = new BankServices.Pay("key " + random.below(2), random.chance(0.8) ? 1 : 2);
            if (random.chance(0.15)) {
                member.replica.execute(new BankServices.Start("job " + ++lastOrder));
            } else if (random.chance(0.05)) {
                member.replica.execute(new BankServices.Open());
            } else if (!clients.isEmpty() && random.chance(0.3)) {
                services.called(pay, random.pick(clients).execute(pay.key(), pay));
            } else {
                services.called(pay, member.replica.execute(pay.key(), pay));
            }
        });
    }

    private Order plainOrder() {
        return order(false, Ending.RETURNS, TimerUse.NONE);
    }

    private Order order(boolean tags, Ending ending, TimerUse use) {
        return new Order(
                ++lastOrder,
                tags,
                ending,
                random.below(BankProgram.ACCOUNTS),
                random.below(BankProgram.ACCOUNTS),
                use,
                random.below(BankProgram.TIMERS),
                random.pick(List.of(0, 20, 300, 2_000)));
    }

    private void call(BankProcess member) {
        if (random.chance(0.2)) {
            ReadLevel level = random.chance(0.6) ? ReadLevel.LINEARIZABLE : ReadLevel.LOCAL;
            whileFaults(member, () -> member.read(level, random.chance(0.2)));
        } else {
            Ending usual = random.chance(0.6) ? Ending.RETURNS : Ending.VARIES;
            submit(member, random.chance(0.1) ? random.pick(endings) : usual);
        }
    }

    private void submit(BankProcess member, Ending ending) {
        whileFaults(member, () -> {
            Order order = order(
                    member.second && random.chance(0.2),
                    ending,
                    random.chance(0.6) ? TimerUse.NONE : random.pick(List.of(TimerUse.values())));
            boolean isRemote = !clients.isEmpty() && random.chance(0.3);
            (isRemote ? random.pick(clients).execute(order) : member.execute(order)).thenRun(() -> {
                BankProcess reader = random.pick(members);
                if (random.chance(0.4)) {
                    reader.process.run(() -> reader.read(ReadLevel.LINEARIZABLE, false));
                }
            });
        });
    }

    private Stream<BankProcess> running() {
        return members.stream().filter(each -> each.process.isAlive());
    }

    private Optional<BankProcess> leader() {
        return running()
                .filter(each -> each.replica.node().status().raft().leads())
                .findFirst();
    }

    /** Sometimes ends the leadership of a member that has just run a command. Returns the fault, or null. */
    @Nullable
    Fault mayEndLeadership(BankProcess leader, double chance) {
        if (!hasFaults || leadershipsToEnd == 0 || !random.chance(chance)) {
            return null;
        }
        leadershipsToEnd--;
        if (leader.hasShortTimeout && random.chance(0.4)) {
            // The leader discards the outcome after its timeout, and runs another command before it commits.
            inject(Fault.SLOW_LINK, leader);
            time.after(random.between(360, 420) * MILLI, () -> submit(leader, Ending.RETURNS));
            return null;
        } else if (hasShortDeadlines && random.chance(0.8)) {
            // The outcome can commit, but its leader gets no answer, and its callers reach no other leader.
            inject(Fault.SLOW_LINK, leader);
            time.after(random.exponential(20 * MILLI), () -> {
                inject(Fault.PARTITION, leader);
                inject(Fault.STEP_DOWN, leader);
            });
            return null;
        }
        Fault fault = random.pick(List.of(Fault.CRASH, Fault.PARTITION, Fault.TRANSFER));
        if (fault != Fault.CRASH && random.chance(0.8)) {
            // After the proposal, the outcome would usually reach a follower.
            inject(fault, leader);
            // This command fails on top of the endangered outcome, so its exception must wait for that commit.
            time.after(0, () -> submit(leader, Ending.THROWS));
            threads.block(leader.process, random.between(5, 80) * MILLI);
        } else {
            long meanNanos = random.pick(List.of(MILLI / 20, MILLI, 10 * MILLI));
            time.after(random.exponential(meanNanos), () -> inject(fault, leader));
        }
        return fault;
    }

    /** Sometimes drops an event whose listener has failed, because few events wait at other times. */
    void mayDropEvent(BankProcess leader) {
        if (faults.contains(Fault.DROP_EVENT) && random.chance(0.2)) {
            time.after(0, () -> inject(Fault.DROP_EVENT, leader));
        }
    }

    private void inject(Fault fault) {
        inject(fault, leader().filter(any -> random.chance(0.7)).orElseGet(this::anyMember));
    }

    private void inject(Fault fault, BankProcess victim) {
        if (!victim.process.isAlive() || victim.process.isPaused() || (fault == Fault.LOST_DISK && !canLoseDisk())) {
            return;
        }
        history.seen.add(fault.name());
        NodeId id = victim.folder.id();
        wrongClock.jumpAround(0);
        switch (fault) {
            case CRASH -> crash(victim);
            case CRASH_OF_ALL -> running().toList().forEach(this::crash);
            case LOST_DISK -> {
                victim.process.kill();
                Folder empty = new Folder(NodeId.of(++lastId), new VirtualNode(network), Membership.NONE);
                restart(victim, empty, victim.second);
            }
            case OTHER_RELEASE, REFUSED_TAGS -> restart(victim, victim.folder, !victim.second);
            case PARTITION -> network.isolate(id);
            case MUTE -> network.mute(id);
            case SLOW_LINK -> network.delay(id, random.between(300, 550) * MILLI);
            case PAUSE -> victim.process.pause(random.between(MILLI, MAX_PAUSE_NANOS));
            case STEP_DOWN -> victim.replica.node().stepDown();
            case TRANSFER -> victim.replica.node().transferLeadership(NodeId.NONE, Duration.ofSeconds(1));
            case CLOCK_JUMP -> wrongClock.nudge(victim.process, random.between(-2_000, 2_000));
            case SHORT_SESSIONS -> {
                SessionLimits limits = SessionLimits.DEFAULT.withTimeToLive(Duration.ofSeconds(3));
                victim.replica.node().propose(SessionCommand.setLimits(limits, victim.process.epochMillis()));
            }
            case DROP_EVENT ->
                victim.replica
                        .pendingEvents(3)
                        .thenAccept(pending -> pending.stream()
                                .skip(random.below(2))
                                .findFirst()
                                .ifPresent(event -> {
                                    history.dropping(event);
                                    victim.replica
                                            .dropEvent(event.id())
                                            .thenRun(() -> history.seen.add("dropped event"));
                                }));
        }
        if (fault == Fault.PARTITION || fault == Fault.MUTE || fault == Fault.SLOW_LINK) {
            time.after(random.exponential(3 * SECOND / 2), () -> network.heal(id));
        }
    }

    void crash(BankProcess member) {
        member.process.kill();
        time.after(random.exponential(SECOND / 2), () -> restart(member, member.folder, member.second));
    }

    private void restart(BankProcess member, Folder folder, boolean second) {
        int slot = members.indexOf(member);
        if (slot >= 0) {
            members.set(slot, new BankProcess(this, folder, second));
        }
    }

    private List<NodeId> ids() {
        return members.stream().map(each -> each.folder.id()).toList();
    }

    private boolean canLoseDisk() {
        return members.size() > 1 && isComplete();
    }

    /** Returns whether the voters are exactly the current members. */
    private boolean isComplete() {
        return running()
                .map(each -> each.replica.node().status().raft())
                .anyMatch(status -> status.membership().index() <= status.commitIndex()
                        && !status.currentMembership().isJoint()
                        && Set.copyOf(status.currentMembership().voters()).equals(Set.copyOf(ids())));
    }

    /** Watches the members, and replaces those that have lost their disk. */
    private void operate() {
        if (!history.violations.isEmpty()) {
            throw new AssertionError(history.violations.getFirst());
        }
        running().filter(each -> !each.process.isPaused()).forEach(member -> {
            NodeStatus status = member.replica.node().status();
            if (status.failure() != null || status.isSuspect(member.folder.id())) {
                throw new AssertionError("a member has stopped or diverged: " + status, status.failure());
            } else if (status.raft().leads()) {
                nextChange(status.raft().currentMembership())
                        .ifPresent(step -> member.replica
                                .node()
                                .changeMembership(MembershipChange.of(step), Duration.ofSeconds(2)));
            }
        });
        time.after(250 * MILLI, this::operate);
    }

    private Optional<MembershipStep> nextChange(Membership current) {
        List<NodeId> wanted = ids();
        return Stream.<Stream<MembershipStep>>of(
                        current.members().stream()
                                .filter(id -> !wanted.contains(id))
                                .map(MembershipStep.Remove::new),
                        wanted.stream()
                                .filter(id -> !current.isMember(id))
                                .map(id -> new MembershipStep.AddLearner(id, MemberInfo.UNKNOWN)),
                        wanted.stream().filter(id -> !current.isVoter(id)).map(MembershipStep.Promote::new))
                .flatMap(steps -> steps)
                .findFirst();
    }

    private void recover() {
        hasFaults = false;
        network.endFaults();
        ids().forEach(network::heal);
        if (network.lost() > 0 && network.repeated() > 0) {
            history.seen.add("lost and repeated messages");
        }
        // A restart or a new command could hide work that does not resume, so each occurs in only some seeds.
        if (random.chance(0.3)) {
            deploy(false);
            awaitKnownEvents();
        }
        if (random.chance(0.5)) {
            requireService();
        }
        deploy(true);
        await("the replacement of lost disks", this::isComplete);
        awaitTimersAndEvents();
        requireService();
        List<Receipt> journal = awaitTimersAndEvents();
        services.check(endServices(journal));
        for (int i = 0; i < members.size(); i++) {
            int slot = i;
            Map<String, Long> balances =
                    new TreeMap<>(retry("a read", () -> members.get(slot).read(ReadLevel.LINEARIZABLE, false))
                            .values());
            balances.keySet().removeIf(key -> !key.startsWith("cents"));
            await("the cache", () -> balances.equals(BankReleases.withoutZeros(members.get(slot).cache)));
        }
        StateComparison states = retry(
                "a comparison",
                () -> leader().orElse(members.get(0)).replica.node().compareStates(Duration.ofSeconds(2)));
        assertThat(states.suspects()).as("%s", states).isEmpty();
        journal.forEach(receipt -> history.require(wrongClock.fits(receipt), receipt + " has a wrong time"));
        history.check(journal);
    }

    /** Requires that the repetition continues, jobs end and keys expire. Returns the audit table. */
    private List<Audit> endServices(List<Receipt> journal) {
        int rows = audits().size();
        poll(
                "the next repetition",
                () -> audits().stream().skip(rows).anyMatch(row -> row.kind() == BankServices.Kind.TICK));
        retry("a cancellation", () -> anyMember().replica.cancelScheduled(BankServices.REPETITION));
        Set<String> throwing = Set.copyOf(history.throwingTimers(journal));
        poll(
                "the jobs have ended, and failing commands stay",
                () -> throwing.equals(
                        retry("a listing", () -> anyMember().replica.scheduled(1_000)).stream()
                                .map(ScheduledCommand::name)
                                .collect(Collectors.toSet())));
        poll("the removal of keys", () -> retry("keys", () -> SimulatedClient.countKeys(anyMember().replica)) == 0);
        return audits();
    }

    private List<Audit> audits() {
        return retry(
                "a read of the audits",
                () -> anyMember()
                        .replica
                        .read(
                                ReadLevel.LINEARIZABLE,
                                bank -> List.copyOf(bank.audits().values())));
    }

    /** Waits for a condition that needs calls to the group. */
    private void poll(String goal, BooleanSupplier condition) {
        for (long pauseNanos = SECOND / 4; !condition.getAsBoolean(); pauseNanos *= 2) {
            assertThat(pauseNanos).as("progress without faults: %s", goal).isLessThan(RECOVERY_NANOS);
            threads.runUntil(() -> false, pauseNanos);
        }
    }

    private void deploy(boolean second) {
        List.copyOf(members).stream()
                .filter(each -> each.second != second)
                .forEach(each -> restart(each, each.folder, second));
    }

    /** Requires that each member and client executes a command. That makes the effects of its earlier calls final. */
    private void requireService() {
        for (int i = 0; i < members.size(); i++) {
            int slot = i;
            retry("a command", () -> members.get(slot).execute(plainOrder()));
        }
        for (BankClient client : clients) {
            await("the calls of a client", client::isIdle);
            retry("a remote command", () -> client.execute(plainOrder()));
        }
    }

    /** Requires that the first release delivers its events, up to the first event of the second one. */
    private void awaitKnownEvents() {
        poll("the events after the rollback", () -> {
            var first = retry("events", () -> anyMember().replica.pendingEvents(1));
            if (first.isEmpty() || !first.getFirst().type().equals("Tagged")) {
                return first.isEmpty();
            }
            history.seen.add("event of an unknown class");
            return true;
        });
    }

    /** Returns the journal as soon as no scheduled command and no event waits. */
    private List<Receipt> awaitTimersAndEvents() {
        for (long pauseNanos = SECOND / 4; pauseNanos < RECOVERY_NANOS; pauseNanos *= 2) {
            threads.runUntil(() -> false, pauseNanos);
            List<Receipt> journal = retry(
                    "a read of the journal",
                    () -> random.pick(members)
                            .replica
                            .read(
                                    ReadLevel.LINEARIZABLE,
                                    bank -> List.copyOf(bank.journal().values())));
            Map<String, Long> state = history.replay(journal).get(journal.size());
            if (IntStream.range(0, BankProgram.TIMERS).noneMatch(timer -> BankModel.hasTimer(state, timer))
                    && retry(
                                    "a read of the events",
                                    () -> random.pick(members).replica.pendingEvents(1))
                            .isEmpty()) {
                return journal;
            }
        }
        throw new AssertionError("a scheduled command or an event still waits");
    }

    /** Repeats a call until it succeeds. The group still has to work through the commands from the faults. */
    private <T> T retry(String goal, Supplier<CompletableFuture<T>> call) {
        long endNanos = time.now() + RECOVERY_NANOS;
        while (time.now() < endNanos) {
            await(
                    "the restarts",
                    () -> running().filter(each -> !each.process.isPaused()).count() == members.size());
            CompletableFuture<T> result = call.get();
            if (threads.runUntil(result::isDone, 5 * SECOND) && !result.isCompletedExceptionally()) {
                return result.join();
            }
            threads.runUntil(() -> false, SECOND / 2);
        }
        throw new AssertionError("no progress without faults: " + goal + " " + history.violations);
    }

    private void await(String goal, BooleanSupplier condition) {
        assertThat(condition.getAsBoolean() || threads.runUntil(condition, RECOVERY_NANOS))
                .as("progress without faults: %s", goal)
                .isTrue();
    }
}
