package io.jangada.objects;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.api.error.CommandRejectedException;
import io.jangada.api.error.RaftException;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.Message;
import io.jangada.core.model.Entry;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.objects.Releases.First;
import io.jangada.objects.Releases.Second;
import io.jangada.session.SessionCommand;
import io.jangada.session.SessionLimits;
import io.jangada.testkit.sim.Scheduler;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.virtual.VirtualNetwork;
import io.jangada.testkit.virtual.VirtualNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One seed: canaries and rollbacks, then an upgrade, with crashes, partitions, lost and repeated messages, expiring
 * sessions and a failing listener. The checks use results, reads, events, the status and the entries on the network.
 */
final class UpgradeRun {
    private static final List<NodeId> IDS = List.of(NodeId.of(1), NodeId.of(2), NodeId.of(3));
    static final Membership MEMBERS = Membership.ofVoters(
            IDS.stream().collect(Collectors.toMap(id -> id, id -> MemberInfo.at("member" + id + ":1"))));

    private static final long SECOND_NANOS = 1_000_000_000;
    private static final ObjectModel<First.Shop> FIRST = Releases.first().model();
    private static final ObjectModel<First.Shop> BRANCH = Releases.branch().model();
    private static final ObjectModel<Second.Shop> SECOND = Releases.second().model();

    final Scheduler time = new Scheduler();
    final SimRandom random;
    final VirtualNetwork network;
    final Set<String> seen = new TreeSet<>();

    private final Map<NodeId, SimulatedMember<?>> members = new TreeMap<>();
    private final Map<NodeId, VirtualNode> nodes = new TreeMap<>();
    private final Map<NodeId, ObjectModel<? extends Releases.Ledger>> releases = new TreeMap<>();
    private final List<String> violations = new ArrayList<>();
    private final List<Consumer<List<String>>> finalChecks = new ArrayList<>();
    private final TreeMap<Long, Releases.Announced> events = new TreeMap<>();
    private final Map<SimulatedMember<?>, Set<Integer>> calls = new LinkedHashMap<>();
    private int lastOrder;
    private boolean upgraded;
    private boolean listenerFails;

    UpgradeRun(long seed) {
        this.random = new SimRandom(seed);
        this.network = new VirtualNetwork(time, random, 5_000_000);
        network.observe(this::sent);
    }

    void run() {
        for (NodeId id : IDS) {
            restart(id, FIRST);
        }
        pass(5 * SECOND_NANOS);
        if (random.chance(0.5)) {
            shortenSessions(member(random.pick(IDS)));
        }
        NodeId last = random.pick(IDS);
        List<NodeId> canaries = IDS.stream().filter(id -> !id.equals(last)).toList();
        for (int i = 0; i < 4; i++) {
            restart(random.pick(canaries), random.pick(List.of(FIRST, BRANCH, SECOND, SECOND)));
            disturb();
        }
        for (NodeId id : canaries) {
            restart(id, SECOND);
            disturb();
        }
        restart(last, BRANCH);
        disturb();
        boolean calm = random.chance(0.5);
        if (calm) {
            heal();
        }
        upgraded = true;
        restart(last, SECOND);
        int firstUpgraded = ++lastOrder;
        CompletableFuture<?> first = member(last).execute(new Second.Buy(firstUpgraded, Second.Speed.SLOW, null));
        pass(calm ? 10 * SECOND_NANOS : 0);
        disturb();
        disturb();
        heal();
        interruptWork();
        List<Integer> recent = checkEnd();
        if (network.lost() > 0 && network.repeated() > 0) {
            seen.add("lost and repeated messages");
        }
        assertThat(!calm || (first.isDone() && recent.contains(firstUpgraded)))
                .as("the last member stores new fields at once")
                .isTrue();
    }

