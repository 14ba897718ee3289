package io.jangada.verify.archive;

import static io.jangada.verify.archive.ArchiveCommandsTest.awaitArchived;
import static io.jangada.verify.archive.ArchiveCommandsTest.jangada;
import static io.jangada.verify.archive.ArchiveCommandsTest.succeed;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.verify.process.RealCluster;
import io.jangada.verify.process.Release;
import io.jangada.verify.process.ServerNode;
import io.jangada.verify.process.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An archive that a real cluster of release 0.4.0 has started. */
@Tag("release")
@Timeout(2400)
final class ArchiveUpgradeTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @TempDir
    Path folder = Path.of("");

    private String url() {
        return "file:" + folder.resolve("archive");
    }

    @Test
    void itIsRestoredAndContinuedThroughARollingUpgrade() throws IOException {
        // Release 0.4.0 starts a second timeline if a member is three intervals late, so the archive starts later.
        Path config = Files.writeString(folder.resolve("settings.yaml"), "backup-interval: 10s\n");
        Instant first;
        try (RealCluster cluster = RealCluster.start(Release.V0_4_0, 3, folder, List.of("--config=" + config))) {
            jangada(cluster, "put", "key", "before the archive");
            Files.writeString(config, "backup-url: " + url() + "\nbackup-interval: 1s\n");
            cluster.nodes().forEach(node -> node.stop(LIMIT));
            cluster.nodes().forEach(ServerNode::start);
            cluster.awaitServing(LIMIT);
            awaitArchived(cluster);
            put(cluster, "first");
            first = Instant.now();
            put(cluster, "second");
            cluster.nodes().forEach(ServerNode::kill9);
            Instant lost = Instant.now();
            Waiting.until("an age after the loss", LIMIT, () -> Instant.now().isAfter(lost.plusSeconds(1)), () -> "");
            assertRestores("second", List.of(), "--time=1s ago");

            cluster.nodes().forEach(ServerNode::start);
            cluster.awaitServing(LIMIT);
            for (ServerNode node : cluster.nodes()) {
                node.stop(LIMIT);
                node.useThisBuild();
                node.start();
                cluster.awaitServing(LIMIT);
                succeed(
                        "transfer",
                        node.name(),
                        "--timeout=60000",
                        "--endpoints=" + String.join(",", cluster.endpoints()));
                put(cluster, node.name());
            }
        }

        assertThat(succeed("backup", "list", url()))
                .containsOnlyOnce("Timeline")
                .doesNotContain("GAP");
        succeed("backup", "verify", url());
        assertRestores("first", List.of(), "--time=" + first);
        assertRestores("n3", List.of("--backup-url=" + url(), "--backup-interval=1s"));
        // The restored cluster has continued the one history.
        assertThat(succeed("snapshot", "restore", url(), "--data-dir=" + folder.resolve("again")))
                .contains("Restored revision 1000000008 ");
    }

    private static void put(RealCluster cluster, String value) {
        jangada(cluster, "put", "key", value);
        awaitArchived(cluster);
    }

    /** Restores three members with the same command, as the manual of release 0.4.0 does. */
    private void assertRestores(String value, List<String> flags, String... options) throws IOException {
        Consumer<List<String>> restore =
                member -> succeed(Stream.of(List.of("snapshot", "restore", url()), List.of(options), member)
                        .flatMap(List::stream)
                        .toArray(String[]::new));
        try (RealCluster cluster =
                RealCluster.startPrepared(3, Files.createDirectory(folder.resolve("with-" + value)), flags, restore)) {
            for (String endpoint : cluster.endpoints()) {
                assertThat(succeed("get", "key", "--timeout=60000", "--endpoints=" + endpoint))
                        .isEqualTo("key\n" + value + "\n");
            }
            if (!flags.isEmpty()) {
                put(cluster, "restored");
                succeed("backup", "now", "--timeout=60000", "--endpoints=" + String.join(",", cluster.endpoints()));
            }
        }
    }
}
