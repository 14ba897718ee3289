package io.jangada.verify.hosts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.GroupId;
import io.jangada.remote.RemoteClient;
import io.jangada.remote.RemoteHosts;
import io.jangada.session.ResultCodec;
import io.jangada.session.SessionOptions;
import io.jangada.verify.hosts.HostProcesses.Usage;
import io.jangada.verify.process.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs many groups on four processes, while replicas move and processes are killed. No command may be lost or doubled,
 * and heap, open files, threads and disk must stay flat. Host 1 is never killed, because a restart would hide a leak.
 */
@EnabledOnOs(OS.LINUX)
@Tag("process")
final class MovingGroupsTest {
    /** With more than 64 groups, the tables of the shared log are incomplete. */
    private static final int GROUPS = Boolean.getBoolean("jangada.long") ? 200 : 90;

    private static final int MOVES_PER_ROUND = 6;
    private static final long SEED = Long.getLong("moves.seed", 1);

    private final HostProcesses hosts;
    private final Random random = new Random(SEED);

    /** For each round, the usage of host 1, with the largest folder of any host. */
    private final List<Usage> usages = new ArrayList<>();

    private int kills;
    private long restartMillis;

    MovingGroupsTest(@TempDir Path folder) {
        hosts = new HostProcesses(folder);
    }

    /** The logs and their copies in memory still grow to their usual size in so short a run. */
    @Test
    @Timeout(900)
    @Tag("release")
    void twoRounds() throws Exception {
        run(Duration.ZERO, new Usage(16 << 20, 20, 12, 32 << 20));
    }

    @Test
    @Tag("long")
    @Timeout(1_800)
    void tenMinutes() throws Exception {
        run(
                Duration.ofSeconds(Long.getLong("moves.seconds", 600)),
                new Usage(2 << 20, 10, 6, 2L * TallyHost.SEGMENT_BYTES));
    }

    private void run(Duration duration, Usage tolerance) throws IOException {
        try (hosts) {
            for (int id : HostProcesses.IDS) {
                hosts.start(id);
            }
            ReplicaMoves moves = new ReplicaMoves(hosts, GROUPS);
            try (RemoteHosts<String> clients = RemoteClient.builder(hosts.clientAddresses(), ResultCodec.TEXT)
                            .options(SessionOptions.DEFAULT.withDeadline(HostProcesses.PATIENCE))
                            .connectToHosts();
                    TallyWriters writers = new TallyWriters(clients, GROUPS)) {
                awaitCommands(writers, 1);
                moves.start(SEED);
                long start = System.nanoTime();
                while (usages.size() < 2 || System.nanoTime() - start < duration.toNanos()) {
                    runRound(writers, moves);
                    report((System.nanoTime() - start) / 1_000_000_000, writers, moves);
                }
                moves.stop();
                writers.stop();
                verifyReplicas(clients, writers, moves);
            }
            assertThat(hosts.errors()).isEmpty();
        }
        assertFlat("heap", Usage::heapBytes, tolerance);
        assertFlat("open files", Usage::openFiles, tolerance);
        assertFlat("threads", Usage::threads, tolerance);
        assertFlat("disk", Usage::diskBytes, tolerance);
    }

    /** Kills one host, and the groups must continue; or two hosts, which stops half of the groups until the restart. */
    private void runRound(TallyWriters writers, ReplicaMoves moves) throws IOException {
        List<Integer> victims = new ArrayList<>(List.of(2, 3, 4));
        Collections.shuffle(victims, random);
        victims = victims.subList(0, 1 + usages.size() % 2);
        victims.forEach(hosts::kill9);
        kills += victims.size();
        if (victims.size() == 1) {
            awaitCommands(writers, 2);
        }
        long restart = System.nanoTime();
        for (int id : victims) {
            hosts.start(id);
        }
        victims.forEach(id -> hosts.order(id, "groups"));
        restartMillis = (System.nanoTime() - restart) / 1_000_000;
        int earlierMoves = moves.count();
        awaitCommands(writers, 5);
        await("moves", () -> moves.count() >= earlierMoves + MOVES_PER_ROUND);
        Usage first = hosts.usage(1);
        long diskBytes =
                HostProcesses.IDS.stream().mapToLong(hosts::diskBytes).max().orElseThrow();
        usages.add(new Usage(first.heapBytes(), first.openFiles(), first.threads(), diskBytes));
    }

    private void awaitCommands(TallyWriters writers, int commands) {
        long[] earlier = writers.progress();
        await("commands in all groups", () -> writers.haveAdvanced(earlier, commands));
    }

    private void await(String what, BooleanSupplier condition) {
        BooleanSupplier whileAlive = () -> {
            hosts.requireAlive();
            return condition.getAsBoolean();
        };
        Waiting.until(what, HostProcesses.PATIENCE, whileAlive, hosts::logs);
    }

    private void report(long seconds, TallyWriters writers, ReplicaMoves moves) {
        Usage usage = usages.get(usages.size() - 1);
        System.out.printf(
                Locale.ROOT,
                "%3d s: %,d commands (slowest %,d ms), %,d moves, %d kills (last restart %,d ms);"
                        + " heap %.1f MiB, %d open files, %d threads,"
                        + " disk %.1f MiB%n",
                seconds,
                LongStream.of(writers.progress()).sum(),
                writers.longestMillis(),
                moves.count(),
                kills,
                restartMillis,
                usage.heapBytes() / 1048576.0,
                usage.openFiles(),
                usage.threads(),
                usage.diskBytes() / 1048576.0);
    }

    /** Requires that each host has the expected groups, and each replica exactly the acknowledged commands. */
    private void verifyReplicas(RemoteHosts<String> clients, TallyWriters writers, ReplicaMoves moves) {
        for (int host : HostProcesses.IDS) {
            assertThat(hosts.order(host, "groups"))
                    .isEqualTo(moves.groupsOf(host).toString());
        }
        for (int group = 1; group <= GROUPS; group++) {
            String expected = writers.expectedCounts(group);
            byte[] read = clients.group(new GroupId(group)).read(new byte[0]).join();
            assertThat(new String(read, UTF_8)).as("group %d", group).isEqualTo(expected);
            for (int host : moves.hostsOf(group)) {
                assertThat(hosts.order(host, "counts " + group))
                        .as("group %d on host %d", group, host)
                        .isEqualTo(expected);
            }
        }
    }

    /** Compares the median of the last quarter of the rounds with the maximum of the first half. */
    private void assertFlat(String what, ToLongFunction<Usage> figure, Usage tolerance) {
        long[] all = usages.stream().mapToLong(figure).toArray();
        long early = LongStream.of(all).limit(all.length / 2).max().orElseThrow();
        long[] last = LongStream.of(all).skip(all.length * 3L / 4).sorted().toArray();
        long late = last[last.length / 2];
        System.out.printf(Locale.ROOT, "%s: at most %,d in the first half, %,d at the end%n", what, early, late);
        assertThat(late).as(what).isLessThanOrEqualTo(early + early / 10 + figure.applyAsLong(tolerance));
    }
}
