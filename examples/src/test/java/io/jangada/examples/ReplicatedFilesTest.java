package io.jangada.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.Jangada;
import io.jangada.api.RaftNode;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.model.NodeId;
import io.jangada.node.SnapshotPolicy;
import io.jangada.ports.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Takes snapshots of files on three nodes and restores them. */
@Timeout(120)
final class ReplicatedFilesTest {
    private final Path folder;
    private final List<String> addresses;
    private final List<ReplicatedFiles> states = new ArrayList<>();
    private final List<RaftNode<String>> nodes = new ArrayList<>();

    ReplicatedFilesTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        this.addresses = FreePorts.addresses(3);
    }

    @BeforeEach
    void startThree() throws IOException {
        for (int id = 1; id <= 3; id++) {
            states.add(new ReplicatedFiles(folder.resolve("state-" + id)));
            nodes.add(start(id));
        }
        FixedLeader.await(nodes);
    }

    @AfterEach
    void stop() {
        FixedLeader.close(nodes);
    }

    private RaftNode<String> start(int self) throws IOException {
        Jangada<String> builder = Jangada.builder(states.get(self - 1))
                .directory(data(self))
                .timing(FixedLeader.timingOf(self))
                .requestTimeout(Duration.ofMinutes(1))
                .snapshots(SnapshotPolicy.ON_REQUEST)
                .snapshotLimits(new SnapshotLimits(5, 1 << 10, 100 << 20));
        for (int id = 1; id <= 3; id++) {
            String address = addresses.get(id - 1);
            builder = id == self ? builder.self(NodeId.of(id), address) : builder.peer(NodeId.of(id), address);
        }
        return builder.start();
    }

    private Path data(int id) {
        return folder.resolve("data-" + id);
    }

    private static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(30, TimeUnit.SECONDS);
    }

    private void write(int node, String command) throws Exception {
        assertThat(get(nodes.get(node - 1).propose(command.getBytes(StandardCharsets.UTF_8))))
                .isEqualTo("written");
    }

    private String read(int node, String name) throws Exception {
        ReplicatedFiles state = states.get(node - 1);
        return get(nodes.get(node - 1).read(() -> state.read(name)));
    }

    private void restart(int id) throws IOException {
        nodes.get(id - 1).close();
        states.set(id - 1, new ReplicatedFiles(folder.resolve("state-" + id)));
        nodes.set(id - 1, start(id));
    }

    private boolean isInSnapshot(int node, String name) throws IOException {
        Path file = folder.resolve("state-" + node).resolve("current").resolve(name);
        try (Stream<Path> stored = Files.list(data(node))) {
            for (Path each : stored.toList()) {
                if (each.toString().endsWith(".part") && Files.isSameFile(each, file)) {
                    return true;
                }
            }
        }
        return false;
    }

    @Test
    void aNodeRestartsWithTheFilesOfItsSnapshot() throws Exception {
        // Files with equal content would be one file in the snapshot.
        write(1, "kept=kept");
        write(1, "replaced=one");
        assertThat(get(nodes.get(0).takeSnapshot()).inFiles()).isTrue();
        assertThat(isInSnapshot(1, "kept")).isTrue();
        write(1, "replaced=two");
        assertThat(isInSnapshot(1, "replaced")).isFalse();
        restart(1);
        assertThat(read(1, "kept")).isEqualTo("kept");
        assertThat(read(1, "replaced")).isEqualTo("two");
        assertThat(isInSnapshot(1, "kept")).isTrue();
    }

    /** The log of the other nodes no longer has the entries that this node lacks. */
    @Test
    void aSlowNodeReceivesTheFilesOfASnapshot() throws Exception {
        write(1, "first=one");
        nodes.get(2).close();
        for (int i = 0; i < 50; i++) {
            write(1, "file-" + i + "=" + i);
        }
        for (int node = 1; node <= 2; node++) {
            assertThat(get(nodes.get(node - 1).readBarrier())).isPositive();
            assertThat(get(nodes.get(node - 1).takeSnapshot()).inFiles()).isTrue();
        }
        restart(3);
        assertThat(read(3, "first")).isEqualTo("one");
        assertThat(read(3, "file-49")).isEqualTo("49");
        assertThat(nodes.get(2).status().raft().firstIndex()).isGreaterThan(1);
    }

    @Test
    void anEmptyStateHasAnEmptySnapshot() throws Exception {
        assertThat(get(nodes.get(0).readBarrier())).isPositive();
        assertThat(get(nodes.get(0).takeSnapshot()).inFiles()).isFalse();
        restart(1);
        assertThat(read(1, "any")).isEmpty();
        write(1, "any=text");
        assertThat(read(1, "any")).isEqualTo("text");
    }
}
