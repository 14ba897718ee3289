package io.jangada;

import static java.util.Objects.requireNonNull;

import io.jangada.core.RaftStatus;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.testkit.sim.SimRandom;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** An operator who uses {@code self}, {@code peer}, {@code join} and {@code initialState}, and makes mistakes. */
final class OperatorWithIds {
    private final OperatedWorld world;
    private final SimRandom random;
    private final List<Path> backups;
    private final boolean erases;
    private final boolean editsLists;
    private final int firstSize;
    private final Map<OperatedMachine, Path> seeds = new HashMap<>();

    /** The machines with another list than the first one. */
    private final Set<OperatedMachine> edited = new HashSet<>();

    /** The latest command that each machine has applied with its current disk. */
    private final Map<OperatedMachine, Long> applied = new HashMap<>();

    private int size;

    OperatorWithIds(OperatedWorld world, List<Path> backups) {
        this.world = world;
        this.random = world.random;
        this.backups = backups;
        this.erases = random.chance(0.5);
        this.editsLists = random.chance(0.5);
        this.firstSize = random.pick(List.of(1, 1, 3, 3, 5));
        this.size = firstSize;
    }

    void run() {
        world.watch = () -> {
            watchLimits();
            watchFolders();
        };
        if (random.fork("early loss").chance(0.1)) {
            eraseAfterFirstEntry();
        } else if (random.chance(0.4)) {
            runWithoutIdentity();
        } else {
            runRandomSteps();
        }
    }

    /** In a group that release 0.7.0 has founded, the survivor knows no commit index and no incarnation yet. */
    private void eraseAfterFirstEntry() {
        world.happens("erased majority after the first entry");
        List<OperatedMachine> first = world.machines.subList(0, 3);
        first.forEach(machine -> configure(machine, first));
        first.subList(0, 2).forEach(OperatedMachine::restart);
        foundWithout(first.get(2));
        OperatedMachine survivor = first.get(random.below(2));
        killWhen(survivor, () -> survivor.status().raft().persistedIndex() > 0);
        first.stream().filter(machine -> machine != survivor).forEach(this::erase);
        survivor.restart();
        world.await(5_000, () -> false);
        first.forEach(world::checkFailure);
    }

    /** A group that a majority of release 0.7.0 has founded has no identity until all first members have connected. */
    private void runWithoutIdentity() {
        List<OperatedMachine> first = world.machines.subList(0, 3);
        world.limits = random.chance(0.7) ? OperatedWorld.SMALL_APPENDS : world.limits;
        first.forEach(machine -> configure(machine, first));
        first.subList(0, 2).forEach(OperatedMachine::restart);
        foundWithout(first.get(2));
        for (int left = 1 + random.below(6); left > 0; left--) {
            requireService(first.subList(0, 2));
        }
        if (random.chance(0.6)) {
            replaceAllBut(first.get(2));
        } else {
            bootstrapWithout(first.get(0));
        }
        world.machines.forEach(world::checkFailure);
    }

    private void foundWithout(OperatedMachine silent) {
        world.running().forEach(machine -> requireNonNull(machine.transport).assumeEmpty(silent));
    }

    /** A member with few or no entries must follow its group after the replacement of all other members. */
    private void replaceAllBut(OperatedMachine lagging) {
        world.events.add("all others replaced");
        if (random.chance(0.7)) {
            lagging.restart();
            long index = random.between(1, 4);
            killWhen(lagging, () -> lagging.status().appliedIndex() >= index);
        }
        List<OperatedMachine> added = world.machines.subList(3, 5);
        for (int i = 0; i < added.size(); i++) {
            if (random.chance(0.5)) {
                compactLogs();
            }
            replace(world.machines.get(i), added.get(i));
        }
        added.stream().filter(machine -> random.chance(0.7)).forEach(OperatedMachine::restart);
        lagging.restart();
        // Further commands would cause a snapshot, which can hide a stalled replication.
        world.require(world.awaitIdle(15_000, () -> Production.isReady(lagging)), "Healing", lagging + " is not ready");
        requireService(world.machines.subList(2, 5));
    }

