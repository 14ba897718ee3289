package io.jangada.coordination.simulation;

import static io.jangada.coordination.simulation.VirtualGroup.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.Timers;
import io.jangada.coordination.client.Claim;
import io.jangada.coordination.client.ClientTimes;
import io.jangada.coordination.state.GroupRequest;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.seeds.Seeds;
import io.jangada.storage.PortableSnapshot;
import io.jangada.testkit.virtual.VirtualProcess;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The promises of locks, counters and maps under faults. All times are virtual. */
final class CoordinationSimulationTest {
    private static final ClientTimes DEFAULT =
            new ClientTimes(Duration.ofSeconds(10), Duration.ofSeconds(10), Duration.ZERO);
    private static final long SECOND = 1_000 * MILLI;

    private final HolderLedger ledger = new HolderLedger();

    @Test
    void thePromisesHoldUnderFaults() {
        int seeds = Seeds.count(30);
        long lost = 0;
        long repeated = 0;
        int grants = 0;
        int losses = 0;
        int restores = 0;
        int lostGroups = 0;
        int closes = 0;
        int repeats = 0;
        for (long seed = 1; seed <= seeds; seed++) {
            ChaosRun run = passed(seed);
            lost += run.group.network.lost();
            repeated += run.group.network.repeated();
            grants += run.ledger.grants;
            losses += run.ledger.losses;
            restores += run.restores;
            lostGroups += run.lostGroups;
            closes += run.closesUnderHolders;
            repeats += run.ledger.repeatedReleases;
        }
        assertThat(List.of(lost, repeated)).as("lost and repeated messages").doesNotContain(0L);
        if (Seeds.isSample()) {
            return;
        }
        assertThat(grants).isGreaterThan(50 * seeds);
        assertThat(losses).isGreaterThan(seeds);
        assertThat(restores).isGreaterThan(seeds / 6);
        assertThat(List.of(lostGroups, closes, repeats)).allMatch(count -> count > seeds / 6);
    }

    @Test
    void noNumberReturnsAndNoLockHasTwoHoldersAcrossRestores() {
        Set<String> events = new TreeSet<>();
        for (long seed = 1; seed <= Seeds.count(8); seed++) {
            RestoreRun run = new RestoreRun(seed);
            assertThat(run.run()).as("seed %d", seed).isEmpty();
            events.addAll(run.events);
        }
        if (!Seeds.isSample()) {
            assertThat(events).contains("rollback", "recovery", "further restore");
        }
    }

    @Test
    @Tag("long")
    void manyFreshSeeds() {
        long first = Long.getLong("sim.from", System.currentTimeMillis());
        LongStream.range(first, first + Long.getLong("sim.count", Seeds.count(3_000)))
                .forEach(seed -> {
                    passed(seed);
                    assertThat(new RestoreRun(seed).run())
                            .as("-Dsim.from=%d", seed)
                            .isEmpty();
                });
    }

    private static ChaosRun passed(long seed) {
        ChaosRun run = new ChaosRun(seed);
        try {
            assertThat(run.run()).as("violations").isEmpty();
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError("-Dsim.from=" + seed + ": " + e, e);
        }
        return run;
    }

    @Test
    void aSeedRepeatsItsRun() {
        ChaosRun first = new ChaosRun(7);
        ChaosRun second = new ChaosRun(7);
        first.run();
        second.run();
        assertThat(second.history).isEqualTo(first.history).isNotEmpty();
    }

