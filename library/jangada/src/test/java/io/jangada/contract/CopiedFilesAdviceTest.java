package io.jangada.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.Jangada;
import io.jangada.LocalNetwork;
import io.jangada.api.RaftNode;
import io.jangada.api.StateFile;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** A node says once that it copies files which it could link. */
@Isolated("Other tests log the same advice, and change the levels of the loggers")
@Timeout(120)
class CopiedFilesAdviceTest {
    private final Path folder;

    CopiedFilesAdviceTest(@TempDir Path folder) {
        this.folder = folder;
    }

    private record OneFile(StateFile file, boolean sharesSnapshotFiles) implements StateMachine<String> {
        @Override
        public String apply(long index, long term, byte[] command) {
            return "";
        }

        @Override
        public Optional<StateSnapshot> snapshot() {
            return Optional.of(new StateSnapshot() {
                @Override
                public List<StateFile> files() {
                    return List.of(file);
                }

                @Override
                public void writeTo(OutputStream out) {}

                @Override
                public void close() {}
            });
        }
    }

    @Test
    void onlyCopiesOfOwnFilesAreReported() throws IOException {
        StateFile table = StateFile.at(Files.writeString(folder.resolve("table"), "rows"));
        assertThat(adviceFor("copied", new OneFile(table, false))).hasSize(1);
        assertThat(adviceFor("shared", new OneFile(table, true))).isEmpty();
        assertThat(adviceFor("memory", new OneFile(StateFile.of("table", new byte[1]), false)))
                .isEmpty();
        assertThat(adviceFor("folder", new NumberedOrders(true))).isEmpty();
    }

    private List<String> adviceFor(String name, StateMachine<String> machine) throws IOException {
        try (NodeLog log = new NodeLog("io.jangada");
                RaftNode<String> node = Jangada.builder(machine)
                        .self(1, "a:1")
                        .network(new LocalNetwork())
                        .directory(folder.resolve(name))
                        .requestTimeout(Duration.ofMinutes(1))
                        .start()) {
            for (int round = 0; round < 2; round++) {
                node.propose(new byte[1]).join();
                node.takeSnapshot().join();
            }
            return log.with("sharesSnapshotFiles");
        }
    }
}
