package io.jangada;

import static java.util.Objects.requireNonNull;

import io.jangada.core.RaftStatus;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.testkit.sim.SimRandom;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An operator who gives all instances one list of addresses, edits it, and follows the advice of waiting instances. */
final class OperatorWithList {
    private static final Pattern RECOVERY = Pattern.compile("recovery code (\\S+)");

    private final OperatedWorld world;
    private final SimRandom random;
    private final @Nullable Path backup;

    /** A careful operator erases a disk only while all instances are ready, and never mistypes a list. */
    private final boolean careful;

    /** The version of the settings with which each machine runs. */
    private final Map<OperatedMachine, Integer> deployed = new HashMap<>();

    /** The machines whose removal is complete, and which the current settings still remove. */
    private final Set<OperatedMachine> gone = new HashSet<>();

    private int version;
    private int size;
    private int largest;
    private boolean moved;
    private String recovery = "";

    OperatorWithList(OperatedWorld world, List<Path> backups) {
        this.world = world;
        this.random = world.random;
        this.backup = random.chance(0.2) ? backups.get(0) : null;
        this.careful = random.chance(0.5);
        this.size = random.pick(List.of(1, 3, 3, 3, 5));
        this.largest = size;
    }

    private List<OperatedMachine> listed() {
        return world.machines.subList(0, size);
    }

    private static List<String> addresses(List<OperatedMachine> machines) {
        return machines.stream().map(OperatedMachine::address).toList();
    }

    void run() {
        world.watch = this::watch;
        for (int steps = size + 2 + random.below(10); steps > 0; steps--) {
            List<OperatedMachine> down =
                    listed().stream().filter(machine -> machine.node == null).toList();
            if (!down.isEmpty() && random.chance(0.7)) {
                deploy(random.pick(down), listed());
            } else {
                act(random.pick(world.machines.subList(0, largest)));
            }
            world.pause();
        }
        heal();
        Map<OperatedMachine, Long> serving = world.serving();
        world.machines.forEach(world::checkFailure);
        world.require(serving.keySet().containsAll(listed()), "Healing", "only " + serving.keySet() + " serve");
        long any = requireNonNull(serving.get(listed().get(0)));
        listed().forEach(machine -> world.require(
                world.history.areOnOnePath(any, machine.state.latest), "NoSplitBrain", machine + " differs"));
        world.require(
                world.history.leadsTo(backup == null ? 0 : -1, any), "OneHistory", "the initial state is missing");
    }

    private void act(OperatedMachine machine) {
        switch (random.below(12)) {
            case 0, 1, 2 -> {
                if (deployed.containsKey(machine)
                        && (!careful || gone.contains(machine) || (size >= 3 && isComplete()))) {
                    world.events.add(machine.hasEntries() ? "member erased" : "empty disk erased");
                    machine.erase();
                    machine.restart();
                }
            }
            case 3, 4 -> {
                size = random.pick(List.of(1, 3, 3, 4, 5));
                largest = Math.max(largest, size);
                version++;
                gone.clear();
            }
            case 5 -> world.partition(!world.isPartitioned());
            case 6 -> machine.kill();
            case 7 -> rollWithoutVolumes();
            case 8 -> moveAll();
            case 9 ->
                deploy(
                        machine,
                        careful
                                ? listed()
                                : listed().stream()
                                        .filter(other -> other == machine || other.number == size || random.chance(0.5))
                                        .toList());
            default -> deploy(machine, listed());
        }
    }

    private void deploy(OperatedMachine machine, List<OperatedMachine> list) {
        MemberList members = MemberList.of(addresses(list))
                .removing(addresses(world.machines.subList(size, largest)))
                .self(machine.address());
        String code = recovery;
        boolean hasMoved = moved;
        machine.settings = builder -> {
            builder.members(code.isEmpty() ? members : members.recovering(code)).membersMoved(hasMoved);
            if (backup != null) {
                builder.initialState(backup);
            }
        };
        deployed.put(machine, list.equals(listed()) ? version : -1);
        machine.restart();
    }

    private boolean isCurrent(OperatedMachine machine) {
        return deployed.getOrDefault(machine, -1) == version;
    }

    private boolean isComplete() {
        return listed().stream()
                .allMatch(machine -> isCurrent(machine)
                        && machine.runs()
                        && machine.status().ready()
                        && machine.members().equals(listed().get(0).members())
                        && machine.members().members().size() == size
                        && !machine.members().isJoint()
                        && machine.members().isVoter(machine.status().raft().leader())
                        && listed().stream().allMatch(other -> hasMemberAt(machine, other)));
    }