    private List<VirtualInstance> start(VirtualGroup group) {
        List<VirtualInstance> instances = new ArrayList<>();
        for (int number = 1; number <= 3; number++) {
            VirtualProcess process = new VirtualProcess(group.time);
            process.shiftWallClock(group.chance.between(-200_000, 200_000));
            instances.add(new VirtualInstance(group, number, process, DEFAULT, ledger));
        }
        group.network.runFor(5 * SECOND + group.chance.between(0, 3 * SECOND));
        return instances;
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void aChangeOfTheLeaderLosesNoLock(long seed) {
        VirtualGroup group = new VirtualGroup(seed);
        List<VirtualInstance> instances = start(group);
        List<Claim> claims = instances.stream()
                .map(instance ->
                        instance.claim("lock" + instance.number, 1, true).claim())
                .toList();
        group.network.runFor(SECOND);
        for (int round = 0; round < 10; round++) {
            VirtualGroup.Member leader = group.leader().orElseThrow();
            leader.process.pause(3 * SECOND);
            group.network.runFor(4 * SECOND + group.chance.between(0, 3 * SECOND));
            assertThat(group.leader().orElseThrow().number).isNotEqualTo(leader.number);
        }
        assertThat(claims).allMatch(Claim::isValid);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    void theLockOfADeadHolderMovesAfterItsTimeToLive(long seed) {
        VirtualGroup group = new VirtualGroup(seed);
        List<VirtualInstance> instances = new ArrayList<>(start(group));
        // The holder leads the group in each second seed, so that an election comes first.
        VirtualInstance holder = instances.remove((group.leader().orElseThrow().number - 1 + (int) (seed % 2)) % 3);
        holder.claim("job", 1, true);
        group.network.runFor(SECOND);
        Claim next = instances.get(0).claim("job", 1, true).claim();
        holder.process.kill();
        group.network.runFor(7 * SECOND);
        assertThat(next.isValid()).isFalse();
        group.network.runFor(4 * SECOND);
        assertThat(next.isValid()).isTrue();
    }

    /** Counts the entries of the log, which has the renewals and the times of the leader. */
    @Test
    void holdersAndWaitersAddNoEntries() {
        long[] entries = new long[2];
        for (int busy = 0; busy < 2; busy++) {
            VirtualGroup group = new VirtualGroup(1);
            List<VirtualInstance> instances = start(group);
            for (int i = 0; i < busy * 1_000; i++) {
                instances.get(i % 3).claim("lock" + i / 2, 1, true);
            }
            group.network.runFor(5 * SECOND);
            long before = group.member(1).local.status().appliedIndex();
            group.network.runFor(60 * SECOND);
            entries[busy] = group.member(1).local.status().appliedIndex() - before;
        }
        assertThat(ledger.grants).isEqualTo(500);
        assertThat(entries[1]).isBetween(entries[0] * 9 / 10, entries[0] * 11 / 10);
    }

    @Test
    void aWaiterGetsTheLockWithTheReleaseAndNotWithATimer() {
        VirtualGroup group = new VirtualGroup(1);
        List<VirtualInstance> instances = start(group);
        VirtualProcess outside = new VirtualProcess(group.time);
        List<VirtualInstance> pair = List.of(instances.get(0), new VirtualInstance(group, 4, outside, DEFAULT, ledger));
        HolderLedger.Holder holder = pair.get(0).claim("lock", 1, true);
        for (int round = 1; round <= 20; round++) {
            group.network.runFor(100 * MILLI);
            HolderLedger.Holder next = pair.get(round % 2).claim("lock", 1, true);
            group.network.runFor(group.chance.between(100 * MILLI, SECOND));
            assertThat(next.claim().isValid()).isFalse();
            ledger.released(holder);
            pair.get((round + 1) % 2).client.release(holder.claim());
            group.network.runFor(80 * MILLI);
            assertThat(next.claim().isValid()).as("round %d", round).isTrue();
            holder = next;
        }
    }

    @Test
    void aListenerOnALaggingMemberGetsNoReplacedValue() {
        VirtualGroup group = new VirtualGroup(1);
        List<VirtualInstance> instances = start(group);
        List<String> heard = new ArrayList<>();
        for (String value : List.of("old", "current")) {
            instances.get(0).client.command(new GroupRequest.Put("map", "key", false, null, value, 0, Timers.NEVER));
            group.network.runFor(5 * SECOND);
            group.network.isolate(NodeId.of(3));
        }
        instances.get(2).client.listen("map", (key, value) -> heard.add(value), Runnable::run);
        group.network.runFor(SECOND);
        group.network.heal(NodeId.of(3));
        group.network.runFor(10 * SECOND);
        assertThat(heard).containsExactly("current");
    }

    @Test
    void anOutageDoesNotEndTheWaitOfANewGroup() {
        VirtualGroup group = new VirtualGroup(1);
        group.newGroupWait = Duration.ofMinutes(1);
        start(group);
        ClientTimes times = new ClientTimes(group.newGroupWait, Duration.ofSeconds(1), Duration.ZERO);
        VirtualInstance remote = new VirtualInstance(group, 4, new VirtualProcess(group.time), times, ledger);
        Claim claim = remote.claim("lock", 1, true).claim();
        group.network.runFor(SECOND);
        group.network.isolate(NodeId.of(4));
        group.network.runFor(25 * SECOND);
        group.network.heal(NodeId.of(4));

        group.network.runFor(20 * SECOND);
        assertThat(claim.isValid()).isFalse();
        group.network.runFor(20 * SECOND);
        assertThat(claim.isValid()).isTrue();
    }

    @Test
    void aRemoteClientGetsNoLockThatCanOutlastTheWaitOfANewGroup() {
        VirtualGroup group = new VirtualGroup(1);
        group.newGroupWait = DEFAULT.timeToLive();
        start(group);
        ClientTimes times = new ClientTimes(Duration.ofMinutes(2), Duration.ofSeconds(10), Duration.ZERO);
        VirtualInstance remote = new VirtualInstance(group, 4, new VirtualProcess(group.time), times, ledger);
        Claim claim = remote.claim("lock", 1, true).claim();
        group.network.runFor(150 * SECOND);
        group.network.isolate(NodeId.of(4));
        group.lose();
        assertLockMovesAfterItsLoss(group, claim, start(group).get(0));
        assertThat(remote.client.figures().problem()).contains("timeToLive is PT2M", "newGroupWait");

        group.lose();
        group.newGroupWait = times.timeToLive();
        start(group);
        group.network.heal(NodeId.of(4));
        group.network.runFor(180 * SECOND);
        assertThat(remote.client.figures().problem()).isNull();
    }

    private Claim holdWithLongLease(VirtualGroup group) {
        ClientTimes times = new ClientTimes(Duration.ofMinutes(2), Duration.ofSeconds(10), Duration.ZERO);
        VirtualInstance remote = new VirtualInstance(group, 4, new VirtualProcess(group.time), times, ledger);
        Claim claim = remote.claim("lock", 1, true).claim();
        group.network.runFor(group.chance.between(SECOND, 4 * SECOND));
        assertThat(claim.isValid()).isTrue();
        return claim;
    }

    private static void assertLockMovesAfterItsLoss(VirtualGroup group, Claim held, VirtualInstance waiter) {
        Claim next = waiter.claim("lock", 1, true).claim();
        for (int seconds = 0; seconds < 150 && !next.isValid(); seconds++) {
            group.network.runFor(SECOND);
        }
        assertThat(next.isValid()).isTrue();
        assertThat(held.isValid()).as("two holders").isFalse();
    }

    private static InputStream backUp(VirtualGroup group) throws IOException {
        VirtualGroup.Member leader = group.leader().orElseThrow();
        CompletableFuture<SnapshotMeta> taken = leader.local.takeSnapshot();
        group.network.runFor(SECOND);
        try (InputStream exported = PortableSnapshot.export(leader.snapshots, taken.join())) {
            return new ByteArrayInputStream(exported.readAllBytes());
        }
    }

    private static void restore(VirtualGroup group, InputStream backup) {
        VirtualGroup.Member leader = group.leader().orElseThrow();
        CompletableFuture<?> restored = leader.local
                .restore(PortableSnapshot.asBackup(backup), Runnable::run, Duration.ofSeconds(3))
                .future();
        group.network.runFor(5 * SECOND);
        assertThat(restored).isCompleted();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void aClientWithAShortLeaseDoesNotEndTheWaitAfterARestore(long seed) throws IOException {
        VirtualGroup group = new VirtualGroup(seed);
        for (int number = 1; number <= 3; number++) {
            group.start(number, new VirtualProcess(group.time));
        }
        ClientTimes times = new ClientTimes(Duration.ofSeconds(1), DEFAULT.requestTimeout(), Duration.ZERO);
        VirtualInstance remote = new VirtualInstance(group, 5, new VirtualProcess(group.time), times, ledger);
        group.network.runFor(5 * SECOND);
        InputStream backup = backUp(group);
        group.lose();
        start(group);
        Claim held = holdWithLongLease(group);
        group.network.isolate(NodeId.of(4));
        restore(group, backup);
        assertLockMovesAfterItsLoss(group, held, remote);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aRestoreWaitsForAnUnreachableHolderThatTheBackupLacks(long seed) throws IOException {
        VirtualGroup group = new VirtualGroup(seed);
        List<VirtualInstance> instances = start(group);
        InputStream backup = backUp(group);
        Claim held = holdWithLongLease(group);
        group.network.isolate(NodeId.of(4));
        restore(group, backup);
        assertThat(instances)
                .allSatisfy(instance ->
                        assertThat(instance.client.figures().problem()).contains("new or restored"));
        assertLockMovesAfterItsLoss(group, held, instances.get(0));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aHolderWithALongLeaseNoticesANewGroupDuringItsWait(long seed) {
        VirtualGroup group = new VirtualGroup(seed);
        start(group);
        Claim held = holdWithLongLease(group);
        group.lose();
        group.newGroupWait = DEFAULT.timeToLive();
        assertLockMovesAfterItsLoss(group, held, start(group).get(0));
    }
}
