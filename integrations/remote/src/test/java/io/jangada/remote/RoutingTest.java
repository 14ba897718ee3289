package io.jangada.remote;

import static io.jangada.remote.ServedGroup.LIMITS;
import static io.jangada.remote.ServedGroup.PATIENT;
import static io.jangada.remote.ServedGroup.clientOf;
import static io.jangada.remote.ServedGroup.read;
import static io.jangada.remote.ServedGroup.text;
import static io.jangada.rig.Outcomes.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.ForwardingNode;
import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.api.ReadLevel;
import io.jangada.core.RaftStatus;
import io.jangada.core.model.Damage;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.RoleName;
import io.jangada.session.ResultCodec;
import io.jangada.session.SessionOptions;
import io.jangada.session.SessionReply;
import io.jangada.testkit.net.FaultProxy;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Gives the servers of one node different identities and views, so that no election can change the expected route. */
@Timeout(180)
class RoutingTest {
    @RegisterExtension
    final ServedGroup group = new ServedGroup(1);

    /** Starts a server that reports this leader, and answers each query with its own identity. */
    private FaultProxy member(int self, int term, int leader) throws IOException {
        RaftNode<SessionReply<String>> real = group.cluster.leader().raft();
        RaftStatus raft = new RaftStatus(
                NodeId.of(self),
                RoleName.FOLLOWER,
                term,
                NodeId.of(leader),
                1,
                1,
                1,
                1,
                0,
                real.status().raft().membership(),
                Damage.NONE);
        RaftNode<SessionReply<String>> node = new ForwardingNode<>(real) {
            @Override
            public NodeStatus status() {
                return new NodeStatus(NodeStatus.Health.RUNNING, raft, 1, null);
            }

            @Override
            public void onStatusChange(Consumer<NodeStatus> listener) {}
        };
        return group.own(FaultProxy.start(group.serve(
                RemoteServer.builder(node, ResultCodec.TEXT).limits(LIMITS).queries(query -> bytes("node " + self)))));
    }

    @Test
    void requestsLeaveASilentLeaderAsSoonAsANewerOneIsKnown() throws Exception {
        FaultProxy old = member(1, 1, 1);
        FaultProxy next = member(2, 2, 2);
        next.refuse();
        RemoteClient<String> client = group.connect(old.address(), next.address());
        assertThat(client.leader()).isEqualTo(NodeId.of(1));
        old.hold();
        CompletableFuture<byte[]> result = client.read(bytes(""));
        next.heal();
        assertThat(text(result.join())).isEqualTo("node 2");
        assertThat(client.leader()).isEqualTo(NodeId.of(2));
    }

    @Test
    void theLeaderIsPreferredExceptForLocalReads() throws Exception {
        FaultProxy follower = member(1, 1, 2);
        FaultProxy leader = member(2, 1, 2);
        leader.refuse();
        RemoteClient<String> client = group.connect(follower.address(), leader.address());
        assertThat(read(client, "")).isEqualTo("node 1");
        leader.heal();
        // The follower serves the reads until the client has connected to the leader.
        assertThat(Stream.generate(() -> read(client, "")).limit(100_000).anyMatch("node 2"::equals))
                .isTrue();
        assertThat(text(client.read(ReadLevel.LOCAL, bytes("")).join())).isEqualTo("node 1");
        assertThat(read(client, "")).isEqualTo("node 2");
    }

    @Test
    void aFollowerIsUsedIfOnlyTheClientCannotReachTheLeader() throws Exception {
        FaultProxy leader = member(1, 1, 1);
        FaultProxy follower = member(2, 1, 1);
        follower.refuse();
        SessionOptions options = PATIENT.withAttemptTimeout(Duration.ofMillis(200));
        RemoteClient<String> client = group.own(
                clientOf(leader.address(), follower.address()).options(options).connect());
        leader.hold();
        follower.heal();
        assertThat(read(client, "")).isEqualTo("node 2");
    }
}
