package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.NodeStatus.Health;
import io.jangada.api.error.NodeClosedException;
import io.jangada.api.error.NotLeaderException;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.model.LogPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The listener of a command gets its log position at most once, and before the result. */
class AppendListenersTest {

    @Test
    void theListenerIsCalledOnceAndBeforeTheResult() {
        Group group = new Group(3, true);
        LocalNode<String> leader = group.elect();
        List<String> events = new ArrayList<>();
        CompletableFuture<String> result = leader.propose(Group.bytes("a"), position -> events.add("at " + position));
        assertThat(result.thenAccept(value -> events.add("result " + value))).isNotDone();
        group.settle();
        group.pass(1_000);
        LogPosition last = new LogPosition(
                leader.status().raft().lastIndex(), leader.status().raft().term());
        assertThat(events).containsExactly("at " + last, "result a#1");
    }

    /** The position is known long before the command is committed, if it is ever committed. */
    @Test
    void theListenerIsCalledWithoutAMajority() {
        Group group = new Group(3, true);
        LocalNode<String> leader = group.elect();
        long last = leader.status().raft().lastIndex();
        long term = leader.status().raft().term();
        group.lost = message -> message instanceof AppendRequest;
        List<LogPosition> positions = new ArrayList<>();
        CompletableFuture<String> first = leader.propose(Group.bytes("a"), positions::add);
        CompletableFuture<String> second = leader.propose(Group.bytes("b"), positions::add);
        group.settle();
        assertThat(positions).containsExactly(new LogPosition(last + 1, term), new LogPosition(last + 2, term));
        assertThat(first).isNotDone();
        assertThat(second).isNotDone();
    }

    @Test
    void theListenerIsNotCalledIfTheCommandIsRejected() {
        Group group = new Group(3, false);
        LocalNode<String> leader = group.elect();
        List<LogPosition> positions = new ArrayList<>();
        CompletableFuture<String> refused = group.followerOf(leader).propose(Group.bytes("a"), positions::add);
        group.pass(1_000);
        assertThat(Outcome.failureOf(refused)).isInstanceOf(NotLeaderException.class);
        leader.close();
        CompletableFuture<String> late = leader.propose(Group.bytes("b"), positions::add);
        assertThat(Outcome.failureOf(late)).isInstanceOf(NodeClosedException.class);
        assertThat(positions).isEmpty();
    }

    @Test
    void theListenerOfAForwardedCommandIsCalled() {
        Group group = new Group(3, true);
        LocalNode<String> leader = group.elect();
        List<String> events = new ArrayList<>();
        CompletableFuture<String> result =
                group.followerOf(leader).propose(Group.bytes("a"), position -> events.add("at " + position));
        assertThat(result.thenAccept(value -> events.add("result " + value))).isNotDone();
        group.pass(1_000);
        LogPosition last = new LogPosition(
                leader.status().raft().lastIndex(), leader.status().raft().term());
        assertThat(events).containsExactly("at " + last, "result a#1");
    }

    /** Regression: an Error thrown by a listener stopped the node, like a violated invariant. */
    @Test
    void anExceptionOfAListenerDoesNotAffectTheCommand() {
        Group group = new Group(1, true);
        LocalNode<String> leader = group.elect();
        CompletableFuture<String> first = leader.propose(Group.bytes("a"), position -> {
            throw new IllegalStateException("a listener's own trouble");
        });
        group.settle();
        CompletableFuture<String> second = leader.propose(Group.bytes("b"), position -> {
            throw new StackOverflowError("a listener's own trouble");
        });
        group.settle();
        CompletableFuture<String> third = leader.propose(Group.bytes("c"));
        group.settle();
        assertThat(leader.status().health()).isEqualTo(Health.RUNNING);
        assertThat(first).isCompletedWithValue("a#1");
        assertThat(second).isCompletedWithValue("b#2");
        assertThat(third).isCompletedWithValue("c#3");
    }
}
