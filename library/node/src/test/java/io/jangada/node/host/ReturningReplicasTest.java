package io.jangada.node.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.jangada.api.NodeStatus;
import io.jangada.core.RaftStatus;
import io.jangada.core.internal.ReplicaIncarnation;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.message.ForwardResponse;
import io.jangada.core.message.Message;
import io.jangada.core.message.ReplicaMessage;
import io.jangada.core.message.VoteRequest;
import io.jangada.core.model.Entry;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.RoleName;
import io.jangada.node.Group;
import io.jangada.node.SharedTransport;
import io.jangada.seeds.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A replica that returns to a host is a new member. It never stands in for the replica that the host has deleted. */
class ReturningReplicasTest {
    private static final List<Integer> HOSTS = List.of(1, 2, 3, 4);

    private VirtualHosts hosts = create(1);

    private static VirtualHosts create(long seed) {
        VirtualHosts created = new VirtualHosts(seed);
        created.connected = HOSTS;
        return created;
    }

    /** Starts the group with node 1 as its leader. */
    private void start(int... running) {
        for (int host : running) {
            hosts.start(host, 1);
        }
        hosts.pass(4_000);
        lead(1);
    }

    private void lead(long host) {
        CompletableFuture<NodeId> done =
                hosts.node(hosts.leader(1), 1).transferLeadership(NodeId.of(host), Duration.ofSeconds(1));
        hosts.pass(300);
        assertThat(done).isCompletedWithValue(NodeId.of(host));
    }

    private RaftStatus status(long host) {
        return hosts.node(host, 1).status().raft();
    }

    private CompletableFuture<?> change(MembershipStep step) {
        CompletableFuture<?> done =
                hosts.node(hosts.leader(1), 1).changeMembership(MembershipChange.of(step), Duration.ofSeconds(30));
        hosts.pass(1_000);
        return done;
    }

    private static MembershipStep replace(long from, long to) {
        return new MembershipStep.Replace(NodeId.of(to), MemberInfo.UNKNOWN, NodeId.of(from));
    }

    private void move(long from, long to) {
        hosts.start(to, 1);
        assertThat(change(replace(from, to))).isCompleted();
        hosts.remove(from, 1);
    }

    private CompletableFuture<String> write(long host) {
        CompletableFuture<String> result = hosts.node(host, 1).propose(Group.bytes("a"));
        hosts.pass(100);
        return result;
    }

    private void connectOnly(Set<Long> side) {
        hosts.lost = (group, message) -> !side.contains(message.from().value())
                || !side.contains(message.to().value());
    }

    @Test
    void aGroupReturnsAgainAndAgain() {
        start(1, 2, 3);
        for (int round = 1; round <= 3; round++) {
            move(2, 4);
            move(4, 2);
            lead(2);

            assertThat(write(3)).isCompletedWithValue("a#" + round);
            assertThat(status(3).currentMembership().infoOf(NodeId.of(2)).incarnation())
                    .isEqualTo(ReplicaIncarnation.of(2, round));
        }
    }

    @Test
    void theMemberCanBeAddedBeforeItsReplicaStarts() {
        start(1, 2, 3);
        move(2, 4);
        CompletableFuture<?> done = change(replace(4, 2));
        assertThat(done).isNotDone();

        hosts.start(2, 1);
        hosts.pass(1_000);

        assertThat(done).isCompleted();
    }

    /** The leader still sends entries to the member that it has just removed. */
    @Test
    void aReplicaThatStartsRightAfterTheRemovalIsNotRemoved() {
        start(1, 2, 3);
        hosts.remove(2, 1);
        hosts.start(2, 1);
        assertThat(change(new MembershipStep.Remove(NodeId.of(2)))).isCompleted();
        hosts.pass(5_000);

        assertThat(status(2).lastIndex()).isZero();
        assertThat(hosts.node(2, 1).status().removed()).isFalse();
        assertThat(change(new MembershipStep.AddVoter(NodeId.of(2), MemberInfo.UNKNOWN)))
                .isCompleted();
    }

    @Test
    void aReplicaThatReplacesAVoterIsNoPartOfAMajority() {
        start(1, 2, 3);
        hosts.remove(2, 1);
        hosts.start(2, 1);
        hosts.pass(1_000);
        hosts.kill(3);

        CompletableFuture<String> result = write(1);
        hosts.deliver(
                1,
                new ReplicaMessage(
                        AppendResponse.matched(
                                NodeId.of(2),
                                NodeId.of(1),
                                status(1).term(),
                                status(1).lastIndex()),
                        ReplicaIncarnation.of(2, 1),
                        ReplicaIncarnation.FIRST));
        hosts.pass(10_000);

        assertThat(result).isCompletedExceptionally();
        assertThat(status(1).commitIndex()).isLessThan(status(1).lastIndex());
        assertThat(status(1).leads()).isFalse();
    }

