package io.jangada.node;

import static io.jangada.node.Group.idOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.Leadership;
import io.jangada.api.Observation;
import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.TransferFailedException;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.TimeoutNow;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Programs that decide on the leader, or choose it. */
class LeadershipTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final Group group = new Group(3, true);
    private final LocalNode<String> leader = group.elect();
    private final LocalNode<String> follower = group.followerOf(leader);
    private final List<Leadership<String>> started = new ArrayList<>();

    private void depose() {
        group.cutOff.add(idOf(leader));
        group.elect();
        group.cutOff.clear();
        group.pass(1_000);
    }

    @Test
    void afterABarrierTheLostRequestsOfALeaderFail() {
        leader.barrier(LIMIT);
        group.settle();
        CompletableFuture<?> command = leader.propose(Group.bytes("a"));
        CompletableFuture<?> change = leader.changeMembership(
                MembershipChange.of(new MembershipStep.AddLearner(NodeId.of(9), MemberInfo.UNKNOWN)), LIMIT);
        depose();
        assertThat(Outcome.failureOf(command)).isInstanceOf(NotLeaderException.class);
        assertThat(Outcome.failureOf(change)).isInstanceOf(NotLeaderException.class);
        CompletableFuture<String> later = leader.propose(Group.bytes("b"));
        group.settle();
        assertThat(later).isCompletedWithValue("b#1");
    }

    @Test
    void aJobRunsOncePerTermAndItsCommandsEndWithThatTerm() {
        leader.whileLeading(started::add);
        group.settle();
        CompletableFuture<String> lost = started.get(0).propose(Group.bytes("lost"));
        depose();
        assertThat(started.get(0).ended()).isCompleted();
        leader.requestTransfer(idOf(leader), LIMIT);
        group.pass(200);
        assertThat(started).extracting(Leadership::isActive).containsExactly(false, true);
        CompletableFuture<String> stale = started.get(0).propose(Group.bytes("stale"));
        CompletableFuture<String> current = started.get(1).propose(Group.bytes("a"));
        group.settle();
        assertThat(Outcome.failureOf(lost)).isInstanceOf(NotLeaderException.class);
        assertThat(Outcome.failureOf(stale)).isInstanceOf(NotLeaderException.class);
        assertThat(current).isCompletedWithValue("a#1");
    }

    @Test
    void aJobEndsWithItsRegistrationOrItsNode() {
        Observation first = leader.whileLeading(started::add);
        group.settle();
        leader.whileLeading(started::add);
        first.close();
        assertThat(started).extracting(job -> job.ended().isDone()).containsExactly(true, false);
        assertThat(started.get(0).propose(Group.bytes("a"))).isCompletedExceptionally();
        leader.close();
        assertThat(started.get(1).ended()).isCompleted();
    }

    @Test
    void aRequestForATransferIsRepeatedUntilTheTargetLeads() {
        group.lost = message -> message instanceof ForwardRequest;
        CompletableFuture<NodeId> moved = follower.requestTransfer(idOf(follower), LIMIT);
        CompletableFuture<NodeId> unknown = follower.requestTransfer(NodeId.of(9), LIMIT);
        group.settle();
        group.lost = message -> false;
        group.pass(1_000);
        assertThat(moved).isCompletedWithValue(idOf(follower));
        assertThat(Outcome.failureOf(unknown)).isInstanceOf(TransferFailedException.class);
        CompletableFuture<NodeId> away = leader.requestTransfer(NodeId.NONE, LIMIT);
        group.pass(1_000);
        assertThat(away).isCompletedWithValue(idOf(group.elect()));
        assertThat(follower.status().raft().leads()).isFalse();
    }

    @Test
    void aRequestOfALaggingVoterDelaysNoCommand() {
        group.lost = message -> message instanceof AppendRequest && message.to().equals(idOf(follower));
        leader.propose(Group.bytes("a"));
        group.pass(600);
        CompletableFuture<NodeId> moved = follower.requestTransfer(idOf(follower), LIMIT);
        group.pass(100);
        CompletableFuture<String> command = leader.propose(Group.bytes("b"));
        group.settle();
        assertThat(command).isCompletedWithValue("b#2");
        group.lost = message -> false;
        group.pass(1_500);
        assertThat(moved).isCompletedWithValue(idOf(follower));
    }

    @Test
    void commandsContinueWhileATransferWaitsForItsTarget() {
        group.cutOff.add(idOf(follower));
        CompletableFuture<NodeId> transfer = leader.transferLeadership(idOf(follower), LIMIT);
        assertThatCommandsSucceed();
        group.cutOff.clear();
        group.pass(2_000);
        assertThat(transfer).isCompletedWithValue(idOf(follower));
    }

    @Test
    void commandsContinueIfTheTargetOfATransferStoresNothing() {
        group.lost = message -> message instanceof AppendRequest && message.to().equals(idOf(follower));
        leader.propose(Group.bytes("a"));
        leader.transferLeadership(idOf(follower), LIMIT);
        assertThatCommandsSucceed();
    }

    @Test
    void commandsContinueIfTheTargetOfATransferStartsNoElection() {
        group.lost = TimeoutNow.class::isInstance;
        leader.transferLeadership(idOf(follower), LIMIT);
        assertThatCommandsSucceed();
    }

    private void assertThatCommandsSucceed() {
        List<CompletableFuture<String>> commands = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            group.pass(100);
            group.nodes.values().stream()
                    .filter(node -> node != follower)
                    .forEach(node -> commands.add(node.propose(Group.bytes("a"))));
        }
        group.pass(2_000);
        assertThat(commands).noneMatch(command -> !command.isDone() || command.isCompletedExceptionally());
    }
}