    /** Lets sessions expire during a partition. Their usual time to live is longer than a run. */
    private void shortenSessions(SimulatedMember<?> member) {
        SessionLimits limits = SessionLimits.DEFAULT.withTimeToLive(Duration.ofSeconds(random.between(3, 8)));
        member.object.node.propose(SessionCommand.setLimits(limits, member.process.epochMillis()));
        pass(SECOND_NANOS);
    }

    private SimulatedMember<?> member(NodeId id) {
        return requireNonNull(members.get(id));
    }

    private void restart(NodeId id, ObjectModel<? extends Releases.Ledger> release) {
        VirtualNode node = nodes.computeIfAbsent(id, any -> new VirtualNode(network));
        network.heal(id);
        releases.put(id, release);
        members.put(id, new SimulatedMember<>(this, id, node, release));
    }

    private void disturb() {
        network.startFaults();
        for (long left = random.between(6, 16); left > 0; left--) {
            SimulatedMember<?> member = member(random.pick(IDS));
            switch (member.process.isAlive() ? random.below(16) : random.below(2)) {
                case 0 -> restart(member.id, requireNonNull(releases.get(member.id)));
                case 1 -> member.process.kill();
                case 2 -> {
                    // The partition can separate a command from its reply.
                    order(member, ++lastOrder);
                    pass(random.exponential(SECOND_NANOS / 100));
                    network.isolate(member.id);
                    member.process.after(random.exponential(4 * SECOND_NANOS), () -> network.heal(member.id));
                }
                case 3 -> listenerFails = !listenerFails;
                case 4 -> member.object.node.stepDown();
                default -> order(member, ++lastOrder);
            }
            pass(random.exponential(random.chance(0.5) ? SECOND_NANOS / 30 : SECOND_NANOS));
        }
    }

    /** Ends the load with a burst and a fault, because later commands would hide work that does not resume. */
    private void interruptWork() {
        listenerFails = true;
        for (int i = 0; i < 4; i++) {
            order(member(random.pick(IDS)), ++lastOrder);
        }
        pass(random.exponential(SECOND_NANOS));
        for (NodeId id : IDS) {
            if (random.chance(0.3)) {
                restart(id, SECOND);
            } else {
                member(id).object.node.stepDown();
            }
        }
        listenerFails = false;
        pass(15 * SECOND_NANOS);
    }

    private void heal() {
        network.endFaults();
        listenerFails = false;
        for (NodeId id : IDS) {
            network.heal(id);
            if (!member(id).process.isAlive()) {
                restart(id, requireNonNull(releases.get(id)));
            }
        }
        pass(35 * SECOND_NANOS);
        for (SimulatedMember<?> member : members.values()) {
            require(member.object.machine.events.bytes() == 0, "a healthy group keeps events");
        }
    }

    private void pass(long nanos) {
        network.runFor(nanos);
        for (SimulatedMember<?> member : members.values()) {
            NodeStatus status = member.object.node.status();
            if (status.failure() != null || status.isSuspect(member.id)) {
                violations.add("a member has stopped or diverged: " + status);
            }
        }
        assertThat(violations).isEmpty();
    }

    private void require(boolean holds, String violation) {
        if (!holds) {
            violations.add(violation);
        }
    }

