package io.jangada.contract;

import static io.jangada.rig.Outcomes.MINUTE;
import static io.jangada.rig.Outcomes.backUp;
import static io.jangada.rig.Outcomes.bytes;
import static io.jangada.rig.Outcomes.failure;
import static io.jangada.rig.Outcomes.idOf;
import static io.jangada.rig.Outcomes.propose;
import static io.jangada.rig.Outcomes.restore;
import static io.jangada.rig.StableLeader.elect;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.Leadership;
import io.jangada.api.RaftNode;
import io.jangada.api.error.CommandRejectedException;
import io.jangada.api.error.NotLeaderException;
import io.jangada.contract.ContractNodes.Trio;
import io.jangada.session.ResultCodec;
import io.jangada.session.SessionReply;
import io.jangada.session.SessionStateMachine;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The promises of {@code docs/library/state-machines.md}. */
@Timeout(180)
final class LeaderJobsContractTest {
    @RegisterExtension
    final ContractNodes nodes = new ContractNodes();

    private final BlockingQueue<Leadership<String>> started = new LinkedBlockingQueue<>();

    @Test
    void theJobMovesWithTheLeadershipAndStartsFromAllEarlierCommands() throws Exception {
        Trio<String> group = nodes.trio();
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        for (RaftNode<String> node : group.all()) {
            WordList state = nodes.state(node);
            node.whileLeading(leadership -> {
                seen.add(idOf(node) + ": " + state.text());
                started.add(leadership);
            });
        }
        Leadership<String> first = started.take();
        assertThat(first.isActive()).isTrue();
        assertThat(first.term()).isEqualTo(group.leader().status().raft().term());
        assertThat(first.propose(bytes("a")).get()).isEqualTo("a");

        group.leader().transferLeadership(idOf(group.follower()), MINUTE).get();
        Leadership<String> second = started.take();
        first.ended().get();
        assertThat(first.isActive()).isFalse();
        assertThat(second.term()).isGreaterThan(first.term());
        failure(NotLeaderException.class, first.propose(bytes("late")));
        assertThat(second.propose(bytes("b")).get()).isEqualTo("a b");
        assertThat(seen).containsExactly(idOf(group.leader()) + ": ", idOf(group.follower()) + ": a");
    }

    @Test
    void theDecisionOfAnIsolatedLeaderIsNotRepeated() throws Exception {
        CuttableNetwork network = nodes.use(new CuttableNetwork());
        Trio<String> group = nodes.trio();
        group.leader().whileLeading(started::add);
        Leadership<String> deposed = started.take();
        network.isolate(group.leader());
        CompletableFuture<String> decision = deposed.propose(bytes("stale"));
        propose(elect(List.of(group.follower(), group.third())), "a");
        network.heal();
        failure(NotLeaderException.class, decision);
        deposed.ended().get();
        assertThat(propose(group.leader(), "b")).isEqualTo("a b");
    }

    @Test
    void aJobThatThrowsStartsAgainInTheNextTermOfItsNode() throws Exception {
        Trio<String> group = nodes.trio();
        group.leader().whileLeading(leadership -> {
            started.add(leadership);
            throw new IllegalStateException("a bug");
        });
        Leadership<String> first = started.take();
        group.leader().transferLeadership(idOf(group.follower()), MINUTE).get();
        propose(group.follower(), "a");
        group.follower().transferLeadership(idOf(group.leader()), MINUTE).get();
        assertThat(started.take().term()).isGreaterThan(first.term());
        failure(NotLeaderException.class, first.propose(bytes("late")));
    }

    @Test
    void aJobContinuesAfterARestore() throws Exception {
        RaftNode<String> node = nodes.single(new WordList());
        node.whileLeading(started::add);
        Leadership<String> job = started.take();
        job.propose(bytes("a")).get();
        byte[] backup = backUp(node);
        job.propose(bytes("b")).get();
        restore(node, backup);
        assertThat(job.propose(bytes("c")).get()).isEqualTo("a c");
    }

    @Test
    void withSessionsAJobCannotProposePlainCommands() throws Exception {
        var node = nodes.single(new SessionStateMachine<>(new WordList(), ResultCodec.TEXT));
        CompletableFuture<Leadership<SessionReply<String>>> job = new CompletableFuture<>();
        node.whileLeading(job::complete);
        failure(CommandRejectedException.class, job.get().propose(bytes("plain")));
    }
}
