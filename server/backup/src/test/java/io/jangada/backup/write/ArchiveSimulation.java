package io.jangada.backup.write;

import io.jangada.api.spi.Clock;
import io.jangada.backup.format.ArchiveKeys;
import io.jangada.backup.store.ArchiveUrl;
import io.jangada.backup.write.SimulatedBucket.Service;
import io.jangada.backup.write.SimulatedCluster.Host;
import io.jangada.kv.KvCommands;
import io.jangada.testkit.disk.Survival;
import io.jangada.testkit.sim.Scheduler;
import io.jangada.testkit.sim.SimRandom;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Clusters of stores that write one archive, with faults, in virtual time. The seed determines the run. */
final class ArchiveSimulation implements Clock {
    static final long START_MILLIS = 1_800_000_000_000L;
    static final ArchiveUrl URL = ArchiveUrl.parse("file:/simulated");

    private static final long CHAOS_MILLIS = 25_000;

    /** The kinds of faults. A seed draws some of them. */
    enum Trouble {
        KILL,
        KILL_IN_OUTAGE,
        STOP,
        POWER_LOSS,
        PARTITION,
        LATE_MEMBER,
        SMALL_BUFFER,
        FAILING_STORE,
        LYING_STORE,
        EMPTIED_STORE,
        LOST_OBJECT,
        CLOCK_JUMP,
        OLD_IMAGE,
        NEW_KEY,
        FORGOTTEN_KEY,
        DRILL,
        DISASTER,
        FAILED_RESTORE,
        BROKEN_DOWNLOAD,
        /** An old image starts while the store hides the uploads after it, as a replica of a bucket can. */
        FORK,
        /** The first of three members has a wrong clock from its start, which also jumps. */
        WRONG_CLOCK
    }

    /** The keys of age, the older pair first, and a folder for temporary files. */
    record Fixture(
            List<ArchiveKeys> publicKeys, List<ArchiveKeys> secretKeys, ArchiveKeys allSecretKeys, Path folder) {}

    @FunctionalInterface
    interface Action {
        void run() throws IOException;
    }

    final Scheduler time = new Scheduler();
    final SimulatedHistory history = new SimulatedHistory();
    final SimulatedBucket bucket = new SimulatedBucket(this);
    final Set<Trouble> troubles = EnumSet.noneOf(Trouble.class);
    final List<String> trace = new ArrayList<>();
    final RestoreChecks checks = new RestoreChecks(this);
    final SimRandom chance;
    final Fixture fixture;
    final boolean requiresKey;
    final Duration retention;

    /** True if a follower does the work of the leader, as it does if the leader has other settings. */
    final boolean hasDeputies;

    SimulatedCluster cluster;
    boolean gapAlert;

    /** The number of the current pair of keys; -1 without encryption. */
    int key;

    private final Duration fullInterval;
    private @Nullable SimulatedCluster image;
    private long imageMillis;

    ArchiveSimulation(long seed, Fixture fixture) {
        this.chance = new SimRandom(seed);
        this.hasDeputies = seed % 5 == 2;
        this.fixture = fixture;
        for (int count = 1 + chance.below(5); count > 0; count--) {
            troubles.add(chance.pick(List.of(Trouble.values())));
        }
        requiresKey = has(Trouble.FORGOTTEN_KEY);
        key = requiresKey || (has(Trouble.NEW_KEY) && chance.chance(0.7)) ? 0 : -1;
        retention = Duration.ofSeconds(chance.pick(List.of(0, 25, 35, 3_600)));
        fullInterval = Duration.ofSeconds(chance.pick(List.of(5, 12, 600)));
        if (has(Trouble.FORK)) {
            troubles.add(Trouble.OLD_IMAGE);
        }
        if (has(Trouble.CLOCK_JUMP)) {
            troubles.remove(Trouble.WRONG_CLOCK);
        }
        cluster = new SimulatedCluster(this, 1, chance.chance(0.3) && !has(Trouble.WRONG_CLOCK) ? 1 : 3);
    }

    boolean has(Trouble... any) {
        return Stream.of(any).anyMatch(troubles::contains);
    }

    ArchiveSettings settings(boolean forgetsKey) {
        return new ArchiveSettings(
                URL,
                key < 0 || forgetsKey ? ArchiveKeys.NONE : fixture.publicKeys().get(key),
                Duration.ofSeconds(1),
                fullInterval,
                retention,
                fixture.folder(),
                has(Trouble.SMALL_BUFFER) ? 1_500 : 20_000,
                0);
    }

