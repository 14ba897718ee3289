package io.jangada.remote;

import static io.jangada.remote.ServedGroup.LIMITS;
import static io.jangada.remote.ServedGroup.PATIENT;
import static io.jangada.remote.ServedGroup.address;
import static io.jangada.remote.ServedGroup.clientOf;
import static io.jangada.remote.ServedGroup.read;
import static io.jangada.remote.ServedGroup.text;
import static io.jangada.remote.ServedGroup.untilReadsFail;
import static io.jangada.rig.Outcomes.bytes;
import static io.jangada.rig.Outcomes.failure;
import static io.jangada.rig.Outcomes.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.ForwardingNode;
import io.jangada.api.GroupId;
import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.api.ReadLevel;
import io.jangada.api.error.NodeClosedException;
import io.jangada.api.error.RaftException;
import io.jangada.core.RaftStatus;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.RoleName;
import io.jangada.remote.wire.FrameBody;
import io.jangada.remote.wire.Payload;
import io.jangada.session.ResultCodec;
import io.jangada.session.SessionCommand;
import io.jangada.session.SessionLimits;
import io.jangada.session.SessionReply;
import java.io.IOException;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Serves one real node under many group ids. The examples and the tests with processes use real hosts. */
@Timeout(180)
class RemoteHostsTest {
    private static final GroupId SEVEN = new GroupId(7);
    private static final GroupId EIGHT = new GroupId(8);

    @RegisterExtension
    final ServedGroup group = new ServedGroup(1);

    /** A node that can be closed without the real one, and whose reads can wait. */
    private final class Replica extends ForwardingNode<SessionReply<String>> {
        final List<Consumer<NodeStatus>> listeners = new CopyOnWriteArrayList<>();
        final Semaphore arrivedReads = new Semaphore(0);
        volatile CompletableFuture<Boolean> gate = CompletableFuture.completedFuture(true);
        volatile boolean empty;
        private final RaftNode<SessionReply<String>> real =
                group.cluster.leader().raft();
        private volatile NodeStatus.Health health = NodeStatus.Health.RUNNING;

        Replica() {
            super(group.cluster.leader().raft());
        }

        @Override
        public <Q> CompletableFuture<Q> read(ReadLevel level, Supplier<? extends Q> query) {
            arrivedReads.release();
            return gate.thenCompose(open -> real.<Q>read(level, query));
        }

        @Override
        public NodeStatus status() {
            RaftStatus raft = real.status().raft();
            if (empty) {
                MembershipAt none = new MembershipAt(0, Membership.NONE);
                raft = new RaftStatus(
                        raft.self(), RoleName.FOLLOWER, raft.term(), raft.leader(), 1, 0, 0, 0, 0, none, raft.damage());
            }
            return new NodeStatus(health, raft, 1, null);
        }

        @Override
        public void onStatusChange(Consumer<NodeStatus> listener) {
            listeners.add(listener);
        }

        @Override
        public void removeStatusListener(Consumer<NodeStatus> listener) {
            listeners.remove(listener);
        }

        @Override
        public void close() {
            health = NodeStatus.Health.CLOSED;
            listeners.forEach(listener -> listener.accept(status()));
        }
    }

    private RemoteServer host() throws IOException {
        return group.own(RemoteServer.forHost().limits(LIMITS).acceptPlainText().start("127.0.0.1:0"));
    }

    private Replica serve(RemoteServer host, GroupId id, String answer) {
        Replica replica = new Replica();
        host.serve(id, replica, ResultCodec.TEXT, query -> bytes(answer));
        return replica;
    }

