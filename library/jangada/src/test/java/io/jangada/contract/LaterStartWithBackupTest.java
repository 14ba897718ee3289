package io.jangada.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.Jangada;
import io.jangada.LogLines;
import io.jangada.MemberList;
import io.jangada.api.RaftNode;
import io.jangada.api.StateSnapshot;
import io.jangada.core.model.LogPosition;
import io.jangada.rig.RealRig;
import io.jangada.storage.PortableSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A later start gets the state of the first one, but at another position. */
@Timeout(120)
class LaterStartWithBackupTest {
    @RegisterExtension
    final RealRig rig = RealRig.local();

    /** In release 0.6.0, {@code writeWith} writes index 1 and term 1. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aGroupThatBeganAtIndexOneContinuesWithAWarning(boolean listed) throws IOException {
        orderAfter(new LogPosition(1, 1), listed);
        try (LogLines log = new LogLines("io.jangada.Jangada")) {
            assertThat(orderAfter(new LogPosition(70, 7), listed).split(" ")).hasSize(3);
            assertThat(log.with(rig.path("").toString())).anyMatch(line -> line.contains("no effect"));
        }
    }

    /** Starts a node from a backup at this position. Returns all orders after a further one. */
    private String orderAfter(LogPosition position, boolean listed) throws IOException {
        Path backup = rig.path("backup");
        PortableSnapshot.write(StateSnapshot.of("1".getBytes(UTF_8)), position, backup);
        NumberedOrders orders = new NumberedOrders(false);
        Jangada<String> builder = listed ? rig.listed(1, MemberList.of(rig.addresses(1)), orders) : rig.node(1, orders);
        try (RaftNode<String> node = builder.initialState(backup).start()) {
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
