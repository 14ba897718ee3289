package io.jangada.verify.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.RangeResponse;
import io.jangada.etcd.rpc.StatusRequest;
import io.jangada.etcd.rpc.StatusResponse;
import io.jangada.server.client.ServerEndpoint;
import io.jangada.server.net.ServerError;
import io.jangada.verify.process.HealthProbe;
import io.jangada.verify.process.MemberChannels;
import io.jangada.verify.process.MetricsProbe;
import io.jangada.verify.process.Mount;
import io.jangada.verify.process.RealCluster;
import io.jangada.verify.process.ServerNode;
import io.jangada.verify.process.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Fills the disks of real nodes, each of which has its own small file system. Nodes must continue without a restart.
 */
@Tag("process")
final class FullDiskTest {
    private static final int DISK_MEGABYTES = 700;
    private static final long MEGABYTE = 1 << 20;
    private static final long RESERVE = 128 * MEGABYTE;
    private static final int MAX_PUTS = 400;
    private static final String REFUSED_FOR_SPACE = "jangada_requests_refused_total{limit=\"space\"}";
    private static final Duration CALL_LIMIT = Duration.ofSeconds(60);
    private static final Duration CHANGE_LIMIT = Duration.ofSeconds(60);

    private final Path folder;
    private final List<Mount> disks = new ArrayList<>();
    private final Set<Integer> acknowledged = new TreeSet<>();
    private final ByteString value = ByteString.copyFrom(new byte[(int) MEGABYTE]);
    private int next;

    FullDiskTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    @Timeout(value = 300, unit = TimeUnit.SECONDS)
    void nodesWithFullDisksRejectWritesServeReadsAndRecover() {
        try {
            for (int node = 1; node <= 3; node++) {
                disks.add(Mount.small(folder.resolve("n" + node), DISK_MEGABYTES));
            }
            // The checks need one leader, and syncs on a full disk can exceed the default election timeout.
            List<String> flags = List.of("--disk-reserve=" + RESERVE, "--election-timeout=3000");
            try (RealCluster cluster = RealCluster.start(3, 0, folder, flags);
                    MemberChannels channels = new MemberChannels(cluster.endpoints())) {
                allDisksFillUp(cluster, channels);
                oneDiskIsFullToTheLastByte(cluster, channels);
                assertThat(cluster.nodes()).allMatch(ServerNode::isRunning);
            }
        } finally {
            disks.forEach(Mount::close);
        }
    }

