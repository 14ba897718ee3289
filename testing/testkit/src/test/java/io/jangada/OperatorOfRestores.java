package io.jangada;

import static java.util.Objects.requireNonNull;

import io.jangada.api.StateSnapshot;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.storage.ForcedMembership;
import io.jangada.storage.PortableSnapshot;
import io.jangada.testkit.sim.SimRandom;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An operator who restores any earlier backup and recovers from lost majorities, again and again. One clock is wrong,
 * and members fail while an epoch starts. {@link OperatedWorld#nextEpoch} checks that no number returns.
 */
final class OperatorOfRestores {
    private static final Pattern FILE = Pattern.compile("RECOVER-\\w+");
    private static final List<Long> CLOCK_ERRORS = List.of(-86_400_000L, -3_600_000L, 0L, 3_600_000L, 86_400_000L);

    private final OperatedWorld world;
    private final SimRandom random;
    private final boolean listed;
    private final List<OperatedMachine> all;
    private final List<Path> backups = new ArrayList<>();
    private final List<Path> used = new ArrayList<>();

    /** The machines of the current group. With ids, a recovery leaves fewer. */
    private List<OperatedMachine> members;

    OperatorOfRestores(OperatedWorld world) {
        this.world = world;
        this.random = world.random;
        this.listed = random.chance(0.5);
        this.all = world.machines.subList(0, random.pick(List.of(1, 3, 3, 3, 5)));
        this.members = all;
    }

    void run() throws IOException {
        try {
            all.forEach(machine -> machine.settings = builder -> nameMembers(machine, builder));
            all.forEach(OperatedMachine::restart);
            serve();
            backUp();
            for (int steps = 2 + random.below(3); steps > 0; steps--) {
                if (members.size() < 3 || random.chance(0.7)) {
                    restore(steps == 1);
                } else {
                    recover(fallBehind(), steps == 1);
                }
                serve();
                backUp();
            }
            all.forEach(world::checkFailure);
        } finally {
            for (Path backup : backups) {
                Files.delete(backup);
            }
        }
    }

    private void nameMembers(OperatedMachine machine, Jangada<?> builder) {
        if (listed) {
            List<String> addresses = all.stream().map(OperatedMachine::address).toList();
            builder.members(MemberList.of(addresses).self(machine.address()));
        } else {
            builder.self(machine.id, machine.address());
            all.stream().filter(other -> other != machine).forEach(other -> builder.peer(other.id, other.address()));
        }
    }

    private void serve() {
        world.require(
                world.await(30_000, () -> members.stream().allMatch(this::isReady)),
                "HealthyGroupServes",
                "not all of " + members + " are ready");
        world.requireService(members, "HealthyGroupServes");
    }

    private boolean isReady(OperatedMachine machine) {
        return machine.runs()
                && machine.status().ready()
                && machine.members().voters().size() == members.size();
    }

    /** Saves a backup, after which the group uses further indexes and terms. */
    private void backUp() throws IOException {
        long command = random.pick(members).state.latest;
        Path file = Files.createTempFile("state" + command + "-", null);
        backups.add(file);
        LogPosition position = world.history.positionOf(command);
        PortableSnapshot.write(StateSnapshot.of(OperatedHistory.bytesOf(command)), position, file);
        members.stream().filter(machine -> random.chance(0.5)).forEach(OperatedMachine::restart);
        serve();
    }

    private void restore(boolean last) throws IOException {
        Path backup = random.pick(random.chance(0.5) && !used.isEmpty() ? used : backups);
        world.events.add(used.contains(backup) ? "one backup twice" : "restore");
        used.add(backup);
        all.forEach(OperatedMachine::erase);
        world.nextEpoch();
        members = all;
        all.forEach(machine -> machine.clockErrorMillis = 0);
        if (all.size() > 1) {
            random.pick(all).clockErrorMillis = random.pick(CLOCK_ERRORS);
        }
        for (OperatedMachine machine : all) {
            machine.settings = builder -> nameMembers(machine, builder.initialState(backup));
            machine.digestNanos = random.pick(List.of(0L, 0L, 100_000_000L, 1_500_000_000L));
            machine.restart();
        }
        if (all.size() > 1 && random.chance(0.3)) {
            OperatedMachine survivor = random.pick(all);
            awaitRandomPhase(survivor);
            survivor.kill();
            world.await(3_000, () -> false);
            if (survivor.hasEntries()) {
                world.events.add("recovery during the start of an epoch");
                recover(survivor, last);
            } else {
                survivor.restart();
            }
        } else {
            disturb();
        }
        all.forEach(machine -> machine.digestNanos = 0);
    }

    /** Runs until a machine has one of the few entries before the start of an epoch, or has entered it. */
    private void awaitRandomPhase(OperatedMachine machine) {
        int entries = 1 + random.below(5);
        world.await(10_000, () -> {
            var status = machine.status().raft();
            return status.lastIndex() - status.snapshotIndex() >= entries;
        });
    }

    /** Restarts or isolates members while the epoch starts. */
    private void disturb() {
        awaitRandomPhase(random.pick(members));
        for (int faults = random.below(4); faults > 0; faults--) {
            if (random.chance(0.5)) {
                random.pick(members).restart();
            } else {
                random.pick(members).isolated = true;
            }
            world.await(random.between(0, random.pick(List.of(40L, 2_000L))), () -> false);
        }
        world.partition(false);
    }

    /** Returns a member that has missed commands. */
    private OperatedMachine fallBehind() {
        OperatedMachine survivor = random.pick(members);
        survivor.kill();
        world.requireService(members.stream().filter(other -> other != survivor).toList(), "HealthyGroupServes");
        return survivor;
    }

    /** The clock of an only voter is the majority. If it is wrong, a later restore can have lower numbers. */
    private void recover(OperatedMachine survivor, boolean last) throws IOException {
        world.events.add("recovery");
        members.stream().filter(other -> other != survivor).forEach(OperatedMachine::erase);
        world.nextEpoch();
        survivor.clockErrorMillis = last && used.isEmpty() ? random.pick(CLOCK_ERRORS) : 0;
        members = List.of(survivor);
        if (listed) {
            survivor.restart();
            Matcher file = FILE.matcher("");
            world.require(
                    world.await(
                            20_000,
                            () -> file.reset(String.valueOf(survivor.status().waitingFor()))
                                    .find()),
                    "Healing",
                    "the survivor has no advice");
            survivor.disk.replace(file.group(), new byte[0]);
            serve();
            members = all;
            all.stream().filter(other -> other != survivor).forEach(OperatedMachine::restart);
        } else {
            ForcedMembership.Survivor log = ForcedMembership.describe(survivor.disk);
            Membership alone = ForcedMembership.only(
                    requireNonNull(log.membership()).membership(), List.of(NodeId.of(survivor.id)));
            ForcedMembership.append(survivor.disk, survivor.logOptions(), alone, log.nextTerm());
            survivor.restart();
            disturb();
        }
    }
}
