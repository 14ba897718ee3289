package io.jangada.verify.clients;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.etcd.mvcc.KeyValue;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.verify.process.MemberChannels;
import io.jangada.verify.process.RealCluster;
import io.jangada.verify.process.ServerNode;
import io.jangada.verify.process.Waiting;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs unmodified clients of etcd against three server processes, and kills the leader meanwhile. No acknowledged write
 * may be lost, watches must report each change once and in order, and the clients must keep their leases, locks and
 * elections.
 */
@Tag("process")
final class LeaderKillClientsTest {
    private static final int ROUNDS = Boolean.getBoolean("jangada.long") ? 10 : 1;
    /** IBM's client renews after five seconds. The rest is the time that a renewal may take on a busy machine. */
    private static final int TTL_SECONDS = 12;

    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final Path folder;

    LeaderKillClientsTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    @Timeout(600)
    void clientsContinueAfterTheLeaderWasKilled() throws Exception {
        PythonClient.require("etcd3", folder);
        PythonClient.require("etcd3gw", folder);
        EtcdctlSubcommands subcommands = new EtcdctlSubcommands(folder);
        try (RealCluster cluster = RealCluster.start(3, folder);
                MemberChannels channels = new MemberChannels(cluster.endpoints())) {
            subcommands.tryAll(cluster.endpoints());
            for (int round = 0; round < ROUNDS; round++) {
                killLeader(cluster, channels, subcommands, "-" + round);
            }
        }
    }

    private void killLeader(RealCluster cluster, MemberChannels channels, EtcdctlSubcommands subcommands, String suffix)
            throws Exception {
        int leader = cluster.awaitLeader(channels, LIMIT);
        int survivor = (leader + 1) % 3;
        ServerNode node = cluster.nodes().get(leader);
        List<String> survivors = new ArrayList<>(cluster.endpoints());
        survivors.remove(leader);
        List<String> endpoints = List.of(node.endpoint(), survivors.get(0), survivors.get(1));
        Path files = Files.createDirectory(folder.resolve("clients" + suffix));
        try (ClientGroup clients = ClientGroup.start(endpoints, files, suffix, TTL_SECONDS);
                EtcdctlMirror mirror = new EtcdctlMirror(new Etcdctl(files, endpoints), survivors.get(0), suffix);
                JetcdClient next = new JetcdClient(survivors)) {
            List<String> held = clients.held();
            Map<String, Long> before = keysWithLease(channels, survivor);
            before.keySet().retainAll(held);
            assertThat(before).hasSameSizeAs(held);
            long lease = next.lease(TTL_SECONDS);
            next.renew(lease);
            CompletableFuture<String> taken = next.lock("lock/jetcd" + suffix, lease);
            mirror.check("1");
            clients.awaitProgress();

            node.kill9();
            clients.awaitProgress();
            mirror.check("2");
            JetcdClient.await(next.lock("abandoned" + suffix, next.lease(TTL_SECONDS)));
            CompletableFuture<String> abandoned = next.lock("abandoned" + suffix, lease);
            subcommands.tryAll(survivors);
            node.start();
            Waiting.until(node.name() + " serves again", LIMIT, node::isServing, cluster::logs);
            // When this lock is free, all leases without a renewal since the kill have expired.
            JetcdClient.await(abandoned);

            clients.awaitProgress();
            clients.finish();
            assertThat(keysWithLease(channels, survivor)).containsAllEntriesOf(before);
            assertThat(taken).isNotDone();
            for (String key : held) {
                if (key.startsWith("lock/jetcd")) {
                    next.unlock(key);
                }
            }
            JetcdClient.await(taken);
        }
    }

    /** Returns the keys that have a lease, with the revisions at which they were created. */
    private static Map<String, Long> keysWithLease(MemberChannels channels, int member) {
        ByteString all = ByteString.copyFrom(new byte[1]);
        RangeRequest request =
                RangeRequest.newBuilder().setKey(all).setRangeEnd(all).build();
        Map<String, Long> keys = new HashMap<>();
        for (KeyValue entry : channels.kv(member, LIMIT).range(request).getKvsList()) {
            if (entry.getLease() != 0) {
                keys.put(entry.getKey().toStringUtf8(), entry.getCreateRevision());
            }
        }
        return keys;
    }

    /** These commands take a minute. */
    @Test
    @Tag("long")
    @Timeout(400)
    void etcdctlChecksTheCluster() {
        try (RealCluster cluster = RealCluster.start(3, folder)) {
            Etcdctl etcdctl = new Etcdctl(folder, cluster.endpoints());
            Duration limit = Duration.ofSeconds(150);
            assertThat(etcdctl.run("", limit, "check", "datascale").output())
                    .contains("PASS: Approximate system memory");
            assertThat(etcdctl.run("", limit, "check", "perf").output()).contains("PASS: Throughput");
        }
    }
}
