package io.jangada;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.GroupId;
import io.jangada.api.spi.Transport;
import io.jangada.folders.LiveFolder;
import io.jangada.node.WorkerPool;
import io.jangada.rig.RealRig;
import io.jangada.transport.TcpTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

/** Measures 1,000 groups on three hosts in this JVM, with default settings, real folders and TCP. */
@Tag("long")
@Isolated
@Timeout(600)
class ThousandGroupsTest {
    private static final int GROUPS = 1_000;
    private static final int NODES = 3 * GROUPS;
    /** A whole minute includes the one round that each idle leader sends. */
    private static final int IDLE_SECONDS = Integer.getInteger("jangada.idle.seconds", 60);

    private final List<RaftHost> hosts = new ArrayList<>();
    private final List<Transport> transports = new ArrayList<>();

    @RegisterExtension
    final RealRig rig = RealRig.overTcp();

    private RaftHost startHost(int id) throws IOException {
        return rig.start(rig.host(id).threads(new WorkerPool.Sizes(2, 8, 4)).transport(config -> {
            Transport transport = TcpTransport.start(config);
            transports.add(transport);
            return transport;
        }));
    }

    @Test
    void idleGroupsCostLittleAndSurviveTheLossOfAHost() throws Exception {
        long heapBefore = heapBytes();
        int threadsBefore = Thread.activeCount();
        long start = System.nanoTime();
        for (int id = 1; id <= 3; id++) {
            hosts.add(startHost(id));
        }
        for (int group = 1; group <= GROUPS; group++) {
            for (int id = 1; id <= 3; id++) {
                startMember(id, new GroupId(group));
            }
        }
        hosts.forEach(ThousandGroupsTest::readAll);
        report("s to create all groups", secondsSince(start), 300);
        report("KiB of heap for each node", (heapBytes() - heapBefore) / 1024.0 / NODES, 128);
        report("KiB of files for each node", fileBytes() / 1024.0 / NODES, 300);

        TimeUnit.SECONDS.sleep(5);
        long cpuBefore = cpuNanos();
        TimeUnit.SECONDS.sleep(IDLE_SECONDS);
        report("% of a core for all three idle hosts", (cpuNanos() - cpuBefore) / 1e7 / IDLE_SECONDS, 5);
        report("threads for each host", (Thread.activeCount() - threadsBefore) / 3.0, 30);

        start = System.nanoTime();
        report("of 10 commands for each idle group failed", writeAll(hosts.get(0), 10), GROUPS);
        report("s for these commands", secondsSince(start), 60);
        TimeUnit.SECONDS.sleep(2);

        // Without its connections, the host cannot announce that its groups stop.
        start = System.nanoTime();
        transports.get(0).close();
        hosts.get(0).close();
        readAll(hosts.get(1));
        report("s from the loss of a host until all groups answer", secondsSince(start), 30);

        start = System.nanoTime();
        hosts.set(0, startHost(1));
        for (GroupId group : hosts.get(0).groups()) {
            startMember(1, group);
        }
        readAll(hosts.get(0));
        report("s to restart the host", secondsSince(start), 120);
    }

    private void startMember(int id, GroupId group) throws IOException {
        rig.withPeers(RealRig.group(rig.latestHost(id), group, new Lines()), id, 3)
                .start();
    }

    private static void readAll(RaftHost host) {
        List<CompletableFuture<Long>> reads = host.groups().stream()
                .map(group -> host.node(group).orElseThrow().readBarrier())
                .toList();
        assertThat(reads).hasSize(GROUPS).allMatch(read -> read.join() > 0);
    }

    /** Returns the number of commands that have failed. */
    private static int writeAll(RaftHost host, int commands) {
        List<CompletableFuture<?>> results = new ArrayList<>();
        for (GroupId group : host.groups()) {
            results.addAll(host.node(group).orElseThrow().proposeAll(Collections.nCopies(commands, new byte[16])));
        }
        return results.stream()
                .mapToInt(result -> result.handle((value, failure) -> failure == null ? 0 : 1)
                        .join())
                .sum();
    }

    private static void report(String what, double value, double limit) {
        System.out.printf(Locale.ROOT, "%8.1f %s%n", value, what);
        assertThat(value).as(what).isLessThan(limit);
    }

    private static double secondsSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    private static long cpuNanos() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
    }

    private static long heapBytes() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    private long fileBytes() throws IOException {
        try (Stream<Path> files = LiveFolder.walk(rig.path(""))) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        }
    }
}
