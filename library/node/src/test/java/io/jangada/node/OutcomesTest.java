package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.NodeStatus;
import io.jangada.api.NodeStatus.Health;
import io.jangada.api.error.OverloadedException;
import io.jangada.api.error.RaftException;
import io.jangada.api.error.ReadTimeoutException;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.ForwardOutcome;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.ForwardResponse;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.Message;
import io.jangada.core.model.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Each request ends exactly once, with the correct outcome, and each queue has a limit. */
class OutcomesTest {
    /**
     * Regression: the read left the loop before this node had committed its index, which never happened, so the read
     * never ended.
     */
    @Test
    void aReadThatIsConfirmedButNeverReachedEndsInTime() {
        Group group = new Group(3, true);
        LocalNode<String> leader = group.elect();
        LocalNode<String> follower = group.followerOf(leader);
        NodeId id = follower.status().raft().self();
        group.lost = message ->
                message.to().equals(id) && (message instanceof AppendRequest || message instanceof HeartbeatRequest);
        CompletableFuture<String> written = leader.propose(Group.bytes("a"));
        group.settle();
        CompletableFuture<Long> read = follower.readBarrier();
        group.settle();
        assertThat(written).isCompleted();
        assertThat(read).isNotDone();
        group.pass(5_200);
        assertThat(Outcome.failureOf(read))
                .isInstanceOf(ReadTimeoutException.class)
                .hasMessageContaining("catch up");
        CompletableFuture<Long> second = follower.readBarrier();
        group.lost = message -> false;
        group.pass(1_500);
        assertThat(second).isCompleted();
    }

    @Test
    void aCommandCanHaveATimeLimitOfItsOwn() {
        Group group = new Group(3, true);
        LocalNode<String> leader = group.elect();
        group.lost = message -> true;
        CompletableFuture<String> impatient = leader.propose(Group.bytes("a"), Duration.ofMillis(50));
        CompletableFuture<String> patient = leader.propose(Group.bytes("b"), Duration.ofHours(1));
        group.pass(100);
        assertThat(impatient).isCompletedExceptionally();
        assertThat(patient).isNotDone();
        group.lost = message -> false;
        group.pass(10_000);
        assertThat(patient).isCompleted();
    }

    @Test
    void aRemovedListenerIsNotCalled() {
        Group group = new Group(3, true);
        LocalNode<String> leader = group.elect();
        List<NodeStatus> seen = new ArrayList<>();
        Consumer<NodeStatus> listener = seen::add;
        leader.onStatusChange(listener);
        group.settle();
        assertThat(seen).isNotEmpty();
        leader.removeStatusListener(listener);
        group.settle();
        seen.clear();
        CompletableFuture<Void> ended = leader.stepDown();
        group.settle();
        assertThat(ended).isCompleted();
        assertThat(seen).isEmpty();
    }

    /**
     * Regression: an Error thrown by a query ended the thread that applies commands. The node looked healthy, but
     * answered no requests.
     */
    @Test
    void anErrorOfAQueryIsItsCallersAndTheNodeGoesOn() {
        Group group = new Group(1, true);
        LocalNode<String> leader = group.elect();
        CompletableFuture<String> bad = leader.read(() -> {
            throw new StackOverflowError("deep");
        });
        group.settle();
        assertThat(Outcome.failureOf(bad)).isInstanceOf(StackOverflowError.class);
        CompletableFuture<String> good = leader.propose(Group.bytes("a"));
        group.settle();
        assertThat(good).isCompletedWithValue("a#1");
        assertThat(leader.status().health()).isEqualTo(Health.RUNNING);
    }

    /** Regression: commands that were proposed without a leader filled the memory until they timed out. */
    @Test
    void whatWaitsForALeaderHasALimit() {
        Group group = new Group(3, true);
        group.cutOff.addAll(group.nodes.keySet());
        LocalNode<String> node = group.node(1);
        List<CompletableFuture<String>> all = new ArrayList<>();
        byte[] command = new byte[1 << 20];
        for (int i = 0; i < 100; i++) {
            all.add(node.propose(command));
            group.settle();
        }
        long refused =
                all.stream().filter(CompletableFuture::isCompletedExceptionally).count();
        // The limit is maxUncommittedBytes, by default 64 MiB.
        assertThat(refused).isEqualTo(36);
        assertThat(Outcome.failureOf(all.get(99))).isInstanceOf(OverloadedException.class);
        group.cutOff.clear();
        group.pass(3_000);
        assertThat(all.subList(0, 64)).allSatisfy(one -> assertThat(one).isCompleted());
        CompletableFuture<String> later = node.propose(command);
        group.settle();
        assertThat(later).isCompleted();
    }

