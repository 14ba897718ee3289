package io.jangada.remote;

import static io.jangada.remote.ServedGroup.LIMITS;
import static io.jangada.remote.ServedGroup.PATIENT;
import static io.jangada.remote.ServedGroup.address;
import static io.jangada.remote.ServedGroup.clientOf;
import static io.jangada.remote.ServedGroup.read;
import static io.jangada.remote.ServedGroup.text;
import static io.jangada.remote.ServedGroup.untilReadsFail;
import static io.jangada.rig.Outcomes.bytes;
import static io.jangada.rig.Outcomes.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.ForwardingNode;
import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.api.ReadLevel;
import io.jangada.core.RaftStatus;
import io.jangada.core.membership.Succession;
import io.jangada.core.model.Damage;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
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
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Gives the servers of one node different ids and views, so that no election can change the expected route. */
@Timeout(180)
class RoutingTest {
    private static final long OWN = 1L << 40;
    private static final long OTHER = 2L << 40;

    @RegisterExtension
    final ServedGroup group = new ServedGroup(1);

    /** Starts a server that reports this leader, and answers each query with its own id. */
    private FaultProxy member(int self, int term, int leader) throws IOException {
        return member(self, term, leader, OWN, null);
    }

    private FaultProxy member(int self, int term, int leader, long identity, @Nullable FaultProxy advertised)
            throws IOException {
        RaftNode<SessionReply<String>> real = group.cluster.leader().raft();
        Membership all = real.status().raft().currentMembership();
        Membership members =
                new Membership(all.voters(), all.learners(), all.outgoing(), all.promotions(), all.info(), identity);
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
                new MembershipAt(1, members),
                Damage.NONE);
        RaftNode<SessionReply<String>> node = new ForwardingNode<>(real) {
            @Override
            public NodeStatus status() {
                return new NodeStatus(NodeStatus.Health.RUNNING, raft, 1, null);
            }

            @Override
            public void onStatusChange(Consumer<NodeStatus> listener) {}
        };
        return group.own(FaultProxy.start(group.serve(RemoteServer.builder(node, ResultCodec.TEXT)
                .limits(LIMITS)
                .advertise((id, member) -> advertised == null ? null : address(advertised.address()))
                .queries(query -> bytes("node " + self)))));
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
        until(() -> read(client, "").equals("node 2"));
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

    @Test
    void aServerOfAnotherGroupGetsNoRequestEvenIfItAnswersFirstOrAlone() throws Exception {
        FaultProxy stranger = member(8, 9, 8, OTHER, member(9, 9, 8, OTHER, null));
        FaultProxy first = member(1, 1, 1);
        FaultProxy second = member(2, 1, 1);
        first.hold();
        second.hold();
        RemoteClient<String> client = group.own(
                clientOf(stranger.address(), first.address(), second.address()).start());
        // The message lists the servers that have not answered.
        untilReadsFail(client, text -> text.contains("Cannot reach") && !text.contains(address(stranger.address())));
        first.heal();
        second.heal();
        assertThat(read(client, "")).isEqualTo("node 1");
        first.refuse();
        second.refuse();
        untilReadsFail(client, text -> text.contains("belongs to another group"));
    }

    @Test
    void aClientWithEquallyManyServersOfTwoGroupsUsesNeither() throws Exception {
        RemoteClient<String> client = group.connect(
                member(1, 1, 1).address(), member(8, 9, 8, OTHER, null).address());
        untilReadsFail(client, text -> text.contains("belongs to another group"));
    }

    @Test
    void aClientFollowsTheOnlySurvivorOfARecovery() throws Exception {
        FaultProxy survivor = member(3, 9, 3, Succession.after(OWN, 0), null);
        FaultProxy first = member(1, 1, 1);
        FaultProxy second = member(2, 1, 1);
        survivor.refuse();
        RemoteClient<String> client = group.connect(first.address(), second.address(), survivor.address());
        first.hold();
        second.hold();
        survivor.heal();
        assertThat(read(client, "")).isEqualTo("node 3");
    }

    @Test
    void aClientFollowsAGroupThatIsRestoredOnFewerServers() throws Exception {
        RemoteClient<String> client = clientAfterLossOf(OWN, OTHER);
        assertThat(read(client, "")).isEqualTo("node 3");
    }

    @Test
    void aClientDoesNotReturnToTheGroupFromBeforeARecovery() throws Exception {
        RemoteClient<String> client = clientAfterLossOf(Succession.after(OWN, 0), OWN);
        untilReadsFail(client, text -> text.contains("restart it"));
    }

    /** Returns a client that has lost two servers of one group. A server of another group starts afterwards. */
    private RemoteClient<String> clientAfterLossOf(long lost, long next) throws Exception {
        FaultProxy first = member(1, 1, 1, lost, null);
        FaultProxy second = member(2, 1, 1, lost, null);
        FaultProxy later = member(3, 9, 3, next, null);
        later.refuse();
        RemoteClient<String> client = group.connect(first.address(), second.address(), later.address());
        assertThat(read(client, "")).isEqualTo("node 1");
        first.refuse();
        second.refuse();
        untilReadsFail(client, text -> text.contains("Cannot reach"));
        later.heal();
        return client;
    }
}
