package io.jangada.contract;

import static io.jangada.rig.Outcomes.MOMENT;
import static io.jangada.rig.Outcomes.bytes;
import static io.jangada.rig.Outcomes.change;
import static io.jangada.rig.Outcomes.failure;
import static io.jangada.rig.Outcomes.propose;
import static io.jangada.rig.Outcomes.until;
import static io.jangada.rig.StableLeader.QUICK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.MemberList;
import io.jangada.api.RaftNode;
import io.jangada.api.Witness;
import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.RaftException;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.rig.Outcomes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The promises of {@code docs/library/first-members.md}. */
@Timeout(180)
final class FirstMembersContractTest {
    @RegisterExtension
    final ContractNodes nodes = new ContractNodes();

    private final MemberList list = MemberList.of(nodes.addresses(3));

    private RaftNode<String> listed(int position, Path folder) throws IOException {
        return nodes.start(nodes.listed(position, list, new WordList())
                .directory(folder.resolve("instance" + position))
                .timing(QUICK));
    }

    @Test
    void aListNeedsAllInstancesForItsBootstrapAndThenAnyTwo(@TempDir Path folder) throws Exception {
        RaftNode<String> third = listed(3, folder);
        RaftNode<String> first = listed(1, folder);
        assertThat(failure(RaftException.class, first.propose(bytes("early"), Duration.ofSeconds(2)))
                        .safeToRetry())
                .isTrue();
        assertThat(first.status().ready()).isFalse();
        until(() -> String.valueOf(first.status().waitingFor()).contains(nodes.address(2)));
        RaftNode<String> second = listed(2, folder);
        List<RaftNode<String>> all = List.of(first, second, third);
        until(() -> all.stream().allMatch(node -> node.status().ready()));
        assertThat(propose(second, "a")).isEqualTo("a");
        List<NodeId> ids = all.stream().map(Outcomes::idOf).toList();
        assertThat(second.status().raft().currentMembership().voters()).containsExactlyInAnyOrderElementsOf(ids);

        all.forEach(RaftNode::close);
        List<RaftNode<String>> two = List.of(listed(2, folder), listed(3, folder));
        until(() -> two.stream().allMatch(node -> node.status().ready()));
        assertThat(propose(two.get(0), "b")).isEqualTo("a b");
        assertThat(two).extracting(Outcomes::idOf).isEqualTo(ids.subList(1, 3));
    }

    @Test
    void aListHasAtMost32Addresses() {
        List<String> addresses = nodes.addresses(33);
        assertThat(MemberList.of(addresses.subList(0, 32)).addresses()).hasSize(32);
        assertThatThrownBy(() -> MemberList.of(addresses)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aWitnessTakesNoList() {
        assertThatThrownBy(() -> nodes.start(nodes.listed(1, list, new Witness<String>())))
                .hasMessageContaining("itness");
    }

    @Test
    void theFirstElectionOfMembersWithIdsNeedsAllOfThem() throws Exception {
        RaftNode<String> first = nodes.startMember(1, new WordList(), builder -> builder.timing(QUICK));
        nodes.startMember(2, new WordList(), builder -> builder.timing(QUICK));
        Outcomes.await(first, status -> String.valueOf(status.waitingFor()).contains("(node 3 at "));
        assertThat(first.status().raft().term()).isZero();
        nodes.startMember(3, new WordList(), builder -> builder.timing(QUICK));
        assertThat(propose(first, "a")).isEqualTo("a");
    }

    @Test
    void aNodeIsReadyOnlyWhileItHasALeaderAndAfterItHasCaughtUp() throws Exception {
        CuttableNetwork cuttable = nodes.use(new CuttableNetwork());
        RaftNode<String> first = nodes.startMember(1, new WordList(), builder -> builder.timing(QUICK));
        RaftNode<String> second = nodes.startMember(2, new WordList(), builder -> builder.timing(QUICK));
        RaftNode<String> third = nodes.startMember(3, new WordList(), builder -> builder.timing(QUICK));
        until(() ->
                Stream.of(first, second, third).allMatch(node -> node.status().ready()));
        cuttable.isolate(first);
        until(() -> first.status().raft().leader().isNone());
        assertThat(first.status().ready()).isFalse();
        // A node stays attached during an election of the usual length.
        Thread.sleep(1_000);
        until(() -> first.status().waitingFor() != null);
        propose(second, "a");
        cuttable.heal();
        until(() -> first.status().ready());
        assertThat(nodes.state(first).text()).isEqualTo("a");
    }

    @Test
    void aRestartWithoutJoinStillWaitsToBeAdded(@TempDir Path folder) throws Exception {
        nodes.storeIn(folder);
        nodes.joining(4, new WordList()).close();
        RaftNode<String> restarted = nodes.start(4, new WordList(), builder -> builder);
        failure(NotLeaderException.class, restarted.propose(bytes("early"), MOMENT));
        assertThat(restarted.status().ready()).isFalse();
        change(nodes.single(new WordList()), new MembershipStep.AddVoter(NodeId.of(4), nodes.info(4)));
        assertThat(propose(restarted, "a")).isEqualTo("a");
    }
}
