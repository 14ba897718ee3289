package io.jangada.contract;

import static io.jangada.rig.Outcomes.MINUTE;
import static io.jangada.rig.Outcomes.bytes;
import static io.jangada.rig.Outcomes.failure;
import static io.jangada.rig.Outcomes.idOf;
import static io.jangada.rig.Outcomes.propose;
import static io.jangada.rig.Outcomes.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.Jangada;
import io.jangada.LocalNetwork;
import io.jangada.api.ClusterId;
import io.jangada.api.RaftNode;
import io.jangada.api.RuntimeSettings;
import io.jangada.api.StateMachine;
import io.jangada.api.error.CommandTooLargeException;
import io.jangada.api.error.NotLeaderException;
import io.jangada.contract.ContractNodes.Trio;
import io.jangada.core.config.Limits;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.config.Timing;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.node.SnapshotPolicy;
import io.jangada.session.ResultCodec;
import io.jangada.session.SessionStateMachine;
import io.jangada.transport.TransportConfig;
import io.jangada.transport.TransportLimits;
import java.io.Closeable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The promises of {@code docs/library/settings.md}. */
@Timeout(180)
final class SettingsContractTest {
    @RegisterExtension
    final ContractNodes nodes = new ContractNodes();

    private <R> Jangada<R> withDefaults(StateMachine<R> state) {
        return Jangada.builder(state).self(1, nodes.address(1)).inMemory().network(new LocalNetwork());
    }

    @Test
    void aNodeRunsWithTheDefaultsOfThePage() throws Exception {
        RuntimeSettings settings = nodes.start(withDefaults(new WordList())).settings();
        assertThat(settings.timing()).isEqualTo(Timing.ofMillis(50, 500, 1_000));
        assertThat(settings.requestTimeout()).isEqualTo(Duration.ofSeconds(5));
        assertThat(settings.snapshotEntries()).isEqualTo(100_000);
        assertThat(settings.snapshotBytes()).isEqualTo(64 << 20);
        assertThat(settings.snapshotInterval()).isZero();
        assertThat(settings.snapshotLimits()).isEqualTo(new SnapshotLimits(10_000, 1 << 20, 100 << 20));
    }

    @Test
    void aCommandHasAtMostTwoMebibytesByDefault() throws Exception {
        RaftNode<Integer> node = nodes.single((index, term, command) -> command.length);
        assertThat(node.propose(new byte[2 << 20]).get()).isEqualTo(2 << 20);
        failure(CommandTooLargeException.class, node.propose(new byte[(2 << 20) + 1]));
    }

    @Test
    void aNodeNeedsAFolderAndAnAddress() {
        LocalNetwork network = new LocalNetwork();
        assertThatThrownBy(() -> nodes.start(Jangada.builder(new WordList())
                        .self(1, nodes.address(1))
                        .network(network)))
                .hasMessageContaining("directory");
        assertThatThrownBy(() ->
                        nodes.start(Jangada.builder(new WordList()).inMemory().network(network)))
                .isInstanceOf(IllegalStateException.class);
    }

    @Test
    void theElectionTimeoutsNeedTheirDistances() {
        assertThat(Timing.ofMillis(50, 100, 150).electionTimeoutMinNanos()).isEqualTo(100_000_000);
        assertThatIllegalArgumentException().isThrownBy(() -> Timing.ofMillis(50, 99, 1_000));
        assertThatIllegalArgumentException().isThrownBy(() -> Timing.ofMillis(50, 100, 149));
    }

    @Test
    void withoutForwardingAFollowerRejectsCommandsAndChangesAndNamesTheLeader() throws Exception {
        Trio<String> group = nodes.trio(id -> new WordList(), builder -> builder.forwardProposals(false));
        MembershipChange add = MembershipChange.of(new MembershipStep.AddLearner(NodeId.of(4), nodes.info(4)));
        for (Future<?> request :
                List.of(group.follower().propose(bytes("a")), group.follower().changeMembership(add, MINUTE))) {
            NotLeaderException failure = failure(NotLeaderException.class, request);
            assertThat(failure.leader()).isEqualTo(idOf(group.leader()));
            assertThat(failure.safeToRetry()).isTrue();
        }
        propose(group.leader(), "b");
        assertThat(nodes.read(group.follower())).isEqualTo("b");
    }

