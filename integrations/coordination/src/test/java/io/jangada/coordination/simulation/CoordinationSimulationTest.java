package io.jangada.coordination.simulation;

import static io.jangada.coordination.simulation.VirtualGroup.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.Timers;
import io.jangada.coordination.client.Claim;
import io.jangada.coordination.client.ClientTimes;
import io.jangada.coordination.state.GroupRequest;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.seeds.Seeds;
import io.jangada.storage.PortableSnapshot;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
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
        int seeds =
                Integer.getInteger("coordination.seeds", Seeds.count(Boolean.getBoolean("jangada.long") ? 3_000 : 30));
        int grants = 0;
        int losses = 0;
        int restores = 0;
        int lostGroups = 0;
        int closes = 0;
        int repeats = 0;
        for (long seed = 1; seed <= seeds; seed++) {
            ChaosRun run = new ChaosRun(seed);
            assertThat(run.run()).as("violations of seed %d", seed).isEmpty();
            grants += run.ledger.grants;
            losses += run.ledger.losses;
            restores += run.restores;
            lostGroups += run.lostGroups;
            closes += run.closesUnderHolders;
            repeats += run.ledger.repeatedReleases;
        }
        if (Seeds.isSample()) {
            return;
        }
        assertThat(grants).isGreaterThan(50 * seeds);
        assertThat(losses).isGreaterThan(seeds);
        assertThat(restores).isGreaterThan(seeds / 6);
        assertThat(List.of(lostGroups, closes, repeats)).allMatch(count -> count > seeds / 6);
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
            VirtualProcess process = new VirtualProcess(group.time, 1, true);
            process.wallOffsetMillis += group.chance.between(-200_000, 200_000);
            instances.add(new VirtualInstance(group, number, process, DEFAULT, ledger));
        }
        run(group, 5 * SECOND + group.chance.between(0, 3 * SECOND));
        return instances;
    }

    private static void run(VirtualGroup group, long nanos) {
        long end = group.time.now() + nanos;
        group.time.at(end, () -> {});
        while (group.time.now() < end) {
            group.time.runNext();
        }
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
        run(group, SECOND);
        for (int round = 0; round < 10; round++) {
            VirtualGroup.Member leader = group.leader().orElseThrow();
            leader.process.pause(3 * SECOND);
            run(group, 4 * SECOND + group.chance.between(0, 3 * SECOND));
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
        run(group, SECOND);
        Claim next = instances.get(0).claim("job", 1, true).claim();
        holder.process.alive = false;
        run(group, 7 * SECOND);
        assertThat(next.isValid()).isFalse();
        run(group, 4 * SECOND);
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
            run(group, 5 * SECOND);
            long before = group.member(1).local.status().appliedIndex();
            run(group, 60 * SECOND);
            entries[busy] = group.member(1).local.status().appliedIndex() - before;
        }
        assertThat(ledger.grants).isEqualTo(500);
        assertThat(entries[1]).isBetween(entries[0] * 9 / 10, entries[0] * 11 / 10);
    }

    @Test
    void aWaiterGetsTheLockWithTheReleaseAndNotWithATimer() {
        VirtualGroup group = new VirtualGroup(1);
        List<VirtualInstance> instances = start(group);
        VirtualProcess outside = new VirtualProcess(group.time, 1, true);
        List<VirtualInstance> pair = List.of(instances.get(0), new VirtualInstance(group, 4, outside, DEFAULT, ledger));
        HolderLedger.Holder holder = pair.get(0).claim("lock", 1, true);
        for (int round = 1; round <= 20; round++) {
            run(group, 100 * MILLI);
            HolderLedger.Holder next = pair.get(round % 2).claim("lock", 1, true);
            run(group, group.chance.between(100 * MILLI, SECOND));
            assertThat(next.claim().isValid()).isFalse();
            ledger.released(holder);
            pair.get((round + 1) % 2).client.release(holder.claim());
            run(group, 80 * MILLI);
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
            run(group, 5 * SECOND);
            group.isolated.add(3);
        }
        instances.get(2).client.listen("map", (key, value) -> heard.add(value), Runnable::run);
        run(group, SECOND);
        group.isolated.clear();
        run(group, 10 * SECOND);
        assertThat(heard).containsExactly("current");
    }

    @Test
    void anOutageDoesNotEndTheWaitOfANewGroup() {
        VirtualGroup group = new VirtualGroup(1);
        group.newGroupWait = Duration.ofMinutes(1);
        start(group);
        ClientTimes times = new ClientTimes(group.newGroupWait, Duration.ofSeconds(1), Duration.ZERO);
        VirtualInstance remote = new VirtualInstance(group, 4, new VirtualProcess(group.time, 1, true), times, ledger);
        Claim claim = remote.claim("lock", 1, true).claim();
        run(group, SECOND);
        group.isolated.add(4);
        run(group, 25 * SECOND);
        group.isolated.clear();

        run(group, 20 * SECOND);
        assertThat(claim.isValid()).isFalse();
        run(group, 20 * SECOND);
        assertThat(claim.isValid()).isTrue();
    }

    private Claim holdWithLongLease(VirtualGroup group) {
        ClientTimes times = new ClientTimes(Duration.ofMinutes(2), Duration.ofSeconds(10), Duration.ZERO);
        VirtualInstance remote = new VirtualInstance(group, 4, new VirtualProcess(group.time, 1, true), times, ledger);
        Claim claim = remote.claim("lock", 1, true).claim();
        run(group, group.chance.between(SECOND, 4 * SECOND));
        assertThat(claim.isValid()).isTrue();
        return claim;
    }

    private static void assertLockMovesAfterItsLoss(VirtualGroup group, Claim held, VirtualInstance waiter) {
        Claim next = waiter.claim("lock", 1, true).claim();
        for (int seconds = 0; seconds < 150 && !next.isValid(); seconds++) {
            run(group, SECOND);
        }
        assertThat(next.isValid()).isTrue();
        assertThat(held.isValid()).as("two holders").isFalse();
    }

    private static InputStream backUp(VirtualGroup group) throws IOException {
        VirtualGroup.Member leader = group.leader().orElseThrow();
        CompletableFuture<SnapshotMeta> taken = leader.local.takeSnapshot();
        run(group, SECOND);
        try (InputStream exported = PortableSnapshot.export(leader.snapshots, taken.join())) {
            return new ByteArrayInputStream(exported.readAllBytes());
        }
    }

    private static void restore(VirtualGroup group, InputStream backup) {
        VirtualGroup.Member leader = group.leader().orElseThrow();
        CompletableFuture<?> restored = leader.local
                .restore(PortableSnapshot.asBackup(backup), Runnable::run, Duration.ofSeconds(3))
                .future();
        run(group, 5 * SECOND);
        assertThat(restored).isCompleted();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void aClientWithAShortLeaseDoesNotEndTheWaitAfterARestore(long seed) throws IOException {
        VirtualGroup group = new VirtualGroup(seed);
        for (int number = 1; number <= 3; number++) {
            group.start(number, new VirtualProcess(group.time, 1, true));
        }
        ClientTimes times = new ClientTimes(Duration.ofSeconds(1), DEFAULT.requestTimeout(), Duration.ZERO);
        VirtualInstance remote = new VirtualInstance(group, 5, new VirtualProcess(group.time, 1, true), times, ledger);
        run(group, 5 * SECOND);
        InputStream backup = backUp(group);
        group.lose();
        start(group);
        Claim held = holdWithLongLease(group);
        group.isolated.add(4);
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
        group.isolated.add(4);
        restore(group, backup);
        assertThat(instances).allMatch(instance -> instance.client.figures().problem() == null);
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
