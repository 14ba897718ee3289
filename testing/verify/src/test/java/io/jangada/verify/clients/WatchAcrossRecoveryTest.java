package io.jangada.verify.clients;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.etcd.rpc.WatchCreateRequest;
import io.jangada.etcd.rpc.WatchGrpc;
import io.jangada.etcd.rpc.WatchRequest;
import io.jangada.server.client.EndpointConnection;
import io.jangada.server.client.ServerEndpoint;
import io.jangada.verify.process.LocalCommand;
import io.jangada.verify.process.RealCluster;
import io.jangada.verify.process.ServerNode;
import io.jangada.verify.process.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a raised revision ends the watches of clients that have seen lost writes. */
@Tag("process")
final class WatchAcrossRecoveryTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @Test
    @Timeout(value = 400, unit = TimeUnit.SECONDS)
    void allSurvivorsGetTheRaisedRevision(@TempDir Path folder) throws Exception {
        try (RealCluster cluster = RealCluster.start(3, folder)) {
            List<ServerNode> nodes = cluster.nodes();
            Etcdctl all = new Etcdctl(folder, cluster.endpoints()).patient();
            Etcdctl first = all.at(List.of(cluster.endpoints().get(0)));
            Etcdctl second = all.at(List.of(cluster.endpoints().get(1)));
            // Without the third member, the first one has every committed entry.
            nodes.get(2).kill9();
            awaitLeader(first, cluster);
            first.call("put", "k", "kept");
            nodes.subList(0, 2).forEach(ServerNode::kill9);
            String data = "--data-dir=" + cluster.dataOf(0);
            assertThat(LocalCommand.run("recover", data, "--member=n1,n2", "--yes")
                            .output())
                    .contains("raises its revision", "Done");

            // This client has seen revisions up to 9. It passes the gate of the second member before that raises
            // its revision, as a proxy can.
            ServerEndpoint direct = ServerEndpoint.parse(cluster.endpoints().get(1), LIMIT);
            nodes.get(1).start();
            Waiting.until(
                    "the second member answers",
                    LIMIT,
                    () -> LocalCommand.run("get", "k", "--serializable", "--endpoints=" + direct)
                                    .exitCode()
                            == 0,
                    cluster::logs);
            long raised;
            try (EndpointConnection connection = direct.connect()) {
                var watch = WatchGrpc.newBlockingV2Stub(connection.channel())
                        .withDeadlineAfter(LIMIT)
                        .watch();
                watch.write(WatchRequest.newBuilder()
                        .setCreateRequest(WatchCreateRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8("k"))
                                .setStartRevision(10))
                        .build());
                assertThat(watch.read().getCreated()).isTrue();
                nodes.get(0).start();
                raised = watch.read().getCompactRevision();
                assertThat(raised).isGreaterThan(1_000_000_000);
            }
            for (Etcdctl member : List.of(first, second)) {
                awaitLeader(member, cluster);
                assertThat(member.call("get", "k", "-w", "json"))
                        .contains("\"revision\":" + raised, "\"mod_revision\":2");
            }
            assertThat(second.call("put", "k", "new", "-w", "json")).contains("\"revision\":" + (raised + 1));
        }
    }

    private static void awaitLeader(Etcdctl member, RealCluster cluster) {
        Waiting.until(
                "a read succeeds",
                LIMIT,
                () -> member.run("", LIMIT, "get", "k").exitCode() == 0,
                cluster::logs);
    }
}
