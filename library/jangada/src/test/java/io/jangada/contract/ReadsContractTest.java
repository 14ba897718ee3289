package io.jangada.contract;

import static io.jangada.rig.Outcomes.MOMENT;
import static io.jangada.rig.Outcomes.failure;
import static io.jangada.rig.Outcomes.propose;
import static io.jangada.rig.Outcomes.setRequestTimeout;
import static io.jangada.rig.StableLeader.elect;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.RaftNode;
import io.jangada.api.ReadLevel;
import io.jangada.api.error.RaftException;
import io.jangada.contract.ContractNodes.Trio;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The promises of {@code docs/library/requests.md}. */
@Timeout(180)
final class ReadsContractTest {
    @RegisterExtension
    final ContractNodes nodes = new ContractNodes();

    @Test
    void readsOnEveryNodeIncludeAcknowledgedCommands() throws Exception {
        Trio<String> group = nodes.trio();
        for (ReadLevel level :
                List.of(ReadLevel.LINEARIZABLE, ReadLevel.LEASE, ReadLevel.boundedStale(Duration.ofNanos(1)))) {
            for (RaftNode<String> node : group.all()) {
                String words = propose(group.third(), "a");
                assertThat(node.read(level, nodes.state(node)::text).get()).isEqualTo(words);
            }
        }
    }

    @Test
    void readsWriteNothingToTheLog() throws Exception {
        RaftNode<String> follower = nodes.trio().follower();
        long before = follower.readBarrier().get();
        for (int i = 0; i < 50; i++) {
            nodes.read(follower);
        }
        // A new group writes a few entries of its own.
        assertThat(follower.readBarrier().get()).isLessThan(before + 10);
    }

    @Test
    void anIsolatedLeaderAnswersOnlyLocalAndRecentEnoughReads() throws Exception {
        CuttableNetwork network = nodes.use(new CuttableNetwork());
        Trio<String> group = nodes.trio();
        RaftNode<String> deposed = group.leader();
        propose(deposed, "old");
        nodes.read(deposed);
        network.isolate(deposed);
        propose(elect(List.of(group.follower(), group.third())), "new");
        Supplier<String> query = nodes.state(deposed)::text;
        assertThat(deposed.read(ReadLevel.LOCAL, query).get()).isEqualTo("old");
        assertThat(deposed.read(ReadLevel.boundedStale(Duration.ofHours(1)), query)
                        .get())
                .isEqualTo("old");
        setRequestTimeout(deposed, MOMENT);
        for (Future<String> read : List.of(
                deposed.read(query),
                deposed.read(ReadLevel.LEASE, query),
                deposed.read(ReadLevel.boundedStale(Duration.ofNanos(1)), query))) {
            assertThat(failure(RaftException.class, read).safeToRetry()).isTrue();
        }
    }

    @Test
    void aLaggingFollowerWaitsForTheCommandsThatItHasMissed() throws Exception {
        CuttableNetwork network = nodes.use(new CuttableNetwork());
        Trio<String> group = nodes.trio();
        Supplier<String> query = nodes.state(group.follower())::text;
        network.isolate(group.follower());
        propose(group.leader(), "a");
        CompletableFuture<String> linearizable = group.follower().read(query);
        assertThat(group.follower().read(ReadLevel.LOCAL, query).get()).isEmpty();
        network.heal();
        assertThat(linearizable.get()).isEqualTo("a");
    }

    @Test
    void aLocalReadWorksBeforeTheFirstElection() throws Exception {
        RaftNode<String> alone = nodes.startMember(1, new WordList(), builder -> builder);
        assertThat(alone.read(ReadLevel.LOCAL, nodes.state(alone)::text).get()).isEmpty();
    }
}
