package io.jangada.verify.archive;

import static io.jangada.verify.archive.ArchiveCommandsTest.awaitArchived;
import static io.jangada.verify.archive.ArchiveCommandsTest.jangada;
import static io.jangada.verify.archive.ArchiveCommandsTest.succeed;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.verify.process.RealCluster;
import io.jangada.verify.process.Release;
import io.jangada.verify.process.ServerNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An archive that real servers of the last release have started. */
@Timeout(2_400)
@Tag("process")
final class ArchiveUpgradeTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @Test
    void eachReleaseContinuesAndRestoresTheArchiveOfTheOther(@TempDir Path folder) {
        Release old = Release.last();
        String url = "file:" + folder.resolve("archive");
        List<String> flags = List.of("--backup-url=" + url, "--backup-interval=200ms");
        try (RealCluster cluster = RealCluster.start(old, 2, folder, flags, _ -> {})) {
            awaitArchived(cluster);
            putUnder(cluster, 0, 2);
            upgrade(cluster, 0);
            putUnder(cluster, 0, 3);
            succeed("backup", "now", "--timeout=60000", endpoints(cluster));
            putUnder(cluster, 1, 4);
            assertThat(old.jangada(List.of("snapshot", "restore", url, "--data-dir=" + folder.resolve("old"))))
                    .contains("Restored revision 4 ");
            upgrade(cluster, 1);
            putUnder(cluster, 1, 5);
        }
        assertThat(succeed("backup", "list", url)).containsOnlyOnce("Timeline").doesNotContain("GAP");
        succeed("backup", "verify", url);
        assertThat(succeed("snapshot", "restore", url, "--data-dir=" + folder.resolve("new")))
                .contains("Restored revision 5 ");
    }

    private static String endpoints(RealCluster cluster) {
        return "--endpoints=" + String.join(",", cluster.endpoints());
    }

    private static void upgrade(RealCluster cluster, int member) {
        ServerNode node = cluster.nodes().get(member);
        assertThat(node.stop(LIMIT)).as(node.log()).isZero();
        node.use(null);
        node.start();
        cluster.awaitServing(LIMIT);
    }

    /** Creates a revision and archives it while this member leads. */
    private static void putUnder(RealCluster cluster, int leader, long revision) {
        succeed("transfer", cluster.nodes().get(leader).name(), "--timeout=60000", endpoints(cluster));
        jangada(cluster, "put", "key", "value");
        ArchiveFaultsTest.awaitArchived(cluster, revision);
    }
}