    /** Continues as soon as each instance reports that it is ready, as Kubernetes does. */
    private void rollWithoutVolumes() {
        if (size >= 3 && !world.isPartitioned() && isComplete()) {
            world.events.add("rolling deployment");
            for (OperatedMachine machine : listed()) {
                machine.erase();
                machine.restart();
                world.require(
                        world.await(20_000, () -> machine.status().ready()), "Healing", machine + " is not ready");
            }
        }
    }

    private void moveAll() {
        if (isComplete() && !moved && size == largest) {
            world.events.add("new addresses");
            world.machines.forEach(OperatedMachine::kill);
            world.port++;
            moved = true;
            heal();
        }
    }

    private void heal() {
        world.partition(false);
        for (int attempt = 0; attempt < 8; attempt++) {
            for (OperatedMachine machine : world.machines.subList(0, largest)) {
                if (!isCurrent(machine) || machine.node == null) {
                    deploy(machine, listed());
                    world.pause();
                }
            }
            // A node reports its leader until its election timeout.
            world.await(1_200, () -> false);
            if (world.await(12_000, this::isComplete)) {
                return;
            }
            followAdvice();
        }
        world.require(false, "Healing", "the advice has not helped");
    }

    private void followAdvice() {
        for (OperatedMachine machine : world.machines.subList(0, largest)) {
            String text = machine.status().waitingFor() + " " + machine.status().failure();
            Matcher code = RECOVERY.matcher(text);
            if (text.contains("restart it")) {
                machine.restart();
                return;
            } else if ((text.contains("move their data folders away") || text.contains("Move it away"))
                    && machine.status().raft().lastIndex() > 0) {
                world.require(world.mayFork, "Healing", machine + " reports a second group");
                machine.erase();
                return;
            } else if (code.find() && text.contains("let " + machine.address())) {
                world.require(
                        world.mayFork || (!careful && hasLostQuorum(machine.members())),
                        "Healing",
                        "a quorum has survived");
                world.events.add("recovery");
                world.mayFork = true;
                recovery = code.group(1);
                gone.clear();
                deploy(machine, listed());
                return;
            }
        }
        world.require(false, "Healing", "the group is incomplete, and no instance has advice");
    }

    private boolean hasLostQuorum(Membership members) {
        List<NodeId> folders = world.running().stream()
                .map(machine -> machine.status().raft().self())
                .toList();
        return Stream.of(members.voters(), members.outgoing())
                .anyMatch(voters -> !voters.isEmpty()
                        && voters.stream().filter(folders::contains).count() <= voters.size() / 2);
    }

    private void watch() {
        for (OperatedMachine machine : world.running()) {
            RaftStatus status = machine.status().raft();
            if (status.lastIndex() == 0) {
                world.mayFork = world.mayFork || mayBootstrapAgain(machine);
            } else if (status.leads()
                    && machine.status().ready()
                    && status.commitIndex() == status.lastIndex()
                    && !world.mayFork
                    && isSettled()) {
                checkRemovals(machine);
            }
        }
    }

    private boolean isSettled() {
        return world.now() - world.partitionedAtNanos > 4_000_000_000L;
    }

    /** While one voter has the settings that remove an address, an instance with an older list must not return. */
    private void checkRemovals(OperatedMachine leader) {
        for (OperatedMachine removed : world.machines.subList(size, largest)) {
            if (hasMemberAt(leader, removed)) {
                world.require(!gone.contains(removed), "NoUndo", removed + " has returned");
            } else if (removed.hasEntries()
                    && listed().stream()
                            .anyMatch(voter -> isCurrent(voter)
                                    && voter.runs()
                                    && voter.status().ready())) {
                world.events.add("removal");
                gone.add(removed);
            }
        }
    }

    private static boolean hasMemberAt(OperatedMachine group, OperatedMachine machine) {
        return group.members().info().values().stream()
                .anyMatch(info -> info.address().equals(machine.address()));
    }

    /** The limit of the manual: all addresses of a list are empty, and no member of an earlier group asks them. */
    private boolean mayBootstrapAgain(OperatedMachine empty) {
        List<OperatedMachine> withData = world.machines.stream()
                .filter(machine -> !machine.members().isNone())
                .toList();
        return (world.acknowledged != 0 || !withData.isEmpty())
                && withData.stream().noneMatch(machine -> empty.named.contains(machine.address()))
                && !(isSettled()
                        && withData.stream()
                                .anyMatch(machine -> machine.runs()
                                        && hasMemberAt(machine, empty)
                                        && machine.named.containsAll(empty.named)));
    }
}
