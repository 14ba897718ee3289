package io.jangada.contract;

import static io.jangada.rig.Outcomes.MINUTE;
import static io.jangada.rig.Outcomes.MOMENT;
import static io.jangada.rig.Outcomes.bytes;
import static io.jangada.rig.Outcomes.failure;
import static io.jangada.rig.Outcomes.idOf;
import static io.jangada.rig.Outcomes.propose;
import static io.jangada.rig.Outcomes.until;
import static io.jangada.rig.StableLeader.QUICK;
import static io.jangada.rig.StableLeader.elect;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.RaftNode;
import io.jangada.api.error.NotLeaderException;
import io.jangada.contract.ContractNodes.Trio;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The promises of {@code docs/library/recovery.md}. */
@Timeout(180)
final class FailoverContractTest {
    @RegisterExtension
    final ContractNodes nodes = new ContractNodes();

    @Test
    void commandsInFlightTakeEffectOnceAndInOrderUnderTheNextLeader() throws Exception {
        CuttableNetwork network = nodes.use(new CuttableNetwork());
        Trio<String> group = nodes.trio();
        List<String> words = IntStream.range(0, 40).mapToObj(i -> "w" + i).toList();
        List<CompletableFuture<String>> results = new ArrayList<>();
        for (String word : words) {
            results.add(group.follower().propose(bytes(word)));
            if (word.equals("w10")) {
                results.get(10).get();
                network.isolate(group.leader());
            }
        }
        CompletableFuture<String> read = group.third().read(nodes.state(group.third())::text);
        elect(List.of(group.follower(), group.third()));
        for (int i = 0; i < words.size(); i++) {
            assertThat(results.get(i).get()).isEqualTo(String.join(" ", words.subList(0, i + 1)));
        }
        assertThat(read.get()).contains("w10");
        network.heal();
        for (RaftNode<String> node : group.all()) {
            assertThat(nodes.read(node)).isEqualTo(String.join(" ", words));
        }
    }

    @Test
    void aMembershipChangeContinuesUnderTheNextLeader() throws Exception {
        CuttableNetwork network = nodes.use(new CuttableNetwork());
        Trio<String> group = nodes.trio();
        network.isolate(group.leader());
        MembershipChange add = MembershipChange.of(new MembershipStep.AddLearner(NodeId.of(4), nodes.info(4)));
        CompletableFuture<MembershipAt> change = group.follower().changeMembership(add, MINUTE);
        for (RaftNode<String> node : List.of(group.follower(), group.third())) {
            node.reconfigure(settings -> settings.withTiming(QUICK));
        }
        assertThat(change.get().membership().learners()).containsExactly(NodeId.of(4));
    }

    @Test
    void aDeposedLeaderRepeatsItsCommandsExceptThoseWithAReportedPosition() throws Exception {
        CuttableNetwork network = nodes.use(new CuttableNetwork());
        Trio<String> group = nodes.trio();
        network.isolate(group.leader());
        CompletableFuture<String> plain = group.leader().propose(bytes("plain"));
        CompletableFuture<LogPosition> appended = new CompletableFuture<>();
        CompletableFuture<String> bound = group.leader().propose(bytes("bound"), appended::complete);
        appended.get();
        propose(elect(List.of(group.follower(), group.third())), "a");
        propose(group.follower(), "b");
        network.heal();
        assertThat(failure(NotLeaderException.class, bound).safeToRetry()).isTrue();
        assertThat(plain.get()).isEqualTo("a b plain");
    }

    @Test
    void aRestartedLeaderFollowsAndReceivesWhatItHasMissed(@TempDir Path folder) throws Exception {
        nodes.storeIn(folder);
        Trio<String> group = nodes.trio();
        propose(group.leader(), "a");
        long term = group.leader().status().raft().term();
        group.leader().close();
        RaftNode<String> next = elect(List.of(group.follower(), group.third()));
        propose(next, "b");
        RaftNode<String> restarted =
                nodes.startMember(idOf(group.leader()).value(), new WordList(), builder -> builder);
        assertThat(nodes.read(restarted)).isEqualTo("a b");
        assertThat(restarted.status().raft().leader()).isEqualTo(idOf(next));
        assertThat(restarted.status().raft().term()).isGreaterThan(term);
    }

    @Test
    void aFollowerThatLosesItsConnectionsCausesNoElection() throws Exception {
        CuttableNetwork network = nodes.use(new CuttableNetwork());
        Trio<String> group = nodes.trio();
        long term = group.leader().status().raft().term();
        network.isolate(group.follower());
        group.follower().reconfigure(settings -> settings.withTiming(QUICK));
        until(() -> group.follower().status().raft().leader().isNone());
        network.heal();
        assertThat(propose(group.follower(), "a")).isEqualTo("a");
        assertThat(group.all()).allMatch(node -> node.status().raft().term() == term);
    }

    @Test
    void aCommandThatFindsNoLeaderHasNoEffect() throws Exception {
        RaftNode<String> first = nodes.startMember(1, new WordList(), builder -> builder.timing(QUICK));
        assertThat(failure(NotLeaderException.class, first.propose(bytes("a"), MOMENT))
                        .safeToRetry())
                .isTrue();
        nodes.startMember(2, new WordList(), builder -> builder.timing(QUICK));
        nodes.startMember(3, new WordList(), builder -> builder.timing(QUICK));
        assertThat(propose(first, "b")).isEqualTo("b");
    }
}