    /** A catch-up is often shorter than a step of the time. */
    private void killWhen(OperatedMachine machine, BooleanSupplier condition) {
        world.watchEvent = () -> {
            if (machine.node != null && condition.getAsBoolean()) {
                machine.kill();
            }
        };
        world.require(world.await(15_000, () -> machine.node == null), "Healing", machine + " does not catch up");
        world.watchEvent = () -> {};
    }

    /** The only member with the data is down while the others bootstrap a second group. It must keep that data. */
    private void bootstrapWithout(OperatedMachine survivor) {
        world.events.add("second group without an identity");
        world.await(1_000, () -> false);
        survivor.kill();
        erase(world.machines.get(1));
        world.machines.get(2).restart();
        foundWithout(survivor);
        requireService(world.machines.subList(1, 3));
        for (int i = random.below(3); i > 0; i--) {
            replace(world.machines.get(i), world.machines.get(i + 2));
        }
        world.pause();
        compactLogs();
        survivor.restart();
        world.await(5_000, () -> false);
    }

    private void replace(OperatedMachine old, OperatedMachine added) {
        join(added);
        NodeId leaving = NodeId.of(old.number);
        MembershipChange change = MembershipChange.of(
                new MembershipStep.Replace(NodeId.of(added.number), MemberInfo.at(added.address()), leaving));
        // The leader rejects a change while its previous membership is not committed.
        for (int left = 5; left > 0 && !old.members().isMember(NodeId.of(added.number)); left--) {
            world.await(10_000, requireNonNull(old.node).changeMembership(change, Duration.ofSeconds(10))::isDone);
            world.await(100, () -> false);
        }
        requireService(List.of(added));
        world.require(
                world.await(10_000, () -> !added.members().isMember(leaving)), "Healing", old + " stays a member");
        world.await(500, () -> false);
        old.kill();
        requireService(world.running());
    }

    private static void join(OperatedMachine added) {
        added.settings = builder -> builder.self(added.number, added.address()).join();
        added.restart();
    }

    private void compactLogs() {
        // A snapshot keeps the last entries in the log.
        world.serving();
        world.serving();
        world.running()
                .forEach(machine ->
                        world.await(5_000, requireNonNull(machine.node).takeSnapshot()::isDone));
    }

    private void requireService(List<OperatedMachine> machines) {
        world.requireService(machines, "Healing");
    }

    private void runRandomSteps() {
        int seeding = random.below(4);
        for (OperatedMachine machine : world.machines.subList(0, size)) {
            if (seeding == 0 || (seeding == 1 && random.chance(0.5))) {
                seeds.put(machine, seeding == 0 ? backups.get(0) : random.pick(backups));
            }
            configure(machine, world.machines.subList(0, size));
        }
        for (int steps = size + 2 + random.below(9); steps > 0; steps--) {
            List<OperatedMachine> all = world.machines.subList(0, size);
            List<OperatedMachine> down =
                    all.stream().filter(machine -> machine.node == null).toList();
            act(random.pick(down.isEmpty() || random.chance(0.4) ? all : down));
            world.pause();
            if (random.chance(0.4)) {
                world.await(3_500, () -> false);
            }
        }
        world.partition(false);
        world.machines.subList(0, size).stream()
                .filter(machine -> machine.node == null)
                .forEach(OperatedMachine::restart);
        if (erases && random.chance(0.5)) {
            // Random steps rarely erase a majority of the first members at once.
            world.await(4_000, () -> false);
            world.machines.subList(0, firstSize / 2 + 1).forEach(this::erase);
        }
        world.await(8_000, () -> false);
        Map<OperatedMachine, Long> serving = world.serving();
        serving.forEach((one, first) -> serving.forEach((other, second) -> world.require(
                world.history.areOnOnePath(first, second)
                        || world.mayMix
                        || !one.named.contains(other.address())
                        || !other.named.contains(one.address()),
                "NoSplitBrain",
                one + " and " + other + " name each other, and serve different histories")));
        world.machines.forEach(world::checkFailure);
        boolean flawless =
                seeding != 1 && edited.isEmpty() && world.machines.stream().noneMatch(machine -> machine.wasErased);
        world.require(!flawless || !serving.isEmpty(), "Liveness", "no node serves");
    }

