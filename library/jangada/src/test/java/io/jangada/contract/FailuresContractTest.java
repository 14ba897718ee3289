package io.jangada.contract;

import static io.jangada.rig.Outcomes.MINUTE;
import static io.jangada.rig.Outcomes.MOMENT;
import static io.jangada.rig.Outcomes.bytes;
import static io.jangada.rig.Outcomes.failure;
import static io.jangada.rig.Outcomes.propose;
import static io.jangada.rig.Outcomes.setRequestTimeout;
import static io.jangada.rig.Outcomes.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.RaftNode;
import io.jangada.api.ReadLevel;
import io.jangada.api.error.ChangeRefusedException;
import io.jangada.api.error.CommandRejectedException;
import io.jangada.api.error.CommandTooLargeException;
import io.jangada.api.error.NodeClosedException;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.api.error.OverloadedException;
import io.jangada.api.error.RaftException;
import io.jangada.api.error.ReadTimeoutException;
import io.jangada.api.error.SnapshotFailedException;
import io.jangada.api.error.TransferFailedException;
import io.jangada.contract.ContractNodes.Trio;
import io.jangada.core.config.Limits;
import io.jangada.core.model.ChangeRefusal;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SpaceLevel;
import io.jangada.core.step.TransferOutcome;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The promises of {@code docs/library/requests.md}. */
@Timeout(180)
final class FailuresContractTest {
    @RegisterExtension
    final ContractNodes nodes = new ContractNodes();

    @Test
    void aTooLargeOrRejectedCommandHasNoEffectAndIsNotSafeToRetry() throws Exception {
        Trio<String> group = nodes.trio(
                id -> new WordList() {
                    @Override
                    public void validateProposal(byte[] command) throws IOException {
                        if (command.length == 0) {
                            throw new IOException("an empty word");
                        }
                    }
                },
                builder -> builder.limits(Limits.DEFAULT.withMaxCommandBytes(1_024)));
        for (RaftNode<String> node : group.all()) {
            assertThat(failure(CommandTooLargeException.class, node.propose(new byte[1_025]))
                            .safeToRetry())
                    .isFalse();
            CommandRejectedException rejected = failure(CommandRejectedException.class, node.propose(new byte[0]));
            assertThat(rejected.safeToRetry()).isFalse();
            assertThat(rejected).hasStackTraceContaining("an empty word");
        }
        assertThat(propose(group.leader(), "a")).isEqualTo("a");
    }

    @Test
    void aClosedNodeFailsEachKindOfRequest() throws Exception {
        RaftNode<String> node = nodes.single(new WordList());
        node.close();
        for (Future<?> request : List.of(
                node.propose(bytes("a")),
                node.proposeAll(List.of(bytes("a"))).get(0),
                node.read(() -> 1),
                node.read(ReadLevel.LOCAL, () -> 1),
                node.readBarrier(),
                node.barrier(MINUTE),
                node.takeSnapshot(),
                node.transferLeadership(NodeId.NONE, MINUTE),
                node.changeMembership(MembershipChange.of(new MembershipStep.Remove(NodeId.of(2))), MINUTE))) {
            assertThat(failure(NodeClosedException.class, request).safeToRetry())
                    .isTrue();
        }
    }

    @Test
    void failedOperationsGiveTheirReasonsAndAreSafeToRetry() throws Exception {
        RaftNode<Long> node = nodes.single((index, term, command) -> index);
        MembershipChange unknown = MembershipChange.of(new MembershipStep.Remove(NodeId.of(9)));
        var change = failure(ChangeRefusedException.class, node.changeMembership(unknown, MINUTE));
        var transfer = failure(TransferFailedException.class, node.transferLeadership(NodeId.of(9), MINUTE));
        long index = propose(node, "a");
        var snapshot = failure(SnapshotFailedException.class, node.takeSnapshot());
        assertThat(change.reason()).isEqualTo(ChangeRefusal.NOT_A_MEMBER);
        assertThat(transfer.outcome()).isEqualTo(TransferOutcome.BAD_TARGET);
        assertThat(List.<RaftException>of(change, transfer, snapshot)).allMatch(RaftException::safeToRetry);
        assertThat(node.status().raft().leads()).isTrue();
        assertThat(node.status().raft().firstIndex()).isLessThanOrEqualTo(index);
    }

