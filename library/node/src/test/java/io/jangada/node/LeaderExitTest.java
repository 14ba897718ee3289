package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.ReadLevel;
import io.jangada.core.config.Options;
import io.jangada.core.message.ForwardResponse;
import io.jangada.core.message.Message;
import io.jangada.core.message.TimeoutNow;
import io.jangada.core.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** The leadership transfer before a close, in virtual time. */
class LeaderExitTest {
    private final Group group = new Group(3, true);
    private final LocalNode<String> leader = group.elect();
    private final List<LocalNode<String>> nodes = List.of(group.node(1), group.node(2), group.node(3));

    private NodeId nextLeader() {
        NodeId next = leader.status().raft().leader();
        assertThat(next).isNotIn(NodeId.NONE, leader.status().raft().self());
        return next;
    }

    @Test
    void commandsOfAllNodesTakeEffectOnceWithoutATimeout() {
        group.pass(200);
        List<CompletableFuture<String>> commands = new ArrayList<>();
        List<String> texts = new ArrayList<>();
        // Each message of the transfer is overtaken by new commands.
        group.lost = message -> {
            if (texts.size() < 300) {
                for (LocalNode<String> node : nodes) {
                    texts.add("c" + texts.size());
                    commands.add(node.propose(Group.bytes(texts.get(texts.size() - 1))));
                }
            }
            return false;
        };
        CompletableFuture<Void> prepared = leader.prepareClose();
        group.settle();
        assertThat(prepared).isCompleted();
        NodeId next = nextLeader();
        group.pass(20);
        assertThat(commands)
                .hasSize(300)
                .allSatisfy(command -> assertThat(command).isCompleted());
        assertThat(group.machine(next).applied).containsExactlyInAnyOrderElementsOf(texts);
    }

    @Test
    void anUnansweredCommandIsNotSentToTheNextLeader() {
        group.pass(200);
        group.lost = message -> message instanceof ForwardResponse;
        CompletableFuture<String> command = group.followerOf(leader).propose(Group.bytes("a"));
        group.settle();
        assertThat(leader.prepareClose()).isNotDone();
        group.settle();
        group.lost = message -> false;
        group.connectAll();
        group.pass(2_500);
        assertThat(command).isCompletedWithValue("a#1");
        assertThat(group.machine(nextLeader()).applied).containsExactly("a");
    }

    @Test
    void theTransferWaitsForALeaseInUseAndLaterReadsAreCurrent() {
        Group leased = new Group(new Group.Setup(3, Options.DEFAULT.withLeaseReads(true), SnapshotPolicy.ON_REQUEST));
        LocalNode<String> old = leased.elect();
        NodeId id = old.status().raft().self();
        Supplier<CompletableFuture<List<String>>> read =
                () -> old.read(ReadLevel.LEASE, () -> List.copyOf(leased.machine(id).applied));
        leased.pass(200);
        CompletableFuture<List<String>> first = read.get();
        leased.settle();
        assertThat(first).isCompleted();
        CompletableFuture<Void> prepared = old.prepareClose();
        leased.settle();
        assertThat(old.status().raft().leads()).isTrue();

        // The old leader learns nothing about its successor.
        leased.lost = message ->
                message.to().equals(id) && message.term() > old.status().raft().term();
        LocalNode<String> follower = leased.followerOf(old);
        while (follower.status().raft().leader().equals(id)
                || follower.status().raft().leader().isNone()) {
            assertThat(read.get()).isNotCompletedExceptionally();
            leased.pass(10);
        }
        CompletableFuture<String> write = follower.propose(Group.bytes("a"));
        leased.settle();
        assertThat(write).isCompleted();
        CompletableFuture<List<String>> later = read.get();
        leased.settle();
        assertThat(later).isNotCompleted();
        assertThat(prepared).isNotDone();
    }

    @Test
    void aTargetThatHasJustStoppedIsSkipped() {
        group.pass(200);
        List<Message> requests = new ArrayList<>();
        group.notSent = message -> message instanceof TimeoutNow
                && requests.add(message)
                && message.to().equals(requests.get(0).to());
        CompletableFuture<Void> prepared = leader.prepareClose();
        group.settle();
        assertThat(prepared).isCompleted();
        assertThat(nextLeader()).isNotEqualTo(requests.get(0).to());
    }

    @Test
    void aLeaderWithoutPeersAndAFollowerDoNotWait() {
        group.pass(200);
        assertThat(group.followerOf(leader).prepareClose()).isCompleted();
        group.notSent = message -> true;
        CompletableFuture<Void> prepared = leader.prepareClose();
        group.settle();
        assertThat(prepared).isCompleted();
    }
}
