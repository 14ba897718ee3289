package io.jangada.coordination.simulation;

import static io.jangada.coordination.simulation.VirtualGroup.MILLI;
import static io.jangada.coordination.simulation.VirtualGroup.SIZE;

import io.jangada.coordination.client.ClientTimes;
import io.jangada.coordination.simulation.VirtualGroup.Member;
import io.jangada.coordination.state.EpochCounters;
import io.jangada.coordination.state.GroupRequest;
import io.jangada.core.model.NodeId;
import io.jangada.storage.PortableSnapshot;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.virtual.VirtualProcess;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * One seed: a group is restored from any of its backups, rolled back and recovered, while two remote clients keep their
 * locks and take ids. One member has a wrong clock. New groups have no wait, so only the epoch protects holders.
 */
final class RestoreRun {
    private static final ClientTimes TIMES =
            new ClientTimes(Duration.ofSeconds(3), Duration.ofSeconds(4), Duration.ofMillis(300));

    /** For one remote client in each second seed. The open of another long lease would extend a short wait. */
    private static final ClientTimes LONG_LEASE =
            new ClientTimes(Duration.ofSeconds(7), Duration.ofSeconds(4), Duration.ofMillis(300));

    private static final List<Long> CLOCK_ERRORS = List.of(-3_600_000L, 0L, 3_600_000L);
    private static final long PATIENCE = 40_000 * MILLI;

    final Set<String> events = new TreeSet<>();
    private final HolderLedger ledger = new HolderLedger();
    private final VirtualGroup group;
    private final SimRandom chance;
    private final boolean hasLongLease;
    private final List<VirtualInstance> members = new ArrayList<>();
    private final List<VirtualInstance> remotes = new ArrayList<>();
    private final List<byte[]> backups = new ArrayList<>();

    /** The backups of the running group, which it accepts for a rollback. */
    private final List<byte[]> ownBackups = new ArrayList<>();

    private long lastId;

    RestoreRun(long seed) {
        this.group = new VirtualGroup(seed);
        this.chance = group.chance;
        this.hasLongLease = seed % 2 == 0;
    }

    List<String> run() {
        startMembers();
        for (int number = SIZE + 1; number <= SIZE + 2; number++) {
            remotes.add(start(number, 0));
        }
        use("start");
        for (int step = 0; step < 4 && ledger.violations.isEmpty(); step++) {
            if (hasLongLease) {
                // The wait covers only the leases that the backup knows.
                await(remotes.get(0).claim("known" + step, 1, true).claim().token(), "a lease");
            }
            backUp();
            // The backup lacks these ids, and this holder, which can miss the end of its lease.
            takeIds();
            VirtualInstance holder = chance.pick(remotes);
            await(holder.claim("step" + step, 1, true).claim().token(), "a lock");
            group.network.isolate(NodeId.of(holder.number));
            long beforeNanos = group.time.now();
            String what = goBack();
            events.add(what);
            await(members.get(0).claim("step" + step, 1, true).claim().token(), "a lock after the " + what);
            group.network.heal(NodeId.of(holder.number));
            checkTimeSince(beforeNanos);
            use(what);
        }
        return ledger.violations;
    }

    private VirtualInstance start(int number, long clockErrorMillis) {
        VirtualProcess process = new VirtualProcess(group.time);
        long rightMillis = 1_800_000_000_000L + group.time.now() / MILLI;
        process.shiftWallClock(rightMillis + clockErrorMillis - process.epochMillis());
        ClientTimes times = hasLongLease && number == SIZE + 1 ? LONG_LEASE : TIMES;
        VirtualInstance instance = new VirtualInstance(group, number, process, times, ledger);
        instance.work(new ArrayList<>());
        return instance;
    }

    private void startMembers() {
        members.clear();
        int wrong = 1 + chance.below(SIZE);
        for (int number = 1; number <= SIZE; number++) {
            members.add(start(number, number == wrong ? chance.pick(CLOCK_ERRORS) : 0));
        }
    }

    private String goBack() {
        int kind = chance.below(4);
        if (kind == 0) {
            byte[] backup = chance.pick(ownBackups);
            var content = PortableSnapshot.asBackup(new ByteArrayInputStream(backup));
            await(
                    leader().local
                            .restore(content, Runnable::run, Duration.ofSeconds(9))
                            .future(),
                    "the rollback");
            return "rollback";
        } else if (kind == 1 && members.size() == SIZE) {
            int survivor = 1 + chance.below(SIZE);
            group.keepOnly(survivor);
            members.clear();
            members.add(start(survivor, 0));
            group.routeAllTo(survivor);
            return "recovery";
        }
        group.startFrom(backups.get(chance.chance(0.6) ? 0 : chance.below(backups.size())));
        ownBackups.clear();
        startMembers();
        return events.contains("restore") ? "further restore" : "restore";
    }

    private Member leader() {
        return group.leader().orElseThrow();
    }

    private void backUp() {
        Member source = leader();
        var taken = source.local.takeSnapshot();
        await(taken, "a snapshot");
        try (InputStream exported = PortableSnapshot.export(source.snapshots, taken.join())) {
            backups.add(exported.readAllBytes());
            ownBackups.add(backups.get(backups.size() - 1));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void use(String after) {
        await(members.get(0).claim("after " + group.time.now(), 1, true).claim().token(), "a lock after the " + after);
        await(members.get(0).client.command(EpochCounters.protect(EpochCounters.SINCE_RESTORE)), "a command");
        if (chance.chance(0.7)) {
            takeIds();
        }
        group.network.runFor(chance.between(100, 1_500) * MILLI);
    }

    /** Takes a block as {@code SharedCounter.ids} does. */
    private void takeIds() {
        VirtualInstance taker = chance.pick(members);
        long size = chance.pick(List.of(1L, 100L, 100_000_000L));
        await(taker.client.command(EpochCounters.protect("ids")), "a command");
        var sum = taker.client.command(new GroupRequest.Add("ids", size));
        await(sum, "ids");
        long last = EpochCounters.lastId(sum.join()).orElseThrow();
        if (last - size < lastId) {
            ledger.violations.add("an id has not grown: " + (last - size + 1) + " after " + lastId);
        }
        lastId = last;
    }

    /** The locks of ShedLock wait for this time, so it must exist, and may exceed the real one only by a step. */
    private void checkTimeSince(long beforeNanos) {
        var since = members.get(0).client.query(new GroupRequest.GetCount(EpochCounters.SINCE_RESTORE));
        await(since, "a query");
        long millis = since.join().number();
        if (millis == 0 || millis > (group.time.now() - beforeNanos) / MILLI + 1_000) {
            ledger.violations.add("a timed lock has two holders: the time since the restore is " + millis + " ms");
        }
    }

    private void await(CompletableFuture<?> future, String what) {
        long end = group.time.now() + PATIENCE;
        while (!future.isDone() && group.time.now() < end) {
            group.time.runNext();
        }
        if (!future.isDone()) {
            throw new AssertionError("no " + what + " after " + events + "; " + ledger.violations);
        }
        future.join();
    }
}
