package io.jangada.contract;

import static io.jangada.rig.Outcomes.await;
import static io.jangada.rig.Outcomes.idOf;
import static io.jangada.rig.Outcomes.propose;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.MemberList;
import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.core.model.NodeId;
import io.jangada.rig.RealRig;
import io.jangada.storage.CorruptLogException;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A listed member whose log cannot be opened keeps its files, and joins as a new member. */
@Timeout(120)
class LostSegmentTest {
    @RegisterExtension
    final RealRig rig = RealRig.local();

    private RaftNode<String> start(int id, int size) throws IOException {
        AtomicInteger count = new AtomicInteger();
        StateMachine<String> counter = (index, term, command) -> "#" + count.incrementAndGet();
        return rig.start(rig.listed(id, MemberList.of(rig.addresses(size)), counter));
    }

    private List<RaftNode<String>> startAll() throws IOException {
        List<RaftNode<String>> nodes = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            nodes.add(start(id, 3));
        }
        return nodes;
    }

    private void loseSegment(int id) throws IOException {
        Files.delete(rig.path("n" + id).resolve("0000000000000001.log"));
    }

    @Test
    void oneMemberJoinsAgainButAllTogetherFoundNoEmptyGroup() throws Exception {
        List<RaftNode<String>> nodes = startAll();
        for (RaftNode<String> node : nodes) {
            await(node, NodeStatus::ready);
        }
        propose(nodes.get(0), "a");
        NodeId previous = idOf(nodes.get(2));
        nodes.get(2).close();
        loseSegment(3);

        RaftNode<String> next = start(3, 3);
        await(next, NodeStatus::ready);

        assertThat(idOf(next)).isNotEqualTo(previous);
        assertThat(propose(next, "b")).isEqualTo("#2");
        assertThat(rig.path("n3").resolve("damaged-" + previous + "-IDENTITY")).exists();

        rig.stopAll();
        for (int id = 1; id <= 3; id++) {
            loseSegment(id);
        }
        for (RaftNode<String> node : startAll()) {
            await(node, status -> String.valueOf(status.waitingFor()).contains("damaged-"));
        }
    }

    @Test
    void anInterruptedRenamingContinues() throws Exception {
        RaftNode<String> node = start(1, 3);
        node.close();
        Files.createFile(rig.path("n1").resolve("damaged-" + idOf(node) + "-"));

        assertThat(idOf(start(1, 3))).isNotEqualTo(idOf(node));
    }

    @Test
    void theStartFailsWithoutAQuorumOfOthersOrWithFilesOfTheApplication() throws Exception {
        start(1, 2).close();
        loseSegment(1);
        assertThatThrownBy(() -> start(1, 2)).isInstanceOf(CorruptLogException.class);

        Files.createFile(rig.path("n1").resolve("orders.db"));
        assertThatThrownBy(() -> start(1, 3)).isInstanceOf(CorruptLogException.class);
    }
}
