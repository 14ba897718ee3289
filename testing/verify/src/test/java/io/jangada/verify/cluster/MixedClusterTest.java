package io.jangada.verify.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.etcd.rpc.AuthGrpc;
import io.jangada.etcd.rpc.AuthUserAddRequest;
import io.jangada.etcd.rpc.AuthenticateRequest;
import io.jangada.etcd.rpc.LeaseGrantRequest;
import io.jangada.etcd.rpc.LeaseGrpc;
import io.jangada.etcd.rpc.LeaseTimeToLiveRequest;
import io.jangada.ports.FreePorts;
import io.jangada.verify.process.MemberChannels;
import io.jangada.verify.process.RealCluster;
import io.jangada.verify.process.Release;
import io.jangada.verify.process.ServerNode;
import io.jangada.verify.process.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests clusters in which real servers have an earlier release. */
@Timeout(2_400)
@Tag("process")
final class MixedClusterTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String LARGE = "x".repeat(3 << 20);
    private static final List<String> FLAGS = List.of(
            "--snapshot-count=10",
            "--snapshot-catchup-entries=1",
            "--max-request-bytes=" + (4 << 20),
            "--request-timeout=60000");

    @Test
    void theLastReleaseUnderstandsAllFeaturesBeforeAllMembersHaveAnswered(@TempDir Path folder) {
        Release old = Release.last();
        try (RealCluster cluster = RealCluster.unstarted(3, folder, FLAGS);
                MemberChannels channels = new MemberChannels(cluster.endpoints())) {
            Operator operator = new Operator(cluster, channels);
            ServerNode late = cluster.nodes().get(2);
            late.use(old);
            cluster.nodes().forEach(ServerNode::start);
            cluster.awaitServing(LIMIT);
            cluster.nodes().forEach(ServerNode::kill9);
            List<ServerNode> first = cluster.nodes().subList(0, 2);
            first.forEach(ServerNode::start);
            Waiting.until("a quorum", LIMIT, () -> first.stream().allMatch(ServerNode::isServing), cluster::logs);
            useFeatures(operator, channels, 1);
            long last = channels.state(0, LIMIT).getLastIndex();
            for (int member : List.of(0, 1)) {
                operator.await("a compaction", member, state -> {
                    operator.put(member, "filler", "");
                    return state.getFirstIndex() > last;
                });
            }

            late.start();
            cluster.awaitServing(LIMIT);
            assertThat(late.log()).containsPattern("snapshot of index \\d+ received: \\d+ files");
            operator.run(
                    "member",
                    "add",
                    "n4",
                    "--peer-url=http://" + FreePorts.addresses(1).get(0));
            useFeatures(operator, channels, 2);

            for (int id : List.of(1, 2)) {
                assertThat(operator.get(2, "large-" + id).equals(LARGE)).isTrue();
                assertThat(LeaseGrpc.newBlockingStub(channels.channel(2))
                                .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder()
                                        .setID(id)
                                        .build())
                                .getGrantedTTL())
                        .isEqualTo(3_600);
            }
            operator.run("user", "add", "root", "--no-password");
            operator.run("user", "grant-role", "root", "root");
            operator.run("auth", "enable");
            for (int id : List.of(1, 2)) {
                assertThat(AuthGrpc.newBlockingStub(channels.channel(2))
                                .authenticate(AuthenticateRequest.newBuilder()
                                        .setName("user-" + id)
                                        .setPassword("secret")
                                        .build())
                                .getToken())
                        .isNotEmpty();
            }
        }
    }

    private static void useFeatures(Operator operator, MemberChannels channels, int id) {
        operator.put(0, "large-" + id, LARGE);
        LeaseGrpc.newBlockingStub(channels.channel(0))
                .leaseGrant(
                        LeaseGrantRequest.newBuilder().setID(id).setTTL(3_600).build());
        AuthGrpc.newBlockingStub(channels.channel(0))
                .userAdd(AuthUserAddRequest.newBuilder()
                        .setName("user-" + id)
                        .setPassword("secret")
                        .build());
    }

    /** This test also fails the checks of a release in a checkout without history, which skips the upgrade tests. */
    @Test
    void aMemberThatHasMissedTheLastUpgradeIsRefusedWithAdviceThatWorks(@TempDir Path folder) {
        Release last = Release.last();
        try (RealCluster cluster = RealCluster.start(Release.of("0.7.0"), 3, folder, List.of(), _ -> {})) {
            restart(cluster, 0, last);
            restart(cluster, 1, last);
            cluster.awaitServing(LIMIT);

            ServerNode upgraded = restart(cluster, 0, null);
            String advice = "Upgrade to 0.8.0 first, or stop all members";
            Waiting.until("the refusal", LIMIT, () -> upgraded.log().contains(advice), cluster::logs);

            restart(cluster, 0, last);
            restart(cluster, 2, last);
            cluster.awaitServing(LIMIT);
            restart(cluster, 0, null);
            cluster.awaitServing(LIMIT);
        }
    }

    /** Restarts a member with a release, or with this build if it is null. */
    private static ServerNode restart(RealCluster cluster, int member, @Nullable Release release) {
        ServerNode node = cluster.nodes().get(member);
        // If this build has led, a member of 0.7.0 may have exited at an unknown command.
        node.kill9();
        node.use(release);
        node.start();
        Waiting.until("the start", LIMIT, () -> release == null || node.isServing(), cluster::logs);
        return node;
    }
}