    /**
     * Regression: a turn took requests until the inbox was empty, so busy clients kept the loop from all other work.
     */
    @Test
    void oneTurnTakesALimitedNumberOfRequests() {
        Group group = new Group(1, true);
        LocalNode<String> leader = group.elect();
        List<CompletableFuture<String>> all = new ArrayList<>();
        for (int i = 0; i < 5_000; i++) {
            all.add(leader.propose(Group.bytes("c")));
        }
        long again = leader.workers().get(0).runOnce(group.nowNanos);
        assertThat(leader.status().raft().lastIndex()).isEqualTo(1 + 4_096);
        // The loop asks to run again at once, because requests are left.
        assertThat(again).isEqualTo(group.nowNanos);
        group.settle();
        assertThat(all).allSatisfy(one -> assertThat(one).isCompleted());
    }

    /**
     * Regression: a leader accepted a forwarded command, stepped down, and rejected a copy of the message. The follower
     * then repeated the command, and it was applied twice.
     */
    @Test
    void aForwardDeliveredAgainAfterTheStepDownIsNotRepeated() {
        Group group = new Group(3, true);
        LocalNode<String> leader = group.elect();
        NodeId old = leader.status().raft().self();
        LocalNode<String> follower = group.followerOf(leader);
        group.withoutOrigins = message -> true;
        List<Message> forwards = new ArrayList<>();
        group.connectAll();
        group.settle();
        group.lost = message -> {
            if (message instanceof ForwardRequest) {
                forwards.add(message);
            }
            return message instanceof ForwardResponse response && response.outcome() == ForwardOutcome.APPENDED;
        };
        CompletableFuture<String> once = follower.propose(Group.bytes("once"));
        group.settle();
        assertThat(forwards).hasSize(1);
        group.cutOff.add(old);
        group.pass(1_200);
        assertThat(leader.status().raft().leads()).isFalse();
        group.cutOff.clear();
        group.redeliver(forwards.get(0));
        group.pass(6_000);
        assertThat(Outcome.failureOf(once))
                .isInstanceOfSatisfying(
                        RaftException.class,
                        why -> assertThat(why.safeToRetry()).isFalse());
        group.machines.values().forEach(machine -> assertThat(machine.applied).containsExactly("once"));
    }

    @Test
    void anErrorOfTheStateMachineFailsTheNode() {
        Group group = new Group(1, true);
        LocalNode<String> leader = group.elect();
        group.machine(NodeId.of(1)).failWith = new AssertionError("broken");
        CompletableFuture<String> lost = leader.propose(Group.bytes("a"));
        group.settle();
        assertThat(Outcome.failureOf(lost)).isInstanceOf(RaftException.class);
        assertThat(leader.status().health()).isEqualTo(Health.FAILED);
        assertThat(leader.status().failure()).isInstanceOf(AssertionError.class);
    }

    /**
     * A leader accepts no commands during a leadership transfer. They wait for the next leader, even without
     * forwarding.
     */
    @Test
    void aCommandThatComesDuringATransferWaitsForTheNextLeader() {
        for (boolean forward : new boolean[] {true, false}) {
            Group group = new Group(3, forward);
            LocalNode<String> leader = group.elect();
            NodeId next = group.followerOf(leader).status().raft().self();
            group.paused.add(next);
            leader.transferLeadership(next, Duration.ofSeconds(5));
            group.settle();
            CompletableFuture<String> command = leader.propose(Group.bytes("a"));
            group.pass(200);
            assertThat(command).isNotDone();
            group.paused.clear();
            group.pass(100);
            if (forward) {
                assertThat(command).isCompletedWithValue("a#1");
            } else {
                assertThat(Outcome.failureOf(command)).hasMessageContaining("Retry on node " + next);
            }
        }
    }

    /** A second start would run two threads in one worker. */
    @Test
    void aNodeIsStartedOnce() {
        Group group = new Group(1, true);
        LocalNode<String> node = group.node(1).start();
        assertThatThrownBy(node::start).isInstanceOf(IllegalStateException.class);
        node.close();
        assertThatThrownBy(node::start).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void aTimeoutMustBePositive() {
        LocalNode<String> node = new Group(1, true).node(1);
        assertThatThrownBy(() -> node.transferLeadership(NodeId.NONE, Duration.ZERO))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("positive");
    }
}
