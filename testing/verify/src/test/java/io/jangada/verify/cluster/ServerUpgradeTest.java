package io.jangada.verify.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.config.ProductVersion;
import io.jangada.testkit.history.HistoryRecorder;
import io.jangada.testkit.history.VersionedRegisterModel.Answer;
import io.jangada.testkit.history.VersionedRegisterModel.Op;
import io.jangada.testkit.history.VersionedRegisterModel.Put;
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
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows docs/upgrading.md with real servers of the last release, under load. */
@Timeout(2_400)
@Tag("process")
final class ServerUpgradeTest {
    private static final int CLIENTS = 12;
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final List<String> SMALL_LOG = List.of("--snapshot-count=30", "--snapshot-catchup-entries=5");

    private final Release old = Release.last();
    private final HistoryRecorder<Op, Answer> recorder = new HistoryRecorder<>(System::nanoTime);
    private int restarts;

    @Test
    void aClusterUpgradesMemberByMemberAndGoesBack(@TempDir Path folder) throws IOException {
        String backup = folder.resolve("backup").toString();
        try (RealCluster cluster = RealCluster.start(old, 3, folder, SMALL_LOG, _ -> {});
                MemberChannels channels = new MemberChannels(cluster.endpoints());
                Workload load = Workload.start(channels, recorder, CLIENTS, Duration.ofSeconds(3))) {
            Operator operator = new Operator(cluster, channels);
            operator.put(0, "saved", "before the upgrade");
            String endpoint = "--endpoints=" + cluster.endpoints().get(0);
            old.jangada(List.of("snapshot", "save", backup, endpoint, "--timeout=60000"));
            operator.put(0, "saved", "too late");

            Restarts members = new Restarts(cluster, channels, operator, load);
            // Only old members run while n1 is stopped, so an old one leads and sends the snapshot.
            members.restart(null, 0, 1);
            // Likewise, an upgraded member leads and sends the snapshot here. The stopped member keeps the way back.
            members.restart(old, 2, 1, 0);
            members.restart(null, 0, 1, 2);
            assertThat(operator.run("status").lines())
                    .filteredOn(line -> line.contains(" " + ProductVersion.CURRENT.number() + " "))
                    .hasSize(3);
            // The members store entries and snapshots after all are upgraded.
            members.awaitCompaction(List.of(0, 1, 2));
            load.stop();
            Verdict.readEverything(channels, recorder, CLIENTS, restarts + 1);
            Verdict.stopAndCompare(cluster);

            cluster.nodes().forEach(node -> node.use(old));
            if (Release.opensOrLeavesUnchanged(
                    IntStream.range(0, 3).mapToObj(cluster::dataOf).toList(),
                    () -> cluster.nodes().forEach(ServerNode::start),
                    () -> cluster.nodes().stream().allMatch(ServerNode::isServing),
                    () -> cluster.nodes().stream().noneMatch(ServerNode::isRunning),
                    cluster::logs)) {
                try (MemberChannels reopened = new MemberChannels(cluster.endpoints())) {
                    Verdict.readEverything(reopened, recorder, CLIENTS, restarts + 1);
                }
            }
            Verdict.judge(recorder);
        }
        requireRestore(backup, Files.createDirectory(folder.resolve("restored")));
    }

    private void requireRestore(String backup, Path folder) {
        Consumer<List<String>> restore =
                flags -> old.jangada(Stream.concat(Stream.of("snapshot", "restore", backup), flags.stream())
                        .toList());
        try (RealCluster cluster = RealCluster.start(old, 3, folder, List.of(), restore);
                MemberChannels channels = new MemberChannels(cluster.endpoints())) {
            Operator operator = new Operator(cluster, channels);
            for (int member = 0; member < 3; member++) {
                assertThat(operator.get(member, "saved")).isEqualTo("before the upgrade");
            }
        }
    }

    private final class Restarts {
        private final RealCluster cluster;
        private final MemberChannels channels;
        private final Operator operator;
        private final Workload load;

        Restarts(RealCluster cluster, MemberChannels channels, Operator operator, Workload load) {
            this.cluster = cluster;
            this.channels = channels;
            this.operator = operator;
            this.load = load;
        }

        /** Restarts the members in turn with a release, or with this build if it is null. Each needs a snapshot. */
        void restart(@Nullable Release release, int... members) {
            for (int member : members) {
                ServerNode node = cluster.nodes().get(member);
                assertThat(node.stop(LIMIT)).as(node.log()).isZero();
                load.beginRound(++restarts);
                awaitCompaction(List.of((member + 1) % 3, (member + 2) % 3));
                node.use(release);
                node.start();
                Waiting.until(node.name() + " serves", LIMIT, node::isServing, cluster::logs);
                channels.connectAgain(member);
                IntStream.range(0, 3).forEach(this::putThrough);
                assertThat(cluster.nodes()).noneMatch(each -> each.log().contains(Release.UNREADABLE_MESSAGE));
            }
        }

        /** Waits until the members have compacted all entries that they have now, and the next one. */
        void awaitCompaction(List<Integer> members) {
            long last = members.stream()
                    .mapToLong(member -> channels.state(member, LIMIT).getLastIndex())
                    .max()
                    .orElseThrow();
            for (int member : members) {
                operator.await("a compaction", member, state -> state.getFirstIndex() > last + 1);
            }
        }

        private void putThrough(int member) {
            RecordingClient client = new RecordingClient(CLIENTS, channels, recorder, LIMIT);
            Waiting.until(
                    "a put through " + operator.nameOf(member),
                    LIMIT,
                    () -> client.ask(member, new Put(Workload.key(restarts, member), "at " + System.nanoTime()))
                            .isPresent(),
                    cluster::logs);
        }
    }
}
