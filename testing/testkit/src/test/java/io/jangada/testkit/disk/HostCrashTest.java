package io.jangada.testkit.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.LocalNetwork;
import io.jangada.RaftHost;
import io.jangada.api.ClusterId;
import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.api.StateSnapshot;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.model.Entry;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogBase;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.step.WriteBatch;
import io.jangada.seeds.Seeds;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SharedLog;
import io.jangada.storage.SharedLogView;
import io.jangada.storage.SnapshotFiles;
import io.jangada.storage.SnapshotOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Ends a host at each disk operation while it creates, corrects, compacts, removes and restarts groups. After that,
 * each finished call must be in force, and a power failure must not change what a restart has shown.
 */
class HostCrashTest {
    private static final GroupId ALONE = new GroupId(1);
    private static final GroupId WAITING = new GroupId(2);
    private static final String ABSENT = "absent";
    private static final String REMOVED = "removed";

    @Test
    void oneSeed() throws IOException {
        endAtEachOperation(0);
    }

    @Test
    void manySeeds() throws IOException {
        for (int seed = 1; seed <= Seeds.count(10); seed++) {
            endAtEachOperation(seed);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"compacts", "takes it again", "has not committed it"})
    void aSnapshotOfAKilledProcessIsDurableBeforeAGroupNeedsIt(String need) throws IOException {
        SteppedMachine machine = new SteppedMachine(1);
        SharedLogView log = openLog(machine);
        log.write(new WriteBatch(
                1, new HardState(1, NodeId.NONE), WriteBatch.KEEP_ALL, List.of(Entry.command(1, 1, new byte[1]))));
        log.writeCheckpoint(need.equals("has not committed it") ? 0 : 1);
        log.sync();
        SnapshotFiles killed = SnapshotFiles.open(log, SnapshotOptions.DEFAULT, 0);
        SimDisk folder = machine.open(ALONE);
        failAfterRename(folder);
        assertThatThrownBy(() -> take(killed)).hasStackTraceContaining("SYNC_DIRECTORY");
        machine.kill();
        folder.setFaults(Faults.NONE);

        log = openLog(machine);
        SnapshotFiles snapshots = SnapshotFiles.open(log, SnapshotOptions.DEFAULT, 0);
        assertThat(snapshots.newest()).isPresent();
        if (need.equals("compacts")) {
            log.write(new WriteBatch(1, null, new LogBase(1, 1, false), WriteBatch.KEEP_ALL, List.of()));
        } else if (need.equals("takes it again")) {
            take(snapshots);
        }
        machine.cutPower(Survival.NOTHING);

        assertThat(SnapshotFiles.open(openLog(machine), SnapshotOptions.DEFAULT, 0)
                        .newest())
                .isPresent();
    }

    @Test
    void theMembersFileOfAKilledProcessIsDurableBeforeItReplacesTheListedMembers() throws IOException {
        SteppedMachine machine = new SteppedMachine(1);
        RaftHost host = machine.host(1, new LocalNetwork()).start();
        try (RaftNode<Integer> node =
                host.group(ALONE, new SteppedMachine.Counter()).start()) {
            machine.await(node.propose(new byte[1]));
            machine.await(node.takeSnapshot());
            machine.run(100);
        }
        SimDisk folder = machine.open(ALONE);
        failAfterRename(folder);
        assertThatThrownBy(host.group(ALONE, new SteppedMachine.Counter()).membership(identified(1))::start)
                .hasStackTraceContaining("SYNC_DIRECTORY");
        machine.kill();
        folder.setFaults(Faults.NONE);

        machine.host(1, new LocalNetwork())
                .start()
                .group(ALONE, new SteppedMachine.Counter())
                .start();
        assertThat(folder.list()).contains("MEMBERS");
        machine.cutPower(Survival.NOTHING);

        assertThat(folder.list()).as("after the power failure").contains("MEMBERS");
    }

    private static void failAfterRename(SimDisk folder) {
        folder.setFaults((operation, number, file) -> {
            if (operation == DiskOperation.RENAME) {
                folder.setFaults(Faults.powerFailureAfter(number));
            }
        });
    }

    private static SharedLogView openLog(SteppedMachine machine) throws IOException {
        LogOptions options = new LogOptions(64 << 10, 4 << 10, 0, machine::newIncarnation, Runnable::run, 0);
        return SharedLog.open(machine.openLog(), new LogIdentity(new ClusterId(1), NodeId.of(1)), options)
                .open(ALONE, machine.open(ALONE));
    }