    @Override
    public long nanoTime() {
        return time.now();
    }

    /** Returns the true time. */
    @Override
    public long epochMillis() {
        return START_MILLIS + time.now() / 1_000_000;
    }

    void trace(String event) {
        trace.add(time.now() / 1_000_000 + " " + event);
    }

    void after(long millis, Action action) {
        time.after(millis * 1_000_000, () -> {
            try {
                action.run();
            } catch (IOException e) {
                throw new AssertionError("an action has failed: " + e, e);
            }
        });
    }

    /** Runs the other events for this time, as while a thread waits. */
    void pass(long millis) {
        AtomicBoolean over = new AtomicBoolean();
        after(millis, () -> over.set(true));
        while (!over.get()) {
            time.runNext();
        }
    }

    /** Throws an {@link AssertionError} at the first violation. */
    void run() throws IOException {
        trace(troubles + ", retention " + retention + ", full backups " + fullInterval);
        if (has(Trouble.WRONG_CLOCK)) {
            setWrongClock();
        }
        for (Host host : cluster.hosts) {
            after(host.number == 3 && has(Trouble.LATE_MEMBER) ? chance.between(4_000, 20_000) : 0, host::start);
        }
        load(cluster);
        for (long at = chance.below(6_000); at < CHAOS_MILLIS; at += chance.exponential(2_500)) {
            after(at, () -> inject(chance.pick(List.copyOf(troubles)), chance.pick(cluster.hosts)));
        }
        for (int i = 0; i < 4; i++) {
            after(chance.between(0, CHAOS_MILLIS + 10_000), () -> checks.restoresAreExact(2));
        }
        // The alert about different clocks ends with the next segment.
        after(CHAOS_MILLIS + 15_000, () -> load(cluster));
        if (has(Trouble.CLOCK_JUMP)) {
            // A node keeps the time of a wrong majority until its next comparison, for up to 30 seconds.
            after(CHAOS_MILLIS + 45_000, () -> load(cluster));
        }
        // A leader looks for lost objects once in 60 intervals.
        boolean loses = has(Trouble.LOST_OBJECT, Trouble.LYING_STORE, Trouble.FORK);
        pass(CHAOS_MILLIS + (loses ? 80_000 : has(Trouble.CLOCK_JUMP) ? 58_000 : 28_000));
        checks.restoresAreExact(8);
        checks.archiveIsComplete();
        checks.timesAreTrue();
        new LossChecks(this).run();
    }

    void propose(SimulatedCluster target) {
        target.leader()
                .ifPresent(leader ->
                        leader.node.propose(KvCommands.encode(history.nextRequest(chance, leader.store.revision()))));
    }

    private void load(SimulatedCluster target) {
        propose(target);
        long pause = chance.exponential(chance.chance(0.04) ? 4_000 : 200);
        if (epochMillis() + pause < START_MILLIS + CHAOS_MILLIS + 14_000) {
            after(pause, () -> load(target));
        }
    }

    private void inject(Trouble trouble, Host one) throws IOException {
        List<Host> hosts = chance.chance(0.4) ? List.copyOf(cluster.hosts) : List.of(one);
        long duration = chance.between(100, 10_000);
        trace(trouble + " for " + duration + " ms at "
                + hosts.stream().map(host -> host.number).toList());
        switch (trouble) {
            case KILL, POWER_LOSS -> hosts.forEach(host -> kill(host, trouble == Trouble.POWER_LOSS, duration));
            case KILL_IN_OUTAGE -> {
                serve(List.copyOf(cluster.hosts), duration, Service.UNREACHABLE);
                after(duration - 1, () -> hosts.forEach(host -> kill(host, false, 1_000)));
            }
            case STOP -> hosts.forEach(ArchiveSimulation::stop);
            case PARTITION -> {
                one.isolated = true;
                after(duration, () -> one.isolated = false);
            }
            case FAILING_STORE, SMALL_BUFFER ->
                serve(
                        hosts,
                        duration,
                        Service.UNREACHABLE,
                        Service.FULL,
                        Service.SLOW,
                        Service.LOSES_ANSWERS,
                        Service.WRITES_LATE);
            case LYING_STORE -> serve(hosts, duration, Service.DROPS_WRITES, Service.LISTS_LATE);
            case EMPTIED_STORE -> bucket.objects.clear();
            case LOST_OBJECT -> loseObject();
            case CLOCK_JUMP -> jump(one, duration);
            case WRONG_CLOCK -> setWrongClock();
            case OLD_IMAGE, FORK -> useImage(duration);
            case NEW_KEY -> changeKey();
            case FORGOTTEN_KEY -> forgetKey(hosts, duration);
            case DRILL, DISASTER -> restore(trouble == Trouble.DISASTER, duration);
            case FAILED_RESTORE -> checks.failRestore();
            case BROKEN_DOWNLOAD ->
                bucket.objects.keySet().stream()
                        .filter(name -> chance.chance(0.2))
                        .forEach(bucket.breaking::add);
            case LATE_MEMBER -> {}
        }
    }

