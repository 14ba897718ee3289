package io.jangada.verify.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.etcd.rpc.DeleteRangeRequest;
import io.jangada.etcd.rpc.DeleteRangeResponse;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.ports.FreePorts;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.HealthProbe;
import io.jangada.verify.process.LocalCommand;
import io.jangada.verify.process.MemberChannels;
import io.jangada.verify.process.MetricsProbe;
import io.jangada.verify.process.Mount;
import io.jangada.verify.process.RealCluster;
import io.jangada.verify.process.ServerCommand;
import io.jangada.verify.process.ServerNode;
import io.jangada.verify.process.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Fills the disks until writes are rejected. After clients delete data, writes must be accepted again, without a
 * restart and without other help.
 */
@Tag("process")
final class FreedSpaceTest {
    private static final int DISK_MEGABYTES = 900;
    private static final long MEGABYTE = 1 << 20;
    /** The default of {@code --disk-reserve}. */
    private static final long RESERVE = 256 * MEGABYTE;

    private static final int MAX_PUTS = 400;
    private static final int KEYS_PER_DELETION = 16;
    private static final Duration CALL_LIMIT = Duration.ofSeconds(60);
    private static final Duration RELIEF_LIMIT = Duration.ofSeconds(60);

    private final Path folder;
    private final List<Mount> disks = new ArrayList<>();
    private final Random random = new Random(7);
    private int next;

    FreedSpaceTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    @Timeout(value = 300, unit = TimeUnit.SECONDS)
    void clientsFreeAFullDiskByDeleting() {
        try {
            for (int node = 1; node <= 3; node++) {
                disks.add(Mount.small(folder.resolve("n" + node), DISK_MEGABYTES));
            }
            try (RealCluster cluster = RealCluster.start(3, folder);
                    MemberChannels channels = new MemberChannels(cluster.endpoints())) {
                fill(cluster, channels);
                deleteAll(cluster, channels);
                Waiting.until(
                        "writes are accepted again",
                        RELIEF_LIMIT,
                        () -> put(channels, 0).isOk(),
                        () -> report(cluster));
                Waiting.until(
                        "all members are healthy",
                        RELIEF_LIMIT,
                        () -> cluster.endpoints().stream().allMatch(HealthProbe::isHealthy),
                        () -> report(cluster));
                assertThat(cluster.nodes()).allMatch(ServerNode::isRunning);
            }
        } finally {
            disks.forEach(Mount::close);
        }
    }

    @Test
    @Timeout(value = 300, unit = TimeUnit.SECONDS)
    void theAlarmEndsOnASmallVolume() {
        try (Mount disk = Mount.small(folder.resolve("n1"), 400);
                RealCluster cluster = RealCluster.start(1, folder);
                MemberChannels channels = new MemberChannels(cluster.endpoints())) {
            disks.add(disk);
            Status refusal = Status.OK;
            while (refusal.isOk()) {
                refusal = put(channels, 0);
            }
            assertThat(refusal.getDescription()).contains("database space exceeded");
            deleteAll(cluster, channels);
            Waiting.until(
                    "writes are accepted again",
                    RELIEF_LIMIT,
                    () -> put(channels, 0).isOk(),
                    () -> report(cluster));
        }
    }

    @Test
    @Timeout(value = 300, unit = TimeUnit.SECONDS)
    void aNewMemberRejectsAReserveWhoseAlarmCouldNotEnd() {
        try (Mount disk = Mount.small(folder.resolve("n1"), 400)) {
            List<String> flags = List.of(
                    "--data-dir=" + disk.folder(),
                    "--disk-reserve=" + RESERVE,
                    "--listen-client-urls=http://127.0.0.1:" + FreePorts.next(),
                    "--listen-peer-urls=http://127.0.0.1:" + FreePorts.next());
            assertThat(ChildProcess.run(ServerCommand.server(List.of(), flags), folder, "", CALL_LIMIT)
                            .output())
                    .contains("it needs 416 MiB", "lower the reserve to 134217728");
            try (RealCluster cluster = RealCluster.start(1, 0, folder, List.of("--disk-reserve=134217728"));
                    MemberChannels channels = new MemberChannels(cluster.endpoints())) {
                assertThat(put(channels, 0).isOk()).isTrue();
            }
        }
    }

