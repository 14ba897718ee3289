package io.jangada;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.ClusterId;
import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.api.error.NotLeaderException;
import io.jangada.contract.OpenedParts;
import io.jangada.core.config.Timing;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.ports.FreePorts;
import io.jangada.storage.NodeFolder;
import io.jangada.transport.TcpTransport;
import io.jangada.transport.TransportTiming;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Erased nodes with unchanged settings found no second group while node 1 knows the first one. Over TCP. */
@Timeout(120)
@Tag("slow")
class SecondGroupTest {
    private static final NodeId ONE = NodeId.of(1);
    private static final GroupId GROUP = new GroupId(7);
    /** The erased nodes wait for node 1 for 30 s, so that the result does not depend on the speed of the machine. */
    private static final Timing PATIENT = Timing.ofMillis(50, 200, 15_000);

    private final Path folder;
    private final List<String> addresses = FreePorts.addresses(3);
    private final OpenedParts running = new OpenedParts();

    SecondGroupTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
    }

    @AfterEach
    void stopAll() throws IOException {
        running.close();
    }

    private RaftNode<String> start(int id, String data, boolean hosted, Timing timing) throws IOException {
        Path directory = folder.resolve(data + id);
        Jangada<String> builder;
        if (hosted) {
            RaftHost host = RaftHost.builder()
                    .self(NodeId.of(id), addresses.get(id - 1))
                    .directory(directory)
                    .timing(timing)
                    .start();
            running.add(host::close);
            builder = host.group(GROUP, new Lines());
        } else {
            builder = single(id).directory(directory).timing(timing);
        }
        for (int peer = 1; peer <= 3; peer++) {
            if (peer != id) {
                builder.peer(NodeId.of(peer), addresses.get(peer - 1));
            }
        }
        return start(builder);
    }

    private Jangada<String> single(int id) {
        return Jangada.builder(new Lines()).self(NodeId.of(id), addresses.get(id - 1));
    }

    private RaftNode<String> start(Jangada<String> builder) throws IOException {
        RaftNode<String> node = builder.requestTimeout(Duration.ofMinutes(1)).start();
        running.add(node::close);
        return node;
    }

    private static void awaitIdentity(RaftNode<String> node) {
        CompletableFuture<Boolean> identified = new CompletableFuture<>();
        node.onStatusChange(status -> {
            if (status.raft().currentMembership().identity() != 0) {
                identified.complete(true);
            }
        });
        identified.join();
        node.propose(new byte[1]).join();
    }

    private void assertErasedNodesAreRejected(boolean hosted) throws IOException {
        for (RaftNode<String> node : List.of(start(2, "new", hosted, PATIENT), start(3, "new", hosted, PATIENT))) {
            assertThatThrownBy(() -> node.propose(new byte[1]).join())
                    .hasCauseInstanceOf(NotLeaderException.class)
                    .hasMessageContaining("node 1 belongs to an existing group");
            assertThat(node.status().rejectedBy()).isEqualTo(ONE);
        }
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void twoErasedNodesOfThree(boolean hosted, boolean recovered) throws IOException {
        RaftNode<String> first = start(1, "old", hosted, Timing.DEFAULT);
        start(2, "old", hosted, Timing.DEFAULT);
        start(3, "old", hosted, Timing.DEFAULT);
        awaitIdentity(first);
        stopAll();
        if (recovered) {
            NodeFolder.at(folder.resolve(hosted ? "old1/groups/" + GROUP : "old1"))
                    .keepOnly(List.of(ONE));
        }
        start(1, "old", hosted, Timing.DEFAULT);
        assertErasedNodesAreRejected(hosted);
    }

    @Test
    void anOnlyVoterGivesItsPeersTimeToConnect() throws IOException {
        long startNanos = System.nanoTime();
        start(single(1).directory(folder)).propose(new byte[1]).join();
        assertThat(System.nanoTime() - startNanos).isGreaterThan(2 * TransportTiming.DEFAULT.backoffMaxNanos());
    }

    @Test
    void theErasedFirstNodeOfAGroupThatHasGrown() throws IOException {
        RaftNode<String> first = start(single(1).directory(folder.resolve("old1")));
        awaitIdentity(first);
        for (int id = 2; id <= 3; id++) {
            start(single(id).directory(folder.resolve("old" + id)).join());
            MembershipStep add = new MembershipStep.AddVoter(NodeId.of(id), MemberInfo.at(addresses.get(id - 1)));
            first.changeMembership(MembershipChange.of(add), Duration.ofMinutes(1))
                    .join();
        }
        first.close();
        // With these pauses, the node waits for 30 s, so that the result does not depend on the speed of the machine.
        TransportTiming patient = TransportTiming.ofMillis(3_000, 20, 15_000, 5_000);
        RaftNode<String> erased = start(single(1)
                .directory(folder.resolve("new1"))
                .transport(config -> TcpTransport.start(config.withTiming(patient))));
        assertThatThrownBy(() -> erased.propose(new byte[1]).join())
                .hasMessageContaining("belongs to an existing group");
        assertThat(erased.status().raft().term()).isZero();
    }

    @Test
    void theSurvivorCanHaveAnotherClusterIdAsAfterARestore() throws IOException {
        awaitIdentity(start(single(1).cluster(new ClusterId(2)).inMemory()));
        assertErasedNodesAreRejected(false);
    }

    @Test
    void aMisconfiguredNodeWithoutAGroupDoesNotBlockTheMajority() throws IOException {
        start(single(1).cluster(new ClusterId(2)).inMemory().join());
        start(2, "new", false, Timing.DEFAULT);
        assertThat(start(3, "new", false, Timing.DEFAULT).propose(new byte[1]).join())
                .isEqualTo("1");
    }
}
