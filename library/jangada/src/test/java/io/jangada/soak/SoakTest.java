package io.jangada.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Runs three nodes on real disks and sockets under load, with restarts, membership changes, leadership transfers and
 * snapshots. The node in slot 0 never restarts, so that its leaks add up.
 *
 * <p>Properties: {@code jangada.soak.minutes} (default 30) and {@code jangada.soak.seed} (default 1).
 */
@Tag("long")
@Isolated("measures the whole JVM")
final class SoakTest {
    private static final Duration DURATION = Duration.ofMinutes(Long.getLong("jangada.soak.minutes", 30));
    private static final long SEED = Long.getLong("jangada.soak.seed", 1);
    private static final int MIN_ROUNDS = 8;

    /** The resources of this JVM after a garbage collection. */
    private record Usage(long heapKiB, long directKiB, long threads, long fileHandles) {
        static Usage measure() throws IOException {
            ManagementFactory.getMemoryMXBean().gc();
            long heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
            long direct = ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                    .mapToLong(BufferPoolMXBean::getMemoryUsed)
                    .sum();
            int threads = ManagementFactory.getThreadMXBean().getThreadCount();
            try (Stream<Path> handles = Files.list(Path.of("/dev/fd"))) {
                return new Usage(heap >> 10, direct >> 10, threads, handles.count());
            }
        }
    }

    /** Runs the test without JUnit, in the empty folder that the argument names. */
    public static void main(String[] args) throws Exception {
        new SoakTest().resourcesStayFlatAndNoCommandIsLostOrDoubled(Path.of(args[0]));
    }

    @Test
    @Timeout(value = 7, unit = TimeUnit.DAYS) // Each step has a time limit of its own.
    void resourcesStayFlatAndNoCommandIsLostOrDoubled(@TempDir Path folder) throws Exception {
        int capacity = Math.toIntExact(DURATION.plusMinutes(5).toSeconds() * SoakLoad.COMMANDS_PER_SECOND);
        Random random = new Random(SEED);
        List<Usage> rounds = new ArrayList<>();
        long end = System.nanoTime() + DURATION.toNanos();
        try (SoakGroup group = new SoakGroup(folder, capacity);
                SoakLoad load = new SoakLoad(group, capacity, random.nextLong())) {
            while (System.nanoTime() - end < 0 || rounds.size() < MIN_ROUNDS) {
                disturb(group, load, random);
                load.pause();
                verify(group, load);
                Usage usage = Usage.measure();
                rounds.add(usage);
                System.out.println("round " + rounds.size() + ": " + usage + ", " + load.summary());
            }
            System.out.println(group.events());
            assertThat(group.events().get("SnapshotReceived")).isGreaterThanOrEqualTo(rounds.size());
        }
        requireFlat("heap in KiB", rounds, Usage::heapKiB, 1024);
        requireFlat("direct memory in KiB", rounds, Usage::directKiB, 8192);
        requireFlat("threads", rounds, Usage::threads, 3);
        requireFlat("file handles", rounds, Usage::fileHandles, 4);
    }

    private static void disturb(SoakGroup group, SoakLoad load, Random random) throws Exception {
        load.run(1_000);
        int stopped = 1 + random.nextInt(SoakGroup.SIZE - 1);
        group.stop(stopped);
        // After a short absence the node gets entries, after a long one a snapshot.
        load.run(random.nextInt(1_200));
        group.restart(stopped);
        load.run(1_000);
        group.replace(1 + random.nextInt(SoakGroup.SIZE - 1));
        load.run(1_000);
        group.transferLeadership(random.nextInt(SoakGroup.SIZE));
        load.run(1_000);
    }

    private static void verify(SoakGroup group, SoakLoad load) {
        // A command with an unknown outcome can take effect between two reads, so the counts may differ.
        Map<Long, Long> orderByCount = new HashMap<>();
        for (int slot = 0; slot < SoakGroup.SIZE; slot++) {
            SoakGroup.Member member = group.member(slot);
            SoakLedger.Content ledger = SoakGroup.complete(() -> member.node().read(member.ledger()::content));
            load.verify(ledger);
            assertThat(orderByCount.computeIfAbsent(ledger.commands(), count -> ledger.orderHash()))
                    .as("the order of the commands on node %s", member.id())
                    .isEqualTo(ledger.orderHash());
            // Compacts the log, so that each measurement includes the same number of entries.
            SoakGroup.complete(member.node()::takeSnapshot);
        }
    }

    /** Compares the medians of the second and the last quarter. During the first one, pools and caches fill. */
    private static void requireFlat(String name, List<Usage> rounds, ToLongFunction<Usage> value, long tolerance) {
        int quarter = rounds.size() / 4;
        long early = median(rounds.subList(quarter, 2 * quarter), value);
        long late = median(rounds.subList(rounds.size() - quarter, rounds.size()), value);
        System.out.println(name + ": " + early + " in the second quarter, " + late + " in the last");
        assertThat(late).as(name).isLessThanOrEqualTo(early + tolerance);
    }

    private static long median(List<Usage> rounds, ToLongFunction<Usage> value) {
        return rounds.stream().mapToLong(value).sorted().toArray()[rounds.size() / 2];
    }
}