    /** The initial membership of node 3 has no incarnations, so it cannot compare them. */
    @Test
    void aFirstMemberThatStartsLateGetsNoVoteOfAReturnedReplica() {
        hosts.start(1, 1);
        hosts.start(2, 1);
        hosts.foundWithout(3, 1, 1, 2);
        start();
        assertThat(write(1)).isCompleted();
        move(2, 4);
        connectOnly(Set.of(2L, 3L));

        hosts.start(2, 1);
        hosts.start(3, 1);
        hosts.pass(15_000);

        assertThat(status(3).term()).isZero();
    }

    @Test
    void aReplicaStartsNoElectionUnderTheMembershipOfItsPredecessor() {
        hosts.start(2, 1);
        hosts.remove(2, 1);
        hosts.start(2, 1);
        Entry earlier = Entry.membership(1, 1, Membership.ofVoters(Map.of(NodeId.of(2), new MemberInfo("", 0, 2))));
        Message append = new AppendRequest(NodeId.of(1), NodeId.of(2), 5, 0, 0, List.of(earlier), 1);

        hosts.deliver(1, new ReplicaMessage(append, ReplicaIncarnation.FIRST, ReplicaIncarnation.of(2, 1)));
        hosts.pass(5_000);

        assertThat(status(2).currentMembership().voters()).contains(NodeId.of(2));
        assertThat(status(2).role()).isEqualTo(RoleName.FOLLOWER);
        assertThat(hosts.node(2, 1).status().health()).isEqualTo(NodeStatus.Health.RUNNING);
    }

    @Test
    void lateMessagesOfAndForTheEarlierReplicaHaveNoEffect() {
        List<Message> late = new ArrayList<>();
        hosts.lost = (group, message) -> {
            if (!group.equals(SharedTransport.HOST_GROUP) && message.to().value() == 2) {
                late.add(message);
            }
            return false;
        };
        start(1, 2, 3);
        move(2, 4);
        hosts.start(2, 1);
        List.copyOf(late).forEach(message -> hosts.deliver(1, message));
        hosts.pass(100);
        assertThat(status(2).term()).isZero();

        assertThat(change(replace(4, 2))).isCompleted();
        long term = status(1).term();
        hosts.deliver(1, new VoteRequest(NodeId.of(2), NodeId.of(1), term + 1, 1_000, term, true));
        hosts.pass(100);

        assertThat(status(1).term()).isEqualTo(term);
    }

    @Test
    void aFollowerThatMissedTheReturnAcceptsTheNewReplicaAsItsLeader() {
        start(1, 2, 3);
        hosts.kill(3);
        move(2, 4);
        move(4, 2);
        lead(2);

        hosts.start(3, 1);
        hosts.pass(1_000);

        assertThat(write(3)).isCompletedWithValue("a#1");
    }

    /** Otherwise the follower would hear "not appended", and submit the committed command a second time. */
    @Test
    void aCommandForTheDeletedLeaderIsNotRepeatedToItsSuccessor() {
        start(1, 2, 3);
        hosts.lost = (group, message) -> message instanceof ForwardResponse;
        CompletableFuture<String> unanswered = write(2);
        hosts.lost = (group, message) -> false;
        hosts.remove(1, 1);
        hosts.start(1, 1);
        for (int connection = 0; connection < 3; connection++) {
            hosts.reconnect(1);
            hosts.pass(10);
        }
        hosts.pass(6_000);

        assertThat(unanswered).isDone();
        assertThat(write(2)).isCompletedWithValue("a#2");
    }

    @Test
    void movesWithLateMessagesLoseNoCommand() {
        runMoves(3);
    }

    @Test
    @Tag("long")
    void manyMovesWithLateMessagesLoseNoCommand() {
        runMoves(200);
    }

    private void runMoves(int seeds) {
        for (int seed = 1; seed <= Seeds.count(seeds); seed++) {
            hosts = create(seed);
            assertThatCode(this::runMoves).as("seed " + seed).doesNotThrowAnyException();
        }
    }

    /** Any message that was ever sent can arrive again. */
    private void runMoves() {
        List<Message> sent = new ArrayList<>();
        hosts.lost = (group, message) -> {
            if (!group.equals(SharedTransport.HOST_GROUP)) {
                sent.add(message);
            }
            if (!sent.isEmpty() && hosts.random.nextInt(3) == 0) {
                hosts.deliver(1, sent.get(hosts.random.nextInt(sent.size())));
            }
            return false;
        };
        start(1, 2, 3);
        int free = 4;
        for (int round = 1; round <= 10; round++) {
            int leaving = (free + hosts.random.nextInt(3)) % 4 + 1;
            move(leaving, free);
            hosts.pass(1_000);
            assertThat(write(free)).isCompletedWithValue("a#" + round);
            free = leaving;
        }
    }
}