    private void order(SimulatedMember<?> member, int order) {
        int choice = SECOND.equals(releases.get(member.id)) ? random.below(6) : 6;
        Command<?, ?> command =
                switch (choice) {
                    case 0 -> new Second.Gift(order);
                    case 1 -> new Second.Buy(order, Second.Speed.FAST, null);
                    case 2 -> new Second.Buy(order, Second.Speed.SLOW, "wrapped");
                    case 6 -> new First.Place(order, First.Speed.SLOW);
                    default -> new Second.Buy(order, Second.Speed.SLOW, null);
                };
        CompletableFuture<?> result = member.execute(command);
        calls.computeIfAbsent(member, any -> new HashSet<>()).add(order);
        member.process.after(
                ObjectMember.OPTIONS.deadline().toNanos() + SECOND_NANOS,
                () -> require(result.isDone(), order + " has not ended by its deadline"));
        result.whenComplete((position, failure) -> {
            if (failure instanceof RaftException known) {
                seen.add(known.getClass().getSimpleName());
                require(
                        choice < 3 || !(known instanceof CommandRejectedException),
                        "an old command is rejected: " + known);
                finalChecks.add(lines -> require(
                        !known.hadNoEffect() || !ordersOf(lines).contains(order), order + " had an effect: " + known));
                return;
            }
            seen.add(choice < 3 ? "new command" : "old command");
            require(
                    failure == null ? order % 10 != 0 : ("late " + order).equals(failure.getMessage()),
                    order + " ends with " + failure);
            finalChecks.add(lines -> assertThat(lines.get(
                            position instanceof Integer at
                                    ? at
                                    : ordersOf(lines).indexOf(order)))
                    .startsWith(order + " ")
                    .endsWith(choice == 2 ? "wrapped" : "null"));
            member(random.pick(IDS)).read(Releases.Ledger::lines).thenAccept(read -> {
                require(ordersOf(read).contains(order), "a read lacks " + order);
                finalChecks.add(
                        lines -> assertThat(lines.subList(0, read.size())).isEqualTo(read));
            });
        });
    }

    private static List<Integer> ordersOf(List<String> lines) {
        return lines.stream()
                .map(line -> Integer.valueOf(line.substring(0, line.indexOf(' '))))
                .toList();
    }

    private void sent(Message message) {
        if (message instanceof AppendRequest append) {
            append.entries().forEach(this::appended);
        }
    }

    private void appended(Entry entry) {
        String text = new String(entry.payload(), StandardCharsets.ISO_8859_1);
        require(
                upgraded || Stream.of("Gift", "FAST", "wrapped", "Clear").noneMatch(text::contains),
                "appended too early: " + text);
    }

    void delivered(RaftNode<?> node, long id, Releases.Announced event) throws IOException {
        require(node.status().raft().leads(), "a follower delivers " + event);
        if (listenerFails && random.chance(0.7)) {
            throw new IOException("The warehouse is unreachable");
        }
        Releases.Announced earlier = events.putIfAbsent(id, event);
        require(
                earlier == null ? events.lastKey() == id : earlier.order() == event.order(),
                "wrong id or order of " + event);
        seen.add(earlier == null ? "event" : "repeated event");
    }

    private List<Integer> announced(boolean counted) {
        return events.values().stream()
                .filter(event -> (event instanceof Second.Counted) == counted)
                .map(Releases.Announced::order)
                .toList();
    }

    /** Returns the orders in the new field. */
    private List<Integer> checkEnd() {
        // No new command may be needed to start the delivery.
        List<Integer> before = announced(false);
        member(random.pick(IDS)).execute(new Second.Gift(-1));
        pass(10 * SECOND_NANOS);
        for (SimulatedMember<?> member : members.values()) {
            CompletableFuture<Releases.Ledger> copy = member.read(shop -> shop);
            pass(SECOND_NANOS);
            assertThat(copy).isCompleted();
            List<String> lines = copy.join().lines();
            assertThat(ordersOf(lines))
                    .doesNotHaveDuplicates()
                    .endsWith(-1)
                    .hasSize(before.size() + 1)
                    .isEqualTo(announced(false));
            assertThat(((Second.Shop) copy.join())
                            .recent.stream().map(Second.Order::order).toList())
                    .isEqualTo(announced(true));
            calls.values().forEach(own -> assertThat(ordersOf(lines).stream().filter(own::contains))
                    .as("the commands of one member")
                    .isSorted());
            finalChecks.forEach(check -> check.accept(lines));
            assertThat(member.object.machine.events.bytes()).as("the backlog").isZero();
        }
        assertThat(violations).isEmpty();
        return announced(true);
    }
}