    private static List<Thread> networkThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().matches("jangada-remote-(client|server).*"))
                .toList();
    }

    @Test
    void allGroupsShareOneConnectionAndItsThreads() throws Exception {
        RemoteServer host = host();
        RemoteHosts<String> hosts = group.own(clientOf(host.address()).connectToHosts());
        List<GroupId> ids = IntStream.range(0, 200).mapToObj(GroupId::new).toList();
        int threads = networkThreads().size();
        ids.forEach(id -> serve(host, id, "group " + id));
        List<CompletableFuture<String>> results =
                ids.stream().map(id -> hosts.group(id).propose(bytes("a"))).toList();
        assertThat(results.stream().map(CompletableFuture::join).distinct()).hasSize(200);
        assertThat(ids).allSatisfy(id -> assertThat(read(hosts.group(id), "")).isEqualTo("group " + id));
        assertThat(host.connections()).isOne();
        // Tests that run in parallel start a few threads too.
        assertThat(networkThreads()).hasSizeLessThan(threads + 50);
        hosts.close();
        until(() -> group.cluster.read(machine -> machine.sessionCount() < 200));
    }

    @Test
    void aClientFollowsAGroupThatStartsMovesAndReturns() throws Exception {
        RemoteServer first = host();
        RemoteServer second = host();
        RemoteClient<String> client = group.own(
                        clientOf(first.address(), second.address()).connectToHosts())
                .group(SEVEN);
        assertThat(failure(client.propose(bytes("x"), Duration.ofMillis(200)))).hasMessageContaining("had no effect");
        CompletableFuture<String> early = client.propose(bytes("a"));
        Replica replica = serve(first, SEVEN, "first");
        assertThat(early.join()).isEqualTo("1");
        replica.close();
        replica = serve(second, SEVEN, "second");
        assertThat(read(client, "")).isEqualTo("second");
        replica.close();
        serve(first, SEVEN, "first again");
        assertThat(read(client, "")).isEqualTo("first again");
        assertThat(client.propose(bytes("b")).join()).isEqualTo("2");
    }

    @Test
    void aSessionOfADeletedGroupNeverActsAsASessionOfTheNewOne() throws Exception {
        RemoteServer first = host();
        RemoteServer second = host();
        Replica deleted = serve(first, SEVEN, "deleted");
        RemoteClient<String> writing = clientOfSeven(first, second);
        RemoteClient<String> closing = clientOfSeven(first, second);
        writing.propose(bytes("a")).join();
        closing.propose(bytes("b")).join();
        deleted.close();

        // The same sequence of entries gives the new sessions the ids of the old ones.
        ServedGroup founded = group.own(new ServedGroup(1));
        second.serve(SEVEN, founded.cluster.leader().raft(), ResultCodec.TEXT, query -> bytes("new"));
        RemoteClient<String> one = clientOfSeven(second);
        one.propose(bytes("c")).join();
        clientOfSeven(second).propose(bytes("d")).join();
        assertThat(one.propose(bytes("e")).join()).isEqualTo("3");

        assertThat(read(writing, "")).isEqualTo("new");
        assertThat(writing.propose(bytes("f")).join()).isEqualTo("4");
        assertThat(read(closing, "")).isEqualTo("new");
        closing.close();
        founded.cluster.verify(machine -> assertThat(machine.sessionCount()).isEqualTo(3));
    }

    @Test
    void aClientOpensANewSessionIfAnotherClientHasItsId() throws Exception {
        RemoteServer host = host();
        serve(host, SEVEN, "");
        RemoteClient<String> client = clientOfSeven(host);
        client.propose(bytes("a")).join();
        // After a restore, the session has the higher numbers of its other client.
        RaftNode<SessionReply<String>> node = group.cluster.leader().raft();
        for (long id = node.status().raft().lastIndex(); id > 0; id--) {
            node.propose(SessionCommand.keepAlive(id, Long.MAX_VALUE - 1, System.currentTimeMillis()))
                    .join();
        }
        assertThat(client.propose(bytes("b")).join()).isEqualTo("2");
    }

    @Test
    void anUnrelatedGroupWithTheSameIdGetsNoRequestWhileTheGroupRuns() throws Exception {
        RemoteServer mistaken = host();
        RemoteServer right = host();
        Replica replica = serve(right, SEVEN, "right");
        RemoteClient<String> client = clientOfSeven(mistaken, right);
        client.propose(bytes("a")).join();
        ServedGroup founded = group.own(new ServedGroup(1));
        mistaken.serve(SEVEN, founded.cluster.leader().raft(), ResultCodec.TEXT, query -> bytes("wrong"));

        // Failures make the client look for other hosts of the group.
        replica.gate = CompletableFuture.failedFuture(new IllegalStateException("busy"));
        CompletableFuture<byte[]> answer = client.read(bytes(""));
        while (!answer.isDone() && replica.arrivedReads.availablePermits() < 5) {
            Thread.sleep(5);
        }
        replica.gate = CompletableFuture.completedFuture(true);
        assertThat(answer.join()).isEqualTo(bytes("right"));
        assertThat(client.propose(bytes("b")).join()).isEqualTo("2");
    }

    @Test
    void aReplicaWithoutTheIdentityOfItsGroupRejectsCommandsAndKeepsTheSession() throws Exception {
        RemoteServer host = host();
        Replica replica = serve(host, SEVEN, "");
        RemoteClient<String> client = clientOfSeven(host);
        client.propose(bytes("a")).join();
        replica.empty = true;
        assertThat(failure(client.propose(bytes("b"), Duration.ofMillis(300)))).isInstanceOf(RaftException.class);
        replica.empty = false;
        assertThat(client.propose(bytes("c")).join()).isIn("2", "3");
        group.cluster.verify(machine -> assertThat(machine.sessionCount()).isOne());
    }

    private RemoteClient<String> clientOfSeven(RemoteServer... hosts) throws IOException {
        InetSocketAddress[] addresses =
                Stream.of(hosts).map(RemoteServer::address).toArray(InetSocketAddress[]::new);
        return group.own(clientOf(addresses).connectToHosts()).group(SEVEN);
    }

    @Test
    void aClientFollowsAGroupToAnAdvertisedHost() throws Exception {
        RemoteServer unlisted = host();
        RemoteServer listed = group.own(RemoteServer.forHost()
                .limits(LIMITS)
                .advertise((id, member) -> address(unlisted.address()))
                .start("127.0.0.1:0"));
        Replica replica = serve(listed, SEVEN, "listed");
        RemoteClient<String> client =
                group.own(clientOf(listed.address()).connectToHosts()).group(SEVEN);
        assertThat(read(client, "")).isEqualTo("listed");
        replica.close();
        serve(unlisted, SEVEN, "unlisted");
        assertThat(read(client, "")).isEqualTo("unlisted");
    }

    @Test
    void aGroupThatDoesNotAnswerLeavesTheConnectionToOthers() throws Exception {
        // A connection has memory for 24 requests.
        RemoteServer host = group.own(
                RemoteServer.forHost().limits(LIMITS.withBytes(1_000, 400_000)).start("127.0.0.1:0"));
        Replica slow = serve(host, SEVEN, "slow");
        slow.gate = new CompletableFuture<>();
        serve(host, EIGHT, "fast");
        RemoteHosts<String> hosts = group.own(clientOf(host.address()).connectToHosts());
        List<CompletableFuture<byte[]>> waiting = Stream.generate(
                        () -> hosts.group(SEVEN).read(bytes("")))
                .limit(PATIENT.maxInFlight())
                .toList();
        slow.arrivedReads.acquire(9);
        for (int i = 1; i <= 50; i++) {
            assertThat(hosts.group(EIGHT).propose(bytes("a")).join()).isEqualTo(Integer.toString(i));
        }
        assertThat(slow.arrivedReads.availablePermits()).isZero();
        slow.gate.complete(true);
        assertThat(waiting).allSatisfy(result -> assertThat(text(result.join())).isEqualTo("slow"));
    }

    @Test
    void closingOneGroupKeepsTheOthers() throws Exception {
        RemoteServer host = host();
        Replica replica = serve(host, SEVEN, "seven");
        serve(host, EIGHT, "eight");
        RemoteHosts<String> hosts = group.own(clientOf(host.address()).connectToHosts());
        RemoteClient<String> closed = hosts.group(SEVEN);
        assertThat(hosts.group(SEVEN)).isSameAs(closed);
        closed.propose(bytes("a")).join();
        closed.close();
        assertThat(failure(closed.propose(bytes("b"))))
                .isInstanceOfSatisfying(
                        NodeClosedException.class,
                        why -> assertThat(why.group()).contains(SEVEN));
        assertThat(read(hosts.group(EIGHT), "")).isEqualTo("eight");
        assertThat(hosts.group(SEVEN).propose(bytes("c")).join()).isEqualTo("2");
        hosts.close();
        assertThatThrownBy(() -> hosts.group(SEVEN)).hasMessageContaining("closed");
        host.close();
        assertThat(replica.listeners).isEmpty();
    }

    @Test
    void theSessionOfAClosedGroupStopsItsTimers() throws Exception {
        group.cluster.propose(SessionCommand.setLimits(SessionLimits.DEFAULT.withTimeToLive(Duration.ofSeconds(3)), 0));
        RemoteServer host = host();
        serve(host, SEVEN, "");
        // The last timer of an attempt refers to the session until it is due.
        RemoteHosts<String> hosts = group.own(clientOf(host.address())
                .options(PATIENT.withAttemptTimeout(Duration.ofSeconds(1)))
                .connectToHosts());
        hosts.group(SEVEN).propose(bytes("a")).join();
        ReferenceQueue<Router> collected = new ReferenceQueue<>();
        Reference<Router> router = new WeakReference<>(hosts.group(SEVEN).router, collected);
        hosts.group(SEVEN).close();
        for (int i = 0; i < 120 && collected.remove(500) == null; i++) {
            System.gc();
        }
        assertThat(router.get()).isNull();
    }

    @Test
    void aClientOfVersion1ReachesAGroupByItsName() throws Exception {
        RemoteServer first = host();
        RemoteServer second = host();
        GroupId id = new GroupId(0x1f);
        Replica replica = serve(first, id, "first");
        serve(second, SEVEN, "other group");
        RemoteClient<String> client = group.own(
                clientOf(first.address(), second.address()).group("default.1f").connect());
        assertThat(client.leader()).isEqualTo(NodeId.of(1));
        assertThat(read(client, "")).isEqualTo("first");
        replica.close();
        serve(second, id, "second");
        assertThat(read(client, "")).isEqualTo("second");
    }

    @Test
    void framesOfTheOtherVersionAndRequestsWithoutAGroupEndTheConnection() throws Exception {
        assertThat(group.own(new RawClient(group.serve(group.serverOf(1).insecure())))
                        .greet()
                        .ask(new FrameBody.Select(SEVEN)))
                .isNull();
        RawClient client = group.own(new RawClient(host().address()));
        assertThat(client.ask(new FrameBody.Hello(1, 9, "default"))).asString().contains("version=3");
        assertThat(group.own(new RawClient(host().address())).ask(new FrameBody.Hello(2, 2, "default")))
                .asString()
                .contains("version 3", "2 to 2", "Update the older program");
        assertThat(group.own(new RawClient(host().address())).ask(new FrameBody.Hello(2, 3, "default")))
                .as("a client of 0.7.0")
                .asString()
                .contains("version=3");
        assertThat(client.ask(new FrameBody.Query(ReadLevel.LOCAL, new Payload(bytes("")))))
                .isNull();
    }

    @Test
    void aMissingResultAndAnInvalidTimeoutNameTheGroup() throws Exception {
        RemoteServer host = host();
        host.serve(SEVEN, new Replica(), ResultCodec.TEXT);
        ResultCodec<String> broken = new ResultCodec<>() {
            @Override
            public byte[] encode(String result) {
                return bytes(result);
            }

            @Override
            public String decode(byte[] result) {
                throw new IllegalStateException("broken on purpose");
            }
        };
        RemoteClient<String> client = group.own(RemoteClient.builder(List.of(address(host.address())), broken)
                        .options(PATIENT)
                        .connectToHosts())
                .group(SEVEN);
        assertThat(List.of(failure(client.read(bytes(""))), failure(client.propose(bytes("a")))))
                .allSatisfy(failure -> assertThat(failure)
                        .isInstanceOf(NoResultException.class)
                        .hasMessageStartingWith("group 7: "));
        assertThatThrownBy(() -> client.propose(bytes("a"), Duration.ZERO)).hasMessageStartingWith("group 7: ");
    }

    @Test
    void mistakesAreExplained() throws Exception {
        RemoteServer host = host();
        RemoteServer single = group.own(group.serverOf(1).start("127.0.0.1:0"));
        serve(host, SEVEN, "");
        assertThatThrownBy(() -> serve(host, SEVEN, "")).hasMessageContaining("Close that node first");
        assertThatThrownBy(() -> serve(single, SEVEN, "")).hasMessageContaining("RemoteServer.forHost");
        assertThatThrownBy(() -> RemoteServer.forHost().queries(query -> query)).hasMessageContaining("serve");
        assertThatThrownBy(clientOf(single.address())::connectToHosts).hasMessageContaining("RemoteServer.forHost");
        assertThatThrownBy(clientOf(host.address())::connect).hasMessageContaining("connectToHosts");
        assertThatThrownBy(clientOf(host.address()).group("other")::connectToHosts)
                .hasMessageContainingAll("\"other\"", "\"default\"");
        RemoteHosts<String> hosts = group.own(clientOf(host.address()).connectToHosts());
        untilReadsFail(
                hosts.group(EIGHT),
                text -> text.startsWith("group 8: ") && text.contains("No connected host runs group 8"));
    }
}
