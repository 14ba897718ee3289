package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.Message;
import io.jangada.core.message.TimeoutNow;
import io.jangada.core.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The pause of commands while a leader stops. The clock stands still, so a wait for a timer would never end. */
class TransferPauseTest {
    private final Group group = new Group(3, true);
    private final LocalNode<String> leader = group.elect();
    private final List<Message> network = new ArrayList<>();

    TransferPauseTest() {
        group.pass(200);
        group.lost = network::add;
    }

    /** Delivers the messages in flight, but not those that they cause. */
    private void hop() {
        List<Message> due = List.copyOf(network);
        network.clear();
        due.forEach(group::redeliver);
        group.settle();
    }

    /** Starts the stop, and returns the successor before it has received the request. */
    private LocalNode<String> stopLeader() {
        assertThat(leader.prepareClose()).isNotDone();
        group.settle();
        assertThat(network).singleElement().isInstanceOf(TimeoutNow.class);
        return group.node(network.getFirst().to().value());
    }

    private LocalNode<String> thirdBeside(LocalNode<String> successor) {
        return group.node(6 - Group.idOf(leader).value() - Group.idOf(successor).value());
    }

    @Test
    void theSuccessorCommitsAWaitingCommandOneRoundTripAfterItsElection() {
        CompletableFuture<String> command = stopLeader().propose(Group.bytes("a"));
        group.settle();

        // TimeoutNow, the vote and its response, the append and its response.
        IntStream.range(0, 5).forEach(_ -> hop());

        assertThat(command).isCompletedWithValue("a#1");
    }

    @Test
    void aFollowerThatLacksEntriesGetsThemFromTheSuccessor() {
        NodeId lagging = Group.idOf(group.followerOf(leader));
        group.lost = message -> message.to().equals(lagging);
        CompletableFuture<String> missed = leader.propose(Group.bytes("a"));
        group.settle();
        assertThat(missed).isCompleted();
        group.lost = network::add;
        CompletableFuture<String> command = stopLeader().propose(Group.bytes("b"));
        group.settle();

        IntStream.range(0, 10).forEach(_ -> hop());

        assertThat(command).isCompletedWithValue("b#2");
        assertThat(group.machine(lagging).applied).containsExactly("a", "b");
    }

    @Test
    void aFollowerThatConnectsBeforeItsFirstResponseGetsNoOldEntries() {
        LocalNode<String> successor = stopLeader();
        long lastIndex = successor.status().raft().lastIndex();
        IntStream.range(0, 3).forEach(_ -> hop());
        assertThat(successor.status().raft().leads()).isTrue();
        network.clear();

        group.receiver(Group.idOf(successor)).peerConnected(Group.idOf(thirdBeside(successor)), 0);
        group.settle();

        assertThat(network)
                .filteredOn(AppendRequest.class::isInstance)
                .extracting(message -> ((AppendRequest) message).prevLogIndex())
                .containsExactly(lastIndex);
    }

    static IntStream seeds() {
        return IntStream.range(0, 40);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void noOrderOfTheLinksMakesACommandWaitForATimer(int seed) {
        Random random = new Random(seed);
        List<CompletableFuture<String>> commands = new ArrayList<>();
        for (int step = 0; step < 80 || !network.isEmpty(); step++) {
            // A leader that has finished its exit is closed.
            if (step >= 10 && leader.prepareClose().isDone()) {
                group.cutOff.add(Group.idOf(leader));
            }
            LocalNode<String> node = group.node(1 + random.nextInt(3));
            if (step < 80 && node != leader && random.nextInt(4) == 0) {
                commands.add(node.propose(Group.bytes("c" + step)));
            }
            if (!network.isEmpty()) {
                Message any = network.get(random.nextInt(network.size()));
                Predicate<Message> sameLink =
                        other -> other.from().equals(any.from()) && other.to().equals(any.to());
                Message oldest = network.stream().filter(sameLink).findFirst().orElseThrow();
                network.remove(oldest);
                group.redeliver(oldest);
            }
            group.settle();
        }

        assertThat(leader.prepareClose()).isCompleted();
        assertThat(commands).isNotEmpty().allSatisfy(each -> assertThat(each).isCompleted());
    }
}