    @Test
    void eachValueOfTheSnapshotPolicyCausesASnapshot() throws Exception {
        for (SnapshotPolicy policy : List.of(
                new SnapshotPolicy(5, 1 << 30),
                new SnapshotPolicy(1 << 30, 1_000),
                SnapshotPolicy.DEFAULT.withInterval(Duration.ofMillis(20)))) {
            try (RaftNode<String> node = nodes.single(new WordList(), builder -> builder.snapshots(policy))) {
                for (int i = 0; i < 10; i++) {
                    propose(node, "a".repeat(200));
                }
                until(() -> node.newestSnapshot().isPresent());
            }
        }
    }

    private static final class ClosingWords extends WordList implements Closeable {
        final AtomicInteger closes = new AtomicInteger();

        @Override
        public void close() {
            closes.incrementAndGet();
        }
    }

    @Test
    void aNodeClosesItsStateMachineOnlyOnRequestAndAlsoInsideSessions() throws Exception {
        ClosingWords kept = new ClosingWords();
        ClosingWords closed = new ClosingWords();
        ClosingWords wrapped = new ClosingWords();
        withDefaults(kept).start().close();
        withDefaults(closed).closeStateMachine(true).start().close();
        withDefaults(new SessionStateMachine<>(wrapped, ResultCodec.TEXT))
                .closeStateMachine(true)
                .start()
                .close();
        assertThat(List.of(kept, closed, wrapped))
                .extracting(state -> state.closes.get())
                .containsExactly(0, 1, 1);
    }

    @Test
    void aChangedSettingLastsUntilTheNodeCloses(@TempDir Path folder) throws Exception {
        nodes.storeIn(folder);
        try (RaftNode<String> node = nodes.single(new WordList())) {
            node.reconfigure(settings -> settings.withSnapshotInterval(Duration.ofMinutes(10)));
            assertThat(node.settings().snapshotInterval()).isEqualTo(Duration.ofMinutes(10));
        }
        assertThat(nodes.single(new WordList()).settings().snapshotInterval()).isZero();
    }

    @Test
    void unsafeChangesOfARunningNodeAreRejected() throws Exception {
        RaftNode<String> plain = nodes.start(withDefaults(new WordList()));
        RaftNode<String> leased = nodes.start(withDefaults(new WordList()).leaseReads(true));
        RuntimeSettings before = plain.settings();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> leased.reconfigure(settings -> settings.withTiming(Timing.ofMillis(50, 600, 1_000))));
        assertThatIllegalArgumentException()
                .isThrownBy(
                        () -> plain.reconfigure(settings -> settings.withTiming(Timing.ofMillis(300, 3_000, 6_000))));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> plain.reconfigure(
                        settings -> settings.withSnapshotLimits(SnapshotLimits.DEFAULT.withMaxChunkBytes(2 << 20))));
        assertThat(plain.settings()).isEqualTo(before);
    }

    @Test
    void theBuilderSizesTheMessagesOfTheTransportByItsLimits() throws Exception {
        CuttableNetwork network = new CuttableNetwork();
        CompletableFuture<TransportConfig> passed = new CompletableFuture<>();
        nodes.start(Jangada.builder(new WordList())
                .self(7, nodes.address(7))
                .inMemory()
                .limits(Limits.DEFAULT.withMaxCommandBytes(8 << 20))
                .transport(config -> {
                    passed.complete(config);
                    return network.open(config);
                }));
        TransportLimits limits = passed.get().limits();
        assertThat(passed.get().self()).isEqualTo(NodeId.of(7));
        assertThat(passed.get().cluster()).isEqualTo(new ClusterId(1));
        assertThat(limits.maxFrameBytes()).isEqualTo(4_096 + (16 << 20));
        assertThat(limits.maxQueueBytesPerPeer()).isGreaterThanOrEqualTo(4L * limits.maxFrameBytes());
    }
}