    @Test
    @Timeout(value = 300, unit = TimeUnit.SECONDS)
    void defragKeepsOnlyTheEntriesThatAMemberLacks() {
        List<String> flags = List.of("--snapshot-count=10", "--election-timeout=3000");
        try (RealCluster cluster = RealCluster.start(3, 0, folder, flags);
                MemberChannels channels = new MemberChannels(cluster.endpoints())) {
            int leader = cluster.awaitLeader(channels, RELIEF_LIMIT);
            String endpoint = cluster.endpoints().get(leader);
            DoubleSupplier first = () -> MetricsProbe.read(endpoint).getOrDefault("jangada_log_first_index", -1.0);
            Runnable write = () -> IntStream.range(0, 12)
                    .forEach(i -> assertThat(put(channels, leader).isOk()).isTrue());
            Runnable defrag = () -> assertThat(LocalCommand.run("defrag", "--endpoints=" + endpoint, "--timeout=60000")
                            .exitCode())
                    .isZero();
            write.run();
            Waiting.until(
                    "the followers have the entries",
                    RELIEF_LIMIT,
                    () -> {
                        defrag.run();
                        return first.getAsDouble() > 12;
                    },
                    cluster::logs);

            cluster.nodes().get((leader + 1) % 3).kill9();
            double last = MetricsProbe.read(endpoint).getOrDefault("jangada_log_last_index", -1.0);
            write.run();
            defrag.run();
            write.run();
            // Entries of the cluster itself can move the limit, but by less than the 12 puts.
            assertThat(first.getAsDouble()).isLessThan(last + 6);
        }
    }

    private void fill(RealCluster cluster, MemberChannels channels) {
        // The log takes two segments of 64 MiB and keeps them.
        disks.forEach(disk -> disk.leave(RESERVE + 224 * MEGABYTE));
        Status refusal = Status.OK;
        while (refusal.isOk() && next < MAX_PUTS) {
            refusal = put(channels, next % 3);
        }
        System.out.println("FreedSpaceTest: rejected after " + next + " MiB; usable: "
                + disks.stream().map(Mount::usableBytes).toList());
        assertThat(refusal.getDescription())
                .as(() -> report(cluster))
                .isEqualTo("etcdserver: mvcc: database space exceeded");
    }

    /** Sends requests to all members, because the leader must accept both its own and forwarded ones. */
    private void deleteAll(RealCluster cluster, MemberChannels channels) {
        long deleted = 0;
        for (int from = 0; from < next; from += KEYS_PER_DELETION) {
            int member = from / KEYS_PER_DELETION % disks.size();
            DeleteRangeResponse response = channels.kv(member, CALL_LIMIT)
                    .deleteRange(DeleteRangeRequest.newBuilder()
                            .setKey(key(from))
                            .setRangeEnd(key(from + KEYS_PER_DELETION))
                            .build());
            deleted += response.getDeleted();
        }
        assertThat(deleted).as(() -> report(cluster)).isGreaterThan(20);
        System.out.println("FreedSpaceTest: deleted " + deleted + " MiB; usable: "
                + disks.stream().map(Mount::usableBytes).toList());
    }

    private String report(RealCluster cluster) {
        return "usable: " + disks.stream().map(Mount::usableBytes).toList() + "\n" + cluster.logs();
    }

    /** Writes a value of 1 MiB that cannot be compressed. */
    private Status put(MemberChannels channels, int member) {
        byte[] value = new byte[(int) MEGABYTE];
        random.nextBytes(value);
        try {
            channels.kv(member, CALL_LIMIT)
                    .put(PutRequest.newBuilder()
                            .setKey(key(next))
                            .setValue(ByteString.copyFrom(value))
                            .build());
            next++;
            return Status.OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus();
        }
    }

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8(String.format("space/%06d", number));
    }
}
