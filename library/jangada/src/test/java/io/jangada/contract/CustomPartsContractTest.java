package io.jangada.contract;

import static io.jangada.rig.Outcomes.bytes;
import static io.jangada.rig.Outcomes.change;
import static io.jangada.rig.Outcomes.propose;
import static io.jangada.rig.StableLeader.elect;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.contract.ContractNodes.Trio;
import io.jangada.core.message.Message;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.transport.PeerFrames;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The promises of {@code docs/library/custom-parts.md}. */
@Timeout(180)
final class CustomPartsContractTest {
    @RegisterExtension
    final ContractNodes nodes = new ContractNodes();

    private static Message throughBytes(Message message) {
        try {
            return PeerFrames.decode(message.from(), message.to(), PeerFrames.encode(GroupId.FIRST, message));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** The transport reports only new connections: no dead peers, no progress and no dropped messages. */
    @Test
    void aTransportOfPeerFramesCarriesCommandsReadsSnapshotsAndElections() throws Exception {
        CuttableNetwork network = nodes.use(new CuttableNetwork(CustomPartsContractTest::throughBytes));
        Trio<String> group = nodes.trio();
        assertThat(propose(group.follower(), "a")).isEqualTo("a");
        assertThat(nodes.read(group.third())).isEqualTo("a");

        network.isolate(group.leader());
        CompletableFuture<String> inFlight = group.follower().propose(bytes("b"));
        RaftNode<String> next = elect(List.of(group.follower(), group.third()));
        assertThat(inFlight.get()).isEqualTo("a b");
        network.heal();
        assertThat(nodes.read(group.leader())).isEqualTo("a b");

        next.takeSnapshot().get();
        RaftNode<String> added = nodes.joining(4, new WordList());
        change(group.leader(), new MembershipStep.AddLearner(NodeId.of(4), nodes.info(4)));
        assertThat(propose(added, "c")).isEqualTo("a b c");
    }
}
