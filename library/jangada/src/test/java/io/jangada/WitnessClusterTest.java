package io.jangada;

import static io.jangada.rig.Outcomes.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.NodeEvent;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.api.Witness;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.rig.RealRig;
import io.jangada.session.ResultCodec;
import io.jangada.session.Session;
import io.jangada.session.SessionOptions;
import io.jangada.session.SessionReply;
import io.jangada.session.SessionStateMachine;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Two full members and a witness, with files and sockets. */
@Timeout(120)
class WitnessClusterTest {
    @RegisterExtension
    final RealRig rig = RealRig.overTcp();

    private <R> RaftNode<R> start(int id, StateMachine<R> machine) throws IOException {
        return rig.start(rig.node(id, machine)
                .membership(Membership.ofVoters(Map.of(
                        NodeId.of(1),
                        rig.info(1),
                        NodeId.of(2),
                        rig.info(2),
                        NodeId.of(3),
                        MemberInfo.witnessAt(rig.address(3))))));
    }

    private RaftNode<SessionReply<String>> startFull(int id) throws IOException {
        RaftNode<SessionReply<String>> node = start(id, new SessionStateMachine<>(new Lines(), ResultCodec.TEXT));
        node.reconfigure(settings -> settings.withSnapshotInterval(Duration.ofMillis(50)));
        return node;
    }

    private static String append(RaftNode<SessionReply<String>> node) throws Exception {
        return Session.open(node, SessionOptions.DEFAULT.withDeadline(MINUTE))
                .get()
                .submit(new byte[] {'a'})
                .get();
    }

    @Test
    void aCommandSurvivesTheOnlyFullMemberThatHadIt() throws Exception {
        RaftNode<String> witness = start(3, new Witness<>());
        CompletableFuture<NodeEvent> compacted = new CompletableFuture<>();
        witness.observe(NodeEvent.SnapshotReceived.class, compacted::complete);
        RaftNode<SessionReply<String>> first = startFull(1);
        RaftNode<SessionReply<String>> second = startFull(2);
        assertThat(append(first)).isEqualTo("1");
        compacted.get();

        second.close();
        assertThat(append(first)).isEqualTo("2");
        first.close();
        witness.close();

        assertThatThrownBy(() -> start(3, new Lines())).hasMessageContaining("a witness has written it");
        start(3, new Witness<>());
        assertThat(append(startFull(2))).isEqualTo("3");
    }
}