    private static void take(SnapshotFiles snapshots) throws IOException {
        snapshots.take(1, 1, new MembershipAt(0, voters(1)), StateSnapshot.of(new byte[1]));
    }

    private static void endAtEachOperation(int seed) throws IOException {
        boolean finished = false;
        for (int operation = 0; !finished; operation++) {
            for (boolean killed : new boolean[] {true, false}) {
                finished = new Run(seed * 1_000L + operation).endAfter(operation, killed);
            }
        }
    }

    private static Membership voters(int count) {
        return Membership.ofVoters(
                IntStream.rangeClosed(1, count).mapToObj(NodeId::of).toArray(NodeId[]::new));
    }

    /** A host stores members with an identity in a file. */
    private static Membership identified(int count) {
        return new Membership(voters(count).voters(), List.of(), List.of(), new TreeMap<>(), new TreeMap<>(), 9);
    }

    private static final class Run {
        private final long seed;
        private final SteppedMachine machine;
        /** The state of the waiting group after the last finished call, and after the interrupted one. */
        private final List<Object> allowed = new ArrayList<>(List.of(ABSENT));

        private int commands;

        Run(long seed) {
            this.seed = seed;
            this.machine = new SteppedMachine(seed);
        }

        private RaftHost host() throws IOException {
            return machine.host(1, new LocalNetwork()).segmentBytes(64 << 10).start();
        }

        /** Returns whether the script needs no more than this number of operations. */
        boolean endAfter(int operations, boolean killed) throws IOException {
            machine.failAfter(operations);
            try {
                script();
            } catch (Exception e) {
                assertThat(machine.operations).as("%s", e).hasValueGreaterThan(operations);
            }
            boolean finished = machine.operations.get() <= operations;
            Random random = new Random(machine.newSeed());
            machine.kill();
            if (!killed) {
                machine.cutPower(Survival.random(random));
                machine.failAfter(random.nextInt(20));
                try {
                    host();
                } catch (IOException e) {
                    assertThat(e).hasStackTraceContaining("the power fails");
                }
                machine.cutPower(Survival.random(random));
            }
            check();
            machine.cutPower(Survival.NOTHING);
            check();
            return finished;
        }

        private void script() throws Exception {
            RaftHost first = host();
            RaftNode<Integer> node = startAlone(first);
            commands = machine.await(node.propose(new byte[1]));
            machine.run(30);
            machine.await(node.takeSnapshot());
            machine.run(5);
            startWaiting(first, voters(2));
            change(ABSENT, () -> first.discard(WAITING));
            startWaiting(first, voters(3));
            first.close();

            RaftHost second = host();
            startAlone(second);
            for (Membership corrected : List.of(voters(4), identified(5), voters(6))) {
                startWaiting(second, corrected);
            }
            change(REMOVED, () -> second.remove(WAITING));
            change(
                    Membership.NONE,
                    second.group(WAITING, new SteppedMachine.Counter()).join()::start);
        }

        private static RaftNode<Integer> startAlone(RaftHost host) throws IOException {
            return host.group(ALONE, new SteppedMachine.Counter())
                    .snapshotLimits(SnapshotLimits.DEFAULT.withTrailingEntries(0))
                    .start();
        }

        private void startWaiting(RaftHost host, Membership members) throws Exception {
            change(members, host.group(WAITING, new SteppedMachine.Counter()).membership(members)::start)
                    .close();
        }

        private <T> T change(Object state, Callable<T> call) throws Exception {
            allowed.add(state);
            T result = call.call();
            allowed.remove(0);
            return result;
        }

        private void check() throws IOException {
            RaftHost host = host();
            Object found = host.hasRemoved(WAITING) ? REMOVED : ABSENT;
            if (host.groups().contains(WAITING)) {
                found = host.group(WAITING, new SteppedMachine.Counter())
                        .start()
                        .status()
                        .raft()
                        .currentMembership();
            }
            assertThat(allowed).as("seed %d", seed).contains(found);
            allowed.retainAll(List.of(found));
            assertThat(commands == 0 || host.groups().contains(ALONE))
                    .as("seed %d", seed)
                    .isTrue();
            int count = machine.await(startAlone(host).propose(new byte[1]));
            assertThat(count).as("seed %d", seed).isBetween(commands + 1, Math.max(2, commands + 1));
            commands = count;
            machine.run(5);
        }
    }
}
