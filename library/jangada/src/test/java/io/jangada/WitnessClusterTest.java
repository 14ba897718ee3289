package io.jangada;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.NodeEvent;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.api.Witness;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.ports.FreePorts;
import io.jangada.session.ResultCodec;
import io.jangada.session.Session;
import io.jangada.session.SessionOptions;
import io.jangada.session.SessionReply;
import io.jangada.session.SessionStateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two full members and a witness, with files and sockets. */
@Timeout(120)
class WitnessClusterTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final Path folder;
    private final List<String> addresses = FreePorts.addresses(3);
    private final List<RaftNode<?>> started = new ArrayList<>();

    WitnessClusterTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
    }

    private <R> RaftNode<R> start(int id, StateMachine<R> machine) throws IOException {
        RaftNode<R> node = Jangada.builder(machine)
                .self(NodeId.of(id), addresses.get(id - 1))
                .membership(Membership.ofVoters(Map.of(
                        NodeId.of(1), MemberInfo.at(addresses.get(0)),
                        NodeId.of(2), MemberInfo.at(addresses.get(1)),
                        NodeId.of(3), MemberInfo.witnessAt(addresses.get(2)))))
                .directory(folder.resolve("node" + id))
                .requestTimeout(PATIENCE)
                .start();
        started.add(node);
        return node;
    }

    private RaftNode<SessionReply<String>> startFull(int id) throws IOException {
        RaftNode<SessionReply<String>> node = start(id, new SessionStateMachine<>(new Lines(), ResultCodec.TEXT));
        node.reconfigure(settings -> settings.withSnapshotInterval(Duration.ofMillis(50)));
        return node;
    }

    private static String append(RaftNode<SessionReply<String>> node) throws Exception {
        return Session.open(node, SessionOptions.DEFAULT.withDeadline(PATIENCE))
                .get()
                .submit(new byte[] {'a'})
                .get();
    }

    @AfterEach
    void stop() {
        started.forEach(RaftNode::close);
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