    @Test
    void belowItsDiskReserveANodeRejectsCommandsUnlessTheyFreeSpace(@TempDir Path folder) throws Exception {
        nodes.storeIn(folder);
        WordList state = new WordList() {
            @Override
            public boolean freesSpace(byte[] command) {
                return Arrays.equals(command, bytes("delete"));
            }
        };
        RaftNode<String> node = nodes.single(state, builder -> builder.diskReserve(1L << 60));
        until(() -> node.status().disk().space().level() != SpaceLevel.AMPLE);
        OverloadedException full = failure(OverloadedException.class, node.propose(bytes("a")));
        assertThat(full.limit()).isEqualTo(OverloadedException.Limit.SPACE);
        assertThat(full.safeToRetry()).isTrue();
        assertThat(propose(node, "delete")).isEqualTo("delete");
        assertThat(nodes.read(node)).isEqualTo("delete");
    }

    @Test
    void withoutAQuorumAReadTimesOutAndACommandCanStillTakeEffect() throws Exception {
        CuttableNetwork network = nodes.use(new CuttableNetwork());
        Trio<String> group = nodes.trio();
        RaftNode<String> leader = group.leader();
        network.isolate(leader);
        setRequestTimeout(leader, Duration.ofMillis(500));
        CompletableFuture<LogPosition> appended = new CompletableFuture<>();
        CompletableFuture<String> command = leader.propose(bytes("a"), appended::complete);
        assertThat(failure(ReadTimeoutException.class, leader.read(() -> 1)).safeToRetry())
                .isTrue();
        RaftException failure = failure(RaftException.class, command);
        network.heal();
        // On a very busy machine, the command can time out before it reaches the log.
        if (propose(leader, "b").equals("a b")) {
            assertThat(failure).isInstanceOf(OutcomeUnknownException.class);
            assertThat(failure.safeToRetry()).isFalse();
        } else {
            assertThat(appended).isNotDone();
        }
    }

    @Test
    void aCloseMakesTheOutcomeOfAnAppendedCommandUnknown() throws Exception {
        Trio<String> group = nodes.trio();
        group.follower().close();
        group.third().close();
        CompletableFuture<LogPosition> appended = new CompletableFuture<>();
        CompletableFuture<String> command = group.leader().propose(bytes("a"), appended::complete);
        appended.get();
        group.leader().close();
        assertThat(failure(OutcomeUnknownException.class, command).safeToRetry())
                .isFalse();
    }

    @Test
    void requestsTimeOutWhileAQueryBlocksAndSucceedAfterIt() throws Exception {
        RaftNode<String> node = nodes.single(new WordList());
        CompletableFuture<Boolean> blocked = new CompletableFuture<>();
        CompletableFuture<Boolean> proceed = new CompletableFuture<>();
        CompletableFuture<Boolean> query = node.read(() -> blocked.complete(true) && proceed.join());
        try {
            blocked.get();
            setRequestTimeout(node, MOMENT);
            failure(RaftException.class, node.propose(bytes("a")));
            failure(ReadTimeoutException.class, node.read(() -> 1));
        } finally {
            proceed.complete(true);
        }
        assertThat(query.get()).isTrue();
        assertThat(propose(node, "b")).endsWith("b");
    }

    @Test
    void theExceptionOfAQueryIsTheCauseOfItsFailure() throws Exception {
        RaftNode<String> node = nodes.single(new WordList());
        ArithmeticException own = new ArithmeticException();
        for (ReadLevel level : List.of(ReadLevel.LINEARIZABLE, ReadLevel.LOCAL)) {
            Future<?> query = node.read(level, () -> {
                throw own;
            });
            assertThat(failure(ArithmeticException.class, query)).isSameAs(own);
        }
    }

    @Test
    void aCommandContinuesAfterAnInterruptedWaitOrACancellation() throws Exception {
        CuttableNetwork network = nodes.use(new CuttableNetwork());
        RaftNode<String> leader = nodes.trio().leader();
        network.isolate(leader);
        CompletableFuture<String> awaited = leader.propose(bytes("a"));
        Thread.currentThread().interrupt();
        assertThatThrownBy(awaited::get).isInstanceOf(InterruptedException.class);
        leader.propose(bytes("b")).cancel(true);
        network.heal();
        assertThat(awaited.get()).isEqualTo("a");
        assertThat(propose(leader, "c")).isEqualTo("a b c");
    }
}