    private void kill(Host host, boolean losesPower, long duration) {
        host.kill();
        if (losesPower) {
            host.log.crash(Survival.NOTHING);
            host.buffer.crash(Survival.random(new Random(chance.next())));
        }
        after(chance.between(1, duration), host::start);
    }

    private static void stop(Host host) {
        if (host.process != null) {
            host.process.stops = true;
        }
    }

    private void serve(List<Host> hosts, long duration, Service... choices) {
        Service service = chance.pick(List.of(choices));
        trace("the store is " + service);
        hosts.forEach(host -> host.service = service);
        after(duration, () -> hosts.forEach(host -> host.service = Service.NORMAL));
    }

    private void loseObject() {
        if (!bucket.objects.isEmpty()) {
            String name = chance.pick(List.copyOf(bucket.objects.keySet()));
            trace("the store loses " + name);
            bucket.objects.remove(name);
        }
    }

    private void jump(Host host, long duration) {
        if (host.clockOffsetMillis == 0) {
            host.clockOffsetMillis = chance.pick(List.of(-3_000_000_000L, -7_200_000L, 7_200_000L, 3_000_000_000L));
            host.clockWasBehind |= host.clockOffsetMillis < 0;
            after(duration, () -> host.clockOffsetMillis = 0);
        }
    }

    /** Two voters without an agreed time follow the earlier clock, so a slow one is outvoted only while all run. */
    private void setWrongClock() {
        boolean allRun = EnumSet.of(Trouble.WRONG_CLOCK, Trouble.FAILING_STORE, Trouble.SMALL_BUFFER)
                .containsAll(troubles);
        if (cluster.hosts.size() > 1) {
            cluster.hosts.get(0).clockOffsetMillis =
                    chance.pick(List.of(60_000L, 7_200_000L, 3_000_000_000L)) * (allRun && chance.chance(0.5) ? -1 : 1);
        }
    }

    private void useImage(long duration) throws IOException {
        if (image == null || image.id != cluster.id) {
            image = cluster.image();
            imageMillis = epochMillis();
        } else {
            if (has(Trouble.FORK)) {
                Map<String, SimulatedBucket.Stored> unseen = new TreeMap<>(bucket.objects);
                unseen.values().removeIf(stored -> stored.millis() <= imageMillis);
                bucket.objects.keySet().removeAll(unseen.keySet());
                after(duration, () -> unseen.forEach(bucket.objects::putIfAbsent));
            }
            replace(image);
            image = null;
        }
    }

    private void replace(SimulatedCluster next) throws IOException {
        cluster.destroy();
        cluster = next;
        checks.replacedMillis = epochMillis();
        next.start();
        after(chance.below(5_000), () -> load(next));
    }

    private void changeKey() {
        if (key < 1) {
            key++;
            cluster.hosts.forEach(host -> after(chance.below(9_000), () -> stop(host)));
        }
    }

    private void forgetKey(List<Host> hosts, long duration) {
        // A member cannot know about an encryption that it has never seen.
        if (cluster.firstFullMillis < epochMillis() - 3_000 && !has(Trouble.EMPTIED_STORE, Trouble.LOST_OBJECT)) {
            for (Host host : hosts) {
                host.forgetsKey = true;
                stop(host);
                after(duration, () -> {
                    host.forgetsKey = false;
                    stop(host);
                });
            }
        }
    }

    /** Starts a cluster with the latest state and the same URL, in place of the current one or next to it. */
    private void restore(boolean replaces, long duration) throws IOException {
        SimulatedCluster restored = new SimulatedCluster(this, chance.next(), chance.chance(0.5) ? 1 : 3);
        if (checks.restoreInto(restored)) {
            if (replaces) {
                replace(restored);
            } else {
                restored.isDrill = true;
                restored.start();
                load(restored);
                after(duration, restored::destroy);
            }
        }
    }
}
