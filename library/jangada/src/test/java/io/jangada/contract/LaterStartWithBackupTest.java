package io.jangada.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.Jangada;
import io.jangada.LocalNetwork;
import io.jangada.MemberList;
import io.jangada.api.RaftNode;
import io.jangada.api.StateSnapshot;
import io.jangada.core.model.LogPosition;
import io.jangada.storage.PortableSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A later start gets the state of the first one, but at another position. */
@Timeout(120)
class LaterStartWithBackupTest {
    private final Path folder;

    LaterStartWithBackupTest(@TempDir Path folder) {
        this.folder = folder;
    }

    /** In release 0.6.0, {@code writeWith} writes index 1 and term 1. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aGroupThatBeganAtIndexOneContinuesWithAWarning(boolean listed) throws IOException {
        orderAfter(new LogPosition(1, 1), listed);
        try (NodeLog log = new NodeLog("io.jangada.Jangada")) {
            assertThat(orderAfter(new LogPosition(70, 7), listed).split(" ")).hasSize(3);
            assertThat(log.with(folder.toString())).anyMatch(line -> line.contains("no effect"));
        }
    }

    /** Starts a node from a backup at this position. Returns all orders after a further one. */
    private String orderAfter(LogPosition position, boolean listed) throws IOException {
        Path backup = folder.resolve("backup");
        PortableSnapshot.write(StateSnapshot.of("1".getBytes(UTF_8)), position, backup);
        Jangada<String> builder = Jangada.builder(new NumberedOrders(false))
                .network(new LocalNetwork())
                .directory(folder.resolve("data"))
                .requestTimeout(Duration.ofMinutes(1))
                .initialState(backup);
        MemberList list = MemberList.of(List.of("n1:1")).self("n1:1");
        try (RaftNode<String> node = (listed ? builder.members(list) : builder.self(1, "n1:1")).start()) {
            return node.propose(new byte[1]).join();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRaisedCopyNeedsAnEmptyFolder(boolean listed) throws IOException {
        orderAfter(new LogPosition(70, 7), listed);
        assertThatThrownBy(() -> orderAfter(new LogPosition(1_000_000_070, 7), listed))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("has started from another");
        assertThat(orderAfter(new LogPosition(70, 7), listed).split(" ")).hasSize(3);
    }
}