    private void allDisksFillUp(RealCluster cluster, MemberChannels channels) {
        // The next log segments and the store use up these 80 MiB, so the free space falls below the reserve.
        disks.forEach(disk -> disk.leave(RESERVE + 80 * MEGABYTE));
        int asked = 0;
        Status refusal = Status.OK;
        // Each member checks its own disk, and a follower can reject writes before the leader does.
        for (int rejections = 0; rejections < 3 && asked < MAX_PUTS; ) {
            refusal = put(channels, asked++ % 3);
            rejections = refusal.isOk() ? 0 : rejections + 1;
        }
        assertThat(refusal.getCode()).as(cluster.logs()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(refusal.getDescription()).isEqualTo("etcdserver: mvcc: database space exceeded");
        long left = disks.stream().mapToLong(Mount::usableBytes).min().orElseThrow();
        System.out.println("FullDiskTest: rejected after " + acknowledged.size() + " MiB, with " + left
                + " bytes usable on the fullest disk and a reserve of " + RESERVE);
        int leader = cluster.awaitLeader(channels, CHANGE_LIMIT);
        for (int member = 0; member < 3; member++) {
            assertThat(put(channels, member).getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
            requireAll(channels, member);
        }
        StatusResponse status = channels.status(leader, CALL_LIMIT);
        assertThat(status.getErrorsList()).anyMatch(error -> error.contains("alarm:NOSPACE"));
        assertThat(HealthProbe.isHealthy(cluster.endpoints().get(leader))).isFalse();
        requireMetricsOfFullDisks(cluster, leader);
        disks.forEach(Mount::free);
        awaitPut(cluster, channels, leader);
        assertThat(channels.status(leader, CALL_LIMIT).getErrorsList()).isEmpty();
        assertThat(MetricsProbe.read(cluster.endpoints().get(leader)))
                .containsEntry(level("ample"), 1.0)
                .containsEntry(level("scarce"), 0.0);
        cluster.nodes().get(leader).awaitLog(0, "has room again");
        assertThat(cluster.nodes().get(leader).log())
                .containsOnlyOnce("takes no commands when it leads")
                .containsOnlyOnce("has room again");
    }

    /**
     * Checks that the metrics show the cause: no node has failed, but the disk has no free space, and requests are
     * rejected.
     */
    private static void requireMetricsOfFullDisks(RealCluster cluster, int leader) {
        for (String endpoint : cluster.endpoints()) {
            assertThat(MetricsProbe.read(endpoint))
                    .as(endpoint)
                    .hasEntrySatisfying(
                            REFUSED_FOR_SPACE, count -> assertThat(count).isGreaterThanOrEqualTo(1))
                    .containsEntry("jangada_node_failed", 0.0);
        }
        assertThat(MetricsProbe.read(cluster.endpoints().get(leader)))
                .containsEntry("etcd_server_is_leader", 1.0)
                .containsEntry(level("ample"), 0.0)
                .hasEntrySatisfying(
                        "jangada_disk_reserve_bytes", bytes -> assertThat(bytes).isGreaterThanOrEqualTo(RESERVE))
                .hasEntrySatisfying(
                        "jangada_disk_usable_bytes",
                        bytes -> assertThat(bytes).isBetween(1.0, (double) DISK_MEGABYTES * MEGABYTE));
    }

    private static String level(String name) {
        return "jangada_disk_space_level{level=\"" + name + "\"}";
    }

    /**
     * Fills the disk of one node completely. The others continue, and the full node falls behind without failing and
     * later catches up.
     */
    private void oneDiskIsFullToTheLastByte(RealCluster cluster, MemberChannels channels) {
        int leader = cluster.awaitLeader(channels, CHANGE_LIMIT);
        int full = (leader + 1) % 3;
        disks.get(full).fill();
        Waiting.until(
                "the node reports that its disk is full",
                CHANGE_LIMIT,
                () -> {
                    // The node frees the entries that its snapshot covers.
                    disks.get(full).fillRest();
                    return MetricsProbe.read(cluster.endpoints().get(full)).getOrDefault(level("exhausted"), 0.0) > 0;
                },
                cluster::logs);
        for (int i = 0; i < 20; i++) {
            assertThat(put(channels, leader)).as(cluster.logs()).isEqualTo(Status.OK);
        }
        // The command line passes the closed gate of the member.
        ServerEndpoint behind = ServerEndpoint.parse(cluster.endpoints().get(full), CALL_LIMIT);
        Waiting.until(
                "the node takes no calls",
                CHANGE_LIMIT,
                () -> behind.maintenance()
                        .status(StatusRequest.getDefaultInstance())
                        .getErrorsList()
                        .contains(ServerError.BEHIND_FULL_DISK.text()),
                cluster::logs);
        requireAll(channels, leader);
        disks.get(full).free();
        awaitPut(cluster, channels, full);
        requireAll(channels, full);
    }

    /** Writes a value of 1 MiB and remembers the key if the write was acknowledged. */
    private Status put(MemberChannels channels, int member) {
        int key = next++;
        try {
            channels.kv(member, CALL_LIMIT)
                    .put(PutRequest.newBuilder()
                            .setKey(key(key))
                            .setValue(value)
                            .build());
            acknowledged.add(key);
            return Status.OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus();
        }
    }

    private void awaitPut(RealCluster cluster, MemberChannels channels, int member) {
        Waiting.until(
                "writes are accepted again",
                CHANGE_LIMIT,
                () -> put(channels, member).isOk(),
                cluster::logs);
    }

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8(String.format("disk/%06d", number));
    }

    /** Requires that a linearizable read at this member returns all acknowledged keys. */
    private void requireAll(MemberChannels channels, int member) {
        RangeResponse all = channels.kv(member, CALL_LIMIT)
                .range(RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("disk/"))
                        .setRangeEnd(ByteString.copyFromUtf8("disk0"))
                        .setKeysOnly(true)
                        .build());
        List<ByteString> found =
                all.getKvsList().stream().map(each -> each.getKey()).toList();
        assertThat(found)
                .containsAll(acknowledged.stream().map(FullDiskTest::key).toList());
    }
}