    private void act(OperatedMachine machine) {
        int choice = random.below(10);
        if (machine.node == null && choice < 8) {
            machine.restart();
        } else if (choice < 2 && erases) {
            erase(machine);
        } else if (choice < 4 && editsLists) {
            editLists(machine);
        } else if (choice < 6 && size < OperatedWorld.MACHINES && machine.runs() && machine.hasEntries()) {
            OperatedMachine added = world.machines.get(size++);
            join(added);
            MembershipStep step = new MembershipStep.AddVoter(NodeId.of(added.number), MemberInfo.at(added.address()));
            requireNonNull(machine.node).changeMembership(MembershipChange.of(step), Duration.ofSeconds(5));
        } else if (choice == 9) {
            world.partition(!world.isPartitioned());
        } else {
            machine.kill();
        }
    }

    private void erase(OperatedMachine machine) {
        NodeId id = NodeId.of(machine.number);
        RaftStatus data = machine.data();
        for (OperatedMachine other : world.machines) {
            world.mayMix |= data != null
                    && data.term() > 0
                    && other != machine
                    && other.hasEntries()
                    && machine.members().isMember(NodeId.of(other.number))
                    && !knowsFolder(other, id);
        }
        world.mayFork |= world.mayMix;
        applied.remove(machine);
        machine.erase();
        machine.restart();
    }

    private static boolean knowsFolder(OperatedMachine machine, NodeId id) {
        RaftStatus data = requireNonNull(machine.data());
        return machine.members().infoOf(id).incarnation() != 0
                && data.membership().index() <= data.commitIndex();
    }

    private void editLists(OperatedMachine machine) {
        if (random.chance(0.7)) {
            size = Math.min(OperatedWorld.MACHINES, size + 2);
            world.machines.subList(0, size).forEach(each -> configure(each, world.machines.subList(0, size)));
            if (random.chance(0.5)) {
                world.machines.forEach(OperatedMachine::kill);
            }
        } else {
            configure(
                    machine,
                    world.machines.stream()
                            .filter(other -> other == machine || random.chance(0.4))
                            .toList());
        }
        machine.kill();
    }

    private void configure(OperatedMachine machine, List<OperatedMachine> list) {
        if (!list.equals(world.machines.subList(0, firstSize))) {
            edited.add(machine);
        }
        machine.settings = builder -> {
            builder.self(machine.number, machine.address());
            list.stream().filter(peer -> peer != machine).forEach(peer -> builder.peer(peer.number, peer.address()));
            if (seeds.containsKey(machine) && !machine.hasEntries()) {
                builder.initialState(seeds.get(machine));
            }
        };
    }

    /** A snapshot of another group would erase the data of a node without applying a command out of order. */
    private void watchFolders() {
        for (OperatedMachine machine : world.machines) {
            long latest = machine.state.latest;
            Long before = latest > 0 ? applied.put(machine, latest) : null;
            if (before != null && !world.history.areOnOnePath(before, latest)) {
                world.require(world.mayMix, "SeparateHistories", machine + " has the state of another history");
            }
        }
    }

    /** A second group can start if all of its first members are empty, and no member of the first one prevents it. */
    private void watchLimits() {
        for (OperatedMachine machine : world.machines) {
            if (!world.mayFork
                    && (machine.wasErased || edited.contains(machine))
                    && machine.runs()
                    && !machine.hasEntries()
                    && !machine.members().isNone()
                    && world.founding.missing(machine).isEmpty()) {
                world.mayFork = world.running().stream().noneMatch(other -> prevents(other, machine));
            }
        }
    }

    private static boolean prevents(OperatedMachine survivor, OperatedMachine empty) {
        NodeId id = NodeId.of(empty.number);
        return survivor.isolated == empty.isolated
                && survivor.hasEntries()
                && knowsFolder(survivor, NodeId.of(survivor.number))
                && ((empty.wasErased && knowsFolder(survivor, id))
                        || (empty.members().isMember(NodeId.of(survivor.number))
                                && !survivor.members().isMember(id)));
    }
}
