package io.jangada.node;

import static io.jangada.node.Group.idOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.core.message.Message;
import io.jangada.core.message.VoteRequest;
import io.jangada.core.message.VoteResponse;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.seeds.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Commands during a change of the leader. */
class FailoverTest {
    private final Group group = new Group(3, true);
    private final LocalNode<String> leader = group.elect();
    private final LocalNode<String> one = group.node(idOf(leader).value() % 3 + 1);
    private final LocalNode<String> other = group.node(idOf(one).value() % 3 + 1);

    FailoverTest() {
        group.connectAll();
        group.settle();
    }

    private static List<byte[]> commands(String... texts) {
        return Arrays.stream(texts).map(Group::bytes).toList();
    }

    /** No time passes, so no timeout helps. */
    private void loseLeader() {
        group.cutOff.add(idOf(leader));
        group.reportUnreachable(idOf(leader).value());
        group.settle();
    }

    private List<String> applied() {
        return group.machine(idOf(one)).applied;
    }

    /** Proposes equal commands at both followers. Only the first is appended, and only the other follower gets it. */
    private List<CompletableFuture<String>> equalCommands() {
        group.lost = message -> group.cutOff.isEmpty()
                && (message.to().equals(idOf(one)) || message.from().equals(idOf(other)));
        List<CompletableFuture<String>> results =
                List.of(one.propose(Group.bytes("a")), other.propose(Group.bytes("a")));
        group.settle();
        return results;
    }

    @Test
    void equalCommandsOfTwoNodesTakeEffectOnceEach() {
        List<CompletableFuture<String>> results = equalCommands();
        loseLeader();
        assertThat(results.get(0)).isCompletedWithValue("a#1");
        assertThat(results.get(1)).isCompletedWithValue("a#2");
    }

    @Test
    void withoutOriginsOnlyACommandThatEqualsAnEntryIsUnknown() {
        group.withoutOrigins = message -> true;
        CompletableFuture<String> different = other.propose(Group.bytes("b"));
        List<CompletableFuture<String>> results = equalCommands();
        loseLeader();
        results.forEach(result -> assertThat(Outcome.failureOf(result)).isInstanceOf(OutcomeUnknownException.class));
        assertThat(different).isCompletedWithValue("b#2");
    }

    @Test
    void laterCommandsDoNotOvertakeALostOne() {
        group.pass(100);
        group.cutOff.add(idOf(leader));
        one.proposeAll(commands("a", "b"));
        other.proposeAll(commands("x", "y"));
        group.settle();
        group.notSent = message -> message.to().equals(idOf(leader));
        one.propose(Group.bytes("c"));
        other.propose(Group.bytes("z"));
        loseLeader();
        assertThat(applied()).hasSize(6).containsSubsequence("a", "b", "c").containsSubsequence("x", "y", "z");
    }

    @Test
    void aDeposedLeaderRepeatsItsCommandsUnlessItHasPromisedTheirPositions() {
        loseLeader();
        CompletableFuture<String> located = leader.propose(Group.bytes("x"), position -> {});
        List<CompletableFuture<String>> batch = leader.proposeAll(commands("y", "z"));
        CompletableFuture<String> plain = leader.propose(Group.bytes("a"));
        group.settle();
        group.cutOff.clear();
        group.pass(200);
        assertThat(Outcome.failureOf(located)).isInstanceOf(NotLeaderException.class);
        assertThat(Outcome.failureOf(batch.get(0))).isInstanceOf(NotLeaderException.class);
        assertThat(plain).isCompletedWithValue("a#1");
        assertThat(applied()).containsExactly("a");
    }

    @Test
    void aLeaderWhoseDiskHangsDoesNotKeepItsCommandsUntilTheirDeadline() {
        CompletableFuture<String> command = leader.propose(Group.bytes("a"), Duration.ofHours(1));
        group.paused.add(idOf(leader));
        for (int i = 0; i < 400; i++) {
            leader.workers().get(0).runOnce(group.nowNanos);
            group.pass(10);
        }
        assertThat(Outcome.failureOf(command)).hasMessageContaining("disk");
    }

    @Test
    void aMembershipChangeWhoseAnswerIsLostSucceeds() {
        group.lost =
                message -> message.from().equals(idOf(leader)) && message.to().equals(idOf(one));
        MembershipStep step = new MembershipStep.AddLearner(NodeId.of(9), MemberInfo.UNKNOWN);
        CompletableFuture<?> result = one.changeMembership(MembershipChange.of(step), Duration.ofSeconds(30));
        group.settle();
        loseLeader();
        group.pass(100);
        assertThat(result).isCompleted();
    }

