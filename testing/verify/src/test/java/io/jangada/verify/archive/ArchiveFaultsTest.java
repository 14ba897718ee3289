package io.jangada.verify.archive;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.backup.format.ArchiveKeys;
import io.jangada.backup.read.ArchiveReplay;
import io.jangada.backup.read.ArchiveTimeline;
import io.jangada.backup.read.BackupArchive;
import io.jangada.backup.read.ReplayReport;
import io.jangada.backup.read.RestoreGoal;
import io.jangada.backup.store.ArchiveUrl;
import io.jangada.cli.output.ProgressLines;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.model.Bytes;
import io.jangada.seeds.Seeds;
import io.jangada.verify.process.LocalCommand;
import io.jangada.verify.process.MemberChannels;
import io.jangada.verify.process.MetricsProbe;
import io.jangada.verify.process.RealCluster;
import io.jangada.verify.process.ServerNode;
import io.jangada.verify.process.Waiting;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** A cluster under load writes to S3, while members are killed and the store is away. */
@Isolated("sets system properties")
@Timeout(900)
@Tag("process")
final class ArchiveFaultsTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String URL = "s3://" + MinioServer.BUCKET + "/faults";
    private static final ReplayReport SILENT = new ProgressLines(new PrintWriter(new StringWriter()));

    @TempDir
    Path folder = Path.of("");

    @Test
    void restoresEqualTheHistoryOfTheCluster() throws IOException {
        Path config = Files.writeString(folder.resolve("settings.yaml"), "backup-interval: 10s\n");
        List<String> flags = List.of("--config=" + config);
        try (MinioServer minio = new MinioServer(folder);
                RealCluster cluster = RealCluster.start(3, folder, flags, minio.settings.environment());
                MemberChannels channels = new MemberChannels(cluster.endpoints())) {
            long first = startArchive(cluster, channels, config);
            long last;
            try (ArchiveLoad load = new ArchiveLoad(channels)) {
                killLeader(cluster, channels, load);
                awaitArchived(cluster, load.awaitProgress());

                minio.proxy.refuse();
                killLeader(cluster, channels, load);
                // The member starts although the store is away, and status names the cause.
                Waiting.until(
                        "the problem",
                        LIMIT,
                        () -> status(cluster).contains("Check that the store runs"),
                        cluster::logs);
                minio.proxy.heal();
                minio.proxy.hold();
                killLeader(cluster, channels, load);
                minio.proxy.resetConnections();
                minio.proxy.heal();
                last = load.awaitProgress();
                awaitArchived(cluster, last);
            }
            assertThat(cluster.logs()).doesNotContain(S3Settings.SECRET);
            compareRevisions(cluster, channels, first, last);
            assertThat(LocalCommand.run("backup", "verify", URL, "--temp-dir=" + folder)
                            .output())
                    .contains("the restored states have the recorded hashes");

            // The metric must never hide a change that the archive lacks.
            try (ArchiveLoad load = new ArchiveLoad(channels)) {
                load.awaitProgress();
                int leader = cluster.awaitLeader(channels, LIMIT);
                long asked = System.currentTimeMillis();
                double lag = metric(cluster.nodes().get(leader), "jangada_backup_lag_seconds");
                cluster.nodes().forEach(ServerNode::kill9);
                assertThat(oldestLostMillis(load.acknowledgedBy.get(leader)))
                        .isGreaterThanOrEqualTo(asked - Math.round(1000 * lag));
            }
        }
    }

    /** This depends on the speed of the machine, but has five seconds to spare. */
    @Test
    @Tag("long")
    void theLossOfAllMembersLosesLessThanTheInterval() throws IOException {
        try (MinioServer minio = new MinioServer(folder);
                RealCluster cluster =
                        RealCluster.start(3, folder, List.of("--backup-url=" + URL), minio.settings.environment());
                MemberChannels channels = new MemberChannels(cluster.endpoints());
                ArchiveLoad load = new ArchiveLoad(channels)) {
            awaitArchived(cluster, load.awaitProgress());
            killLeader(cluster, channels, load);
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(13));
            long killed = System.currentTimeMillis();
            cluster.nodes().forEach(ServerNode::kill9);

            long ageMillis = killed - Math.min(killed, oldestLostMillis(load.acknowledged));
            System.out.println("the oldest lost write was " + ageMillis + " ms old");
            assertThat(ageMillis).isLessThan(10_000);
        }
    }

    /**
     * Starts the archive after all members have joined, because a late member would cause a second timeline. Returns
     * the first revision in the archive.
     */
    private static long startArchive(RealCluster cluster, MemberChannels channels, Path config) throws IOException {
        try (ArchiveLoad load = new ArchiveLoad(channels)) {
            load.awaitProgress();
        }
        Files.writeString(config, "backup-url: " + URL + "\nbackup-interval: 1s\nbackup-full-interval: 8s\n");
        cluster.nodes().forEach(ServerNode::kill9);
        cluster.nodes().forEach(ServerNode::start);
        cluster.awaitServing(LIMIT);
        awaitArchived(cluster, 1);
        return (long) metric(cluster.nodes().get(0), "jangada_backup_revision");
    }

    private static void killLeader(RealCluster cluster, MemberChannels channels, ArchiveLoad load) {
        load.awaitProgress();
        ServerNode leader = cluster.nodes().get(cluster.awaitLeader(channels, LIMIT));
        leader.kill9();
        load.awaitProgress();
        leader.start();
        cluster.awaitServing(LIMIT);
    }

    private static String status(RealCluster cluster) {
        return LocalCommand.run("status", "--endpoints=" + String.join(",", cluster.endpoints()))
                .output();
    }

    private static double metric(ServerNode node, String name) {
        return requireNonNull(MetricsProbe.read(node.endpoint()).get(name));
    }

    static void awaitArchived(RealCluster cluster, long revision) {
        Waiting.until(
                "revision " + revision + " is in the archive",
                LIMIT,
                () -> cluster.nodes().stream()
                        .allMatch(node -> metric(node, "jangada_backup_revision") >= revision
                                && metric(node, "jangada_backup_newest_full_seconds") > 0),
                cluster::logs);
    }

    private void compareRevisions(RealCluster cluster, MemberChannels channels, long first, long last)
            throws IOException {
        try (BackupArchive archive = BackupArchive.open(ArchiveUrl.parse(URL), ArchiveKeys.NONE)) {
            assertThat(archive.timelines()).as(cluster::logs).hasSize(1);
            ArchiveTimeline timeline = archive.timelines().get(0);
            assertThat(timeline.spans()).as("spans between gaps").hasSize(1);
            assertThat(timeline.spans().get(0).fulls()).hasSizeGreaterThan(1);
            for (long revision :
                    new Random(50).longs(Seeds.count(100), first, last + 1).toArray()) {
                try (ArchiveReplay replay = new ArchiveReplay(archive, timeline, folder, SILENT)) {
                    replay.runTo(RestoreGoal.ofRevision(revision));
                    assertThat(replay.store().revision()).isEqualTo(revision);
                    assertThat(keysOf(replay.store())).isEqualTo(keysOf(channels, revision));
                }
            }
        }
    }

    private static List<String> keysOf(KeyValueStore store) {
        return store.range(io.jangada.kv.model.RangeRequest.of(Bytes.of("a"), Bytes.of("z"))).kvs().stream()
                .map(kv -> kv.key() + " " + kv.value() + " "
                        + List.of(kv.createRevision(), kv.modRevision(), kv.version()))
                .toList();
    }

    private static List<String> keysOf(MemberChannels channels, long revision) {
        RangeRequest all = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("a"))
                .setRangeEnd(ByteString.copyFromUtf8("z"))
                .setRevision(revision)
                .build();
        return channels.kv(0, LIMIT).range(all).getKvsList().stream()
                .map(kv -> kv.getKey().toStringUtf8() + " " + kv.getValue().toStringUtf8() + " "
                        + List.of(kv.getCreateRevision(), kv.getModRevision(), kv.getVersion()))
                .toList();
    }

    /** Restores the latest moment, and returns when the first write after it was acknowledged. */
    private long oldestLostMillis(NavigableMap<Long, Long> acknowledged) {
        String output = LocalCommand.run("snapshot", "restore", URL, "--data-dir=" + folder.resolve("restored"))
                .output();
        Matcher restored = Pattern.compile("Restored revision (\\d+) ").matcher(output);
        assertThat(restored.find()).as(output).isTrue();
        return acknowledged.tailMap(Long.parseLong(restored.group(1)), false).values().stream()
                .min(Long::compare)
                .orElse(Long.MAX_VALUE);
    }
}
