package io.jangada;

import static io.jangada.rig.Outcomes.MINUTE;
import static io.jangada.rig.Outcomes.change;
import static io.jangada.rig.Outcomes.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.rig.RealRig;
import java.io.IOException;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica learns of its removal although all members that it knows have left too. */
@Timeout(120)
class OrphanTest {
    private static final GroupId GROUP = new GroupId(7);

    @RegisterExtension
    final RealRig rig = RealRig.overTcp();

    private void startHost(int id) throws IOException {
        rig.start(rig.host(id).segmentBytes(1 << 20));
    }

    private Jangada<String> group(int id) {
        return rig.latestHost(id).group(GROUP, new Count()).requestTimeout(MINUTE);
    }

    private RaftNode<String> move(RaftNode<String> node, int from) throws IOException {
        RaftNode<String> next = group(from + 1).join().start();
        change(node, new MembershipStep.Replace(NodeId.of(from + 1), rig.info(from + 1), NodeId.of(from)));
        next.readBarrier().join();
        rig.latestHost(from).remove(GROUP);
        rig.latestHost(from).close();
        startHost(from);
        return next;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theHostsOfFormerMembersLeadItToTheGroup(boolean removedLast) throws Exception {
        for (int id = 1; id <= 4; id++) {
            startHost(id);
        }
        RaftNode<String> node = group(2).start();
        node.readBarrier().join();
        RaftNode<String> first = group(1).join().start();
        change(node, new MembershipStep.AddLearner(NodeId.of(1), rig.info(1)));
        while (first.status().raft().currentMembership().infoOf(NodeId.of(1)).incarnation() == 0) {
            node.propose(new byte[1]).join();
        }
        first.readBarrier().join();
        rig.latestHost(1).close();
        MembershipStep removal = new MembershipStep.Remove(NodeId.of(1));
        if (!removedLast) {
            change(node, removal);
        }
        node = move(move(node, 2), 3);
        if (removedLast) {
            change(node, removal);
        }
        // After a restart, the leader has no connection to the former member.
        rig.latestHost(4).close();
        startHost(4);
        group(4).start().readBarrier().join();

        startHost(1);
        RaftNode<String> orphan = group(1).start();
        until(() -> orphan.status().removed());
        assertThat(orphan.status().raft().currentMembership().members()).containsExactly(NodeId.of(1), NodeId.of(2));
    }
}