    /** The times only order the events, so no timeout ends. A vote waits for a sync. */
    @Test
    void fiveVotersDoNotSplitTheirVotes() {
        for (int seed = 0; seed < Seeds.count(50); seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            Group nodes = new Group(5, true);
            NodeId dead = idOf(nodes.elect());
            nodes.cutOff.add(dead);
            TreeMap<Double, Runnable> events = new TreeMap<>();
            nodes.lost = message -> {
                boolean vote = message instanceof VoteRequest || message instanceof VoteResponse;
                events.put(
                        events.firstKey() + (vote ? random.nextDouble(2, 5) : random.nextDouble(0.2, 0.8)),
                        () -> nodes.redeliver(message));
                return true;
            };
            nodes.receivers
                    .values()
                    .forEach(receiver -> events.put(random.nextDouble(5), () -> receiver.peerUnreachable(dead)));
            for (; !events.isEmpty(); events.pollFirstEntry()) {
                events.firstEntry().getValue().run();
                nodes.settle();
            }
            assertThat(nodes.nodes.values())
                    .as("seed %d", seed)
                    .anyMatch(
                            node -> node.status().raft().leads() && !idOf(node).equals(dead));
        }
    }

    @Test
    void aSnapshotHidesWhetherAnUnansweredCommandTookEffect() {
        group.lost = message -> message.to().equals(idOf(one));
        CompletableFuture<String> hidden = one.propose(Group.bytes("a"));
        group.settle();
        leader.proposeAll(Collections.nCopies(30, Group.bytes("b")));
        group.settle();
        other.takeSnapshot();
        group.settle();
        group.lost = message -> false;
        loseLeader();
        group.pass(1_000);
        assertThat(applied()).containsOnlyOnce("a");
        assertThat(Outcome.failureOf(hidden)).isInstanceOf(OutcomeUnknownException.class);
    }

    /** Draws lost and late messages, wrong and missing reports, and in odd seeds missing origins. */
    @Test
    void equalCommandsAreCountedExactlyInRandomSchedules() {
        long from = Long.getLong("sim.from", 1);
        LongStream.range(from, from + Long.getLong("sim.count", Seeds.count(40)))
                .forEach(FailoverTest::countEqualCommands);
    }

    private static void countEqualCommands(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        Group nodes = new Group(random.nextBoolean() ? 3 : 5, true);
        nodes.elect();
        if (seed % 4 != 3) {
            nodes.connectAll();
            nodes.settle();
        }
        nodes.withoutOrigins = message -> seed % 2 == 1 && random.nextInt(4) == 0;
        List<Message> late = new ArrayList<>();
        nodes.lost = message -> random.nextInt(3) == 0 && late.add(message) && random.nextBoolean();
        List<CompletableFuture<String>> results = new ArrayList<>();
        for (int step = 0; step < 150; step++) {
            LocalNode<String> node = nodes.node(1 + random.nextInt(nodes.nodes.size()));
            results.add(node.propose(Group.bytes("a"), Duration.ofHours(1)));
            NodeId suspect = node.status().raft().leader();
            if (random.nextInt(5) == 0) {
                nodes.cutOff.clear();
                nodes.cutOff.add(random.nextBoolean() ? suspect : NodeId.NONE);
                nodes.receivers.values().stream()
                        .filter(any -> random.nextInt(8) > 0)
                        .forEach(receiver -> receiver.peerUnreachable(suspect));
            }
            late.stream().filter(any -> random.nextInt(late.size()) < 3).forEach(nodes::redeliver);
            nodes.pass(10L * random.nextInt(3));
        }
        nodes.lost = message -> false;
        nodes.cutOff.clear();
        nodes.pass(1_000);
        // The next term decides the requests that were lost in the last one.
        nodes.elect().stepDown();
        nodes.pass(3_000);

        assertThat(results).as("seed %d", seed).allMatch(CompletableFuture::isDone);
        List<String> answers = results.stream()
                .filter(result -> !result.isCompletedExceptionally())
                .map(CompletableFuture::join)
                .toList();
        assertThat(answers)
                .as("seed %d", seed)
                .doesNotHaveDuplicates()
                .hasSizeGreaterThanOrEqualTo(seed % 2 == 0 ? results.size() : 1);
        assertThat(nodes.machine(NodeId.of(1)).applied)
                .as("seed %d", seed)
                .hasSizeBetween(answers.size(), results.size());
    }
}
