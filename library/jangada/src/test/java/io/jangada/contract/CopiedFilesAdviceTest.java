package io.jangada.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.LogLines;
import io.jangada.api.RaftNode;
import io.jangada.api.StateFile;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.rig.RealRig;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

/** A node says once that it copies files which it could link. */
@Isolated("Other tests log the same advice, and change the levels of the loggers")
@Timeout(120)
class CopiedFilesAdviceTest {
    @RegisterExtension
    final RealRig rig = RealRig.local();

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
        StateFile table = StateFile.at(Files.writeString(rig.path("table"), "rows"));
        assertThat(adviceFor("copied", new OneFile(table, false))).hasSize(1);
        assertThat(adviceFor("shared", new OneFile(table, true))).isEmpty();
        assertThat(adviceFor("memory", new OneFile(StateFile.of("table", new byte[1]), false)))
                .isEmpty();
        assertThat(adviceFor("folder", new NumberedOrders(true))).isEmpty();
    }

    private List<String> adviceFor(String name, StateMachine<String> machine) throws IOException {
        try (LogLines log = new LogLines("io.jangada");
                RaftNode<String> node =
                        rig.node(1, machine).directory(rig.path(name)).start()) {

            for (int round = 0; round < 2; round++) {
                node.propose(new byte[1]).join();
                node.takeSnapshot().join();
            }
            return log.with("sharesSnapshotFiles");
        }
    }
}
