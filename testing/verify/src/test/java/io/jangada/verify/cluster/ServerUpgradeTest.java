package io.jangada.verify.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.config.ProductVersion;
import io.jangada.testkit.history.HistoryRecorder;
import io.jangada.testkit.history.VersionedRegisterModel.Answer;
import io.jangada.testkit.history.VersionedRegisterModel.Op;
import io.jangada.verify.process.MemberChannels;
import io.jangada.verify.process.RealCluster;
import io.jangada.verify.process.Release;
import io.jangada.verify.process.ServerNode;
import io.jangada.verify.process.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Follows docs/upgrading.md with real builds of the earlier releases, under load. */
@Tag("release")
@Timeout(3_600)
final class ServerUpgradeTest {
    private static final int CLIENTS = 12;
    private static final Duration LIMIT = Duration.ofMinutes(2);
    /** A stopped member misses more entries than the others keep, so it needs a snapshot of another release. */
    private static final List<String> SMALL_LOG = List.of("--snapshot-count", "40", "--snapshot-catchup-entries", "5");

    private static final int MISSED_CHANGES = 100;

    @ParameterizedTest
    @MethodSource("io.jangada.verify.process.Release#selected")
    void aClusterUpgradesMemberByMemberAndGoesBack(Release old, @TempDir Path folder) throws IOException {
        HistoryRecorder<Op, Answer> recorder = new HistoryRecorder<>(System::nanoTime);
        try (RealCluster cluster = RealCluster.start(old, 3, folder, SMALL_LOG);
                MemberChannels channels = new MemberChannels(cluster.endpoints());
                Workload load = Workload.start(channels, recorder, CLIENTS, Duration.ofSeconds(3))) {
            Restarts restarts = new Restarts(cluster, channels, load);
            restarts.upgrade(0, 1);
            // Each version leads the other.
            restarts.lead(0);
            restarts.goBack(old, 1);
            restarts.lead(2);
            restarts.goBack(old, 0);
            restarts.upgrade(0, 1, 2);
            if (old.readsCurrentFolders()) {
                restarts.goBack(old, 0, 1, 2);
                restarts.upgrade(0, 1, 2);
            }
            load.stop();

            assertThat(new Operator(cluster, channels).run("status").lines())
                    .filteredOn(line -> line.contains(" " + ProductVersion.CURRENT.number() + " "))
                    .hasSize(3);
            Verdict.readEverything(channels, recorder, CLIENTS, restarts.count + 1);
            Verdict.judge(recorder);
            Verdict.stopAndCompare(cluster);
        }
    }

    private static final class Restarts {
        private final RealCluster cluster;
        private final MemberChannels channels;
        private final Workload load;
        private int count;

        Restarts(RealCluster cluster, MemberChannels channels, Workload load) {
            this.cluster = cluster;
            this.channels = channels;
            this.load = load;
        }

        void upgrade(int... members) {
            for (int member : members) {
                stop(member).useThisBuild();
                start(member);
            }
        }

        void goBack(Release old, int... members) throws IOException {
            for (int member : members) {
                stop(member).use(old);
                if (!old.readsCurrentFolders()) {
                    Files.move(cluster.storeOf(member), cluster.dataOf(member).resolveSibling("kv-" + count));
                }
                start(member);
            }
        }

        void lead(int member) {
            if (cluster.awaitLeader(channels, LIMIT) != member) {
                Operator operator = new Operator(cluster, channels);
                operator.run("transfer", operator.nameOf(member));
            }
        }

        private ServerNode stop(int member) {
            ServerNode node = cluster.nodes().get(member);
            assertThat(node.stop(LIMIT)).as(node.log()).isZero();
            load.beginRound(++count);
            long enough = load.acknowledgedChanges() + MISSED_CHANGES;
            Waiting.until(
                    "changes without " + node.name(),
                    LIMIT,
                    () -> readsItsPeers() && load.acknowledgedChanges() >= enough,
                    cluster::logs);
            return node;
        }

        private void start(int member) {
            ServerNode node = cluster.nodes().get(member);
            node.start();
            Waiting.until(node.name() + " serves", LIMIT, () -> readsItsPeers() && node.isServing(), cluster::logs);
            channels.connectAgain(member);
        }

        /** Returns true, or fails if a member has received a message that it cannot read. */
        private boolean readsItsPeers() {
            assertThat(cluster.nodes())
                    .flatMap(node -> node.log().lines().toList())
                    .noneMatch(line -> line.contains(Release.UNREADABLE_MESSAGE));
            return true;
        }
    }
}
