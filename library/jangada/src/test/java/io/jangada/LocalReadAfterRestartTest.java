package io.jangada;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.RaftNode;
import io.jangada.api.ReadLevel;
import io.jangada.core.model.NodeId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One of two voters restarts alone, so it has no leader. */
@Timeout(120)
class LocalReadAfterRestartTest {
    private final LocalNetwork network = new LocalNetwork();
    private final Path folder;

    LocalReadAfterRestartTest(@TempDir Path folder) {
        this.folder = folder;
    }

    private RaftNode<String> start(int id, Lines lines) throws IOException {
        return Jangada.builder(lines)
                .network(network)
                .directory(folder.resolve("n" + id))
                .self(NodeId.of(id), "n" + id + ":1")
                .peer(NodeId.of(3 - id), "n" + (3 - id) + ":1")
                .requestTimeout(Duration.ofMinutes(1))
                .start();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theFirstReadIncludesAllAppliedCommands(boolean withSnapshot) throws IOException {
        try (RaftNode<String> one = start(1, new Lines());
                RaftNode<String> two = start(2, new Lines())) {
            StableLeader.await(List.of(one, two));
            two.propose("a".getBytes(StandardCharsets.UTF_8)).join();
            one.readBarrier().join();
            if (withSnapshot) {
                one.takeSnapshot().join();
            }
            one.propose("b".getBytes(StandardCharsets.UTF_8)).join();
        }
        Lines lines = new Lines();
        try (RaftNode<String> alone = start(1, lines)) {
            assertThat(alone.read(ReadLevel.LOCAL, lines::all).join()).containsExactly("a", "b");
        }
    }
}
