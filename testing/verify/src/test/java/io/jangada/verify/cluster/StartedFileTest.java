package io.jangada.verify.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.command.ExitCode;
import io.jangada.verify.process.RealCluster;
import io.jangada.verify.process.ServerNode;
import io.jangada.verify.process.TreeRemoval;
import io.jangada.verify.process.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Erases all data folders of real servers whose user has a state folder. */
@Timeout(300)
@Tag("process")
final class StartedFileTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);

    @Test
    void serversThatHaveHadPeersBootstrapOnlyAfterTheAdvisedStep(@TempDir Path folder) throws IOException {
        Path state = Files.createDirectories(folder.resolve("state/jangada"));
        try (RealCluster cluster = start(2, folder)) {
            Waiting.until(
                    "both files",
                    LIMIT,
                    () -> state.toFile().list((_, name) -> !name.endsWith(".tmp")).length == 2,
                    cluster::logs);
            erase(cluster);
            for (ServerNode node : cluster.nodes()) {
                node.start();
                assertThat(node.awaitEnd(LIMIT)).isEqualTo(ExitCode.CANNOT_START);
                Files.delete(
                        Path.of(node.log().replaceFirst("(?s).*new cluster, delete (\\S+started-[0-9a-f-]+).*", "$1")));
            }
            cluster.nodes().forEach(ServerNode::start);
            cluster.awaitServing(LIMIT);
        }
    }

    @Test
    void aSingleServerStartsAgain(@TempDir Path folder) {
        try (RealCluster cluster = start(1, folder)) {
            erase(cluster);
            cluster.nodes().forEach(ServerNode::start);
            cluster.awaitServing(LIMIT);
            assertThat(folder.resolve("state")).doesNotExist();
        }
    }

    private static RealCluster start(int size, Path folder) {
        return RealCluster.start(
                size,
                folder,
                List.of(),
                Map.of("XDG_STATE_HOME", folder.resolve("state").toString()));
    }

    private static void erase(RealCluster cluster) {
        for (int node = 0; node < cluster.nodes().size(); node++) {
            cluster.nodes().get(node).kill9();
            TreeRemoval.remove(cluster.dataOf(node));
        }
    }
}
