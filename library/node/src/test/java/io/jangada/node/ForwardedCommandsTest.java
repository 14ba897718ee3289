package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.ChangeRequest;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.ForwardResponse;
import io.jangada.core.message.Message;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Commands that a follower forwards, mostly while it has no connection to the leader. */
class ForwardedCommandsTest {
    private final Group group = new Group(3, true);
    private final LocalNode<String> leader = group.elect();
    private final LocalNode<String> follower = group.followerOf(leader);

    private Group.RecordingMachine machineOf(LocalNode<String> node) {
        return group.machine(node.status().raft().self());
    }

    @Test
    void aCommandThatWasLostWithTheConnectionIsRepeatedOnTheNextOne() {
        group.lost = message -> message instanceof ForwardRequest;
        CompletableFuture<String> command = follower.propose(Group.bytes("a"));
        group.settle();
        group.lost = message -> false;
        group.connectAll();
        group.pass(200);
        assertThat(command).isCompletedWithValue("a#1");
    }

    @Test
    void commandsThatArriveTogetherShareOneAppend() {
        List<Integer> sizes = new ArrayList<>();
        group.lost = message -> {
            if (message instanceof AppendRequest append && !append.entries().isEmpty()) {
                sizes.add(append.entries().size());
            }
            return false;
        };
        List<CompletableFuture<String>> commands = follower.proposeAll(Collections.nCopies(50, Group.bytes("a")));
        group.pass(200);
        assertThat(commands.get(49)).isCompletedWithValue("a#50");
        assertThat(sizes).containsExactly(50, 50);
    }

    @Test
    void aRepeatedCommandTakesEffectOnce() {
        group.withoutOrigins = message -> true;
        group.lost = message -> message instanceof ForwardResponse;
        CompletableFuture<String> command = follower.propose(Group.bytes("a"));
        group.settle();
        group.connectAll();
        group.notSent = message -> message instanceof ForwardRequest;
        group.connectAll();
        group.pass(5_200);
        assertThat(machineOf(leader).applied).containsExactly("a");
        assertThat(Outcome.failureOf(command)).isInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void aCommandThatCannotBeSentWaitsForTheConnection() {
        group.notSent = message -> message instanceof ForwardRequest;
        CompletableFuture<String> command = follower.propose(Group.bytes("a"));
        group.pass(2_000);
        assertThat(command).isNotDone();
        group.notSent = message -> false;
        group.connectAll();
        group.settle();
        assertThat(command).isCompletedWithValue("a#1");
    }

    @Test
    void aCommandThatWasNeverSentIsSafeToRetry() {
        group.notSent = message -> message instanceof ForwardRequest;
        CompletableFuture<String> command = follower.propose(Group.bytes("a"), Duration.ofMillis(700));
        group.pass(800);
        assertThat(Outcome.failureOf(command))
                .isInstanceOfSatisfying(
                        NotLeaderException.class,
                        e -> assertThat(e.leader())
                                .isEqualTo(leader.status().raft().self()));
        group.notSent = message -> false;
        group.connectAll();
        group.pass(2_000);
        assertThat(machineOf(leader).applied).isEmpty();
    }

    @Test
    void aMembershipChangeWaitsForTheConnectionToo() {
        group.notSent = message -> message instanceof ChangeRequest;
        MembershipStep step = new MembershipStep.AddLearner(NodeId.of(9), MemberInfo.UNKNOWN);
        CompletableFuture<MembershipAt> change =
                follower.changeMembership(MembershipChange.of(step), Duration.ofMinutes(1));
        group.pass(100);
        group.notSent = message -> false;
        group.connectAll();
        group.settle();
        assertThat(change).isCompleted();
    }

    @Test
    void theLeaderKeepsAnAnswerForTheNextConnection() {
        group.lost = message -> message instanceof AppendRequest
                && message.to().equals(follower.status().raft().self());
        group.notSent = message -> message instanceof ForwardResponse;
        CompletableFuture<String> command = follower.propose(Group.bytes("a"));
        group.settle();
        assertThat(machineOf(leader).applied).containsExactly("a");
        group.lost = message -> false;
        group.notSent = message -> false;
        group.connectAll();
        group.pass(200);
        assertThat(command).isCompletedWithValue("a#1");
    }

    @Test
    void aBatchAndItsAnswersHaveOneMessageEach() {
        follower.propose(Group.bytes("first"));
        group.settle();
        List<Message> sent = new ArrayList<>();
        group.lost = message ->
                (message instanceof ForwardRequest || message instanceof ForwardResponse) && !sent.add(message);
        List<CompletableFuture<String>> commands = follower.proposeAll(Collections.nCopies(50, Group.bytes("a")));
        group.settle();
        assertThat(commands.get(49)).isCompletedWithValue("a#51");
        assertThat(sent).hasSize(2);
    }

    @Test
    void laterCommandsWaitForOneThatTheNetworkHasLost() {
        follower.propose(Group.bytes("first"));
        group.settle();
        group.lost = message -> message instanceof ForwardRequest;
        follower.propose(Group.bytes("a"));
        group.settle();
        group.lost = message -> false;
        follower.propose(Group.bytes("b"));
        group.pass(200);
        assertThat(machineOf(leader).applied).containsExactly("first", "a", "b");
    }
}
