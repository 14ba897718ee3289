package io.jangada.contract;

import static io.jangada.rig.Outcomes.MINUTE;
import static io.jangada.rig.Outcomes.bytes;
import static io.jangada.rig.Outcomes.idOf;
import static io.jangada.rig.Outcomes.propose;
import static io.jangada.rig.Outcomes.until;
import static io.jangada.rig.Outcomes.untilFailed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.LogLines;
import io.jangada.api.RaftNode;
import io.jangada.api.StateComparison;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.api.error.SnapshotFailedException;
import io.jangada.contract.ContractNodes.Trio;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The promises of {@code docs/library/recovery.md}. */
@Timeout(180)
final class DivergenceContractTest {
    @RegisterExtension
    final ContractNodes nodes = new ContractNodes();

    /** Appends its own word for the command {@code random}, as a state machine that is not deterministic does. */
    private static class Digested extends WordList {
        private volatile String random = "same";

        @Override
        public String apply(long index, long term, byte[] command) {
            return super.apply(index, term, Arrays.equals(command, bytes("random")) ? bytes(random) : command);
        }

        @Override
        public Optional<StateSnapshot> stateForDigest() {
            return snapshot();
        }
    }

    private Trio<String> readyTrio(IntFunction<StateMachine<String>> machines) throws Exception {
        Trio<String> group = nodes.trio(machines);
        until(() -> group.all().stream().allMatch(node -> node.status().ready()));
        return group;
    }

    private void mislead(RaftNode<String> node) {
        ((Digested) nodes.state(node)).random = "only" + idOf(node);
    }

    @Test
    void equalStatesHaveNoSuspects() throws Exception {
        Trio<String> group = readyTrio(id -> new Digested());
        long index = group.leader()
                .proposeForPosition(bytes("random"))
                .get()
                .position()
                .index();
        StateComparison comparison = group.follower().compareStates(MINUTE).get();
        assertThat(comparison.equal()).containsExactlyInAnyOrder(NodeId.of(1), NodeId.of(2), NodeId.of(3));
        assertThat(comparison.suspects()).isEmpty();
        assertThat(comparison.missing()).isEmpty();
        assertThat(comparison.index()).isGreaterThanOrEqualTo(index);
    }

    @Test
    void anOutvotedMemberStopsAndKeepsAFileUntilItsStateIsRight(@TempDir Path folder) throws Exception {
        nodes.storeIn(folder);
        Trio<String> group = readyTrio(id -> new Digested());
        NodeId wrong = idOf(group.third());
        CompletableFuture<StateComparison> event = new CompletableFuture<>();
        group.follower().observe(StateComparison.class, event::complete);
        mislead(group.third());
        propose(group.leader(), "random");

        StateComparison comparison = group.leader().compareStates(MINUTE).get();
        assertThat(comparison.suspects()).containsExactly(wrong);
        assertThat(comparison.decided()).isTrue();
        assertThat(event.get().suspects()).containsExactly(wrong);
        until(() -> group.leader().status().isSuspect(wrong));
        untilFailed(group.third());
        group.third().close();
        assertThat(folder.resolve(wrong.value() + "/OUTVOTED")).exists();
        assertThat(group.leader().status().raft().lastIndex()).isEqualTo(comparison.index());
        assertThat(propose(group.leader(), "a")).isEqualTo("same a");

        RaftNode<String> corrected = nodes.startMember(wrong.value(), new Digested(), builder -> builder);
        until(() -> corrected.status().ready());
        assertThat(nodes.read(corrected)).isEqualTo("same a");
    }

    @Test
    void withoutAMajorityAllMembersServeButExportNoBackup() throws Exception {
        Trio<String> group = readyTrio(id -> new Digested());
        group.all().forEach(this::mislead);
        propose(group.leader(), "random");
        StateComparison comparison = group.leader().compareStates(MINUTE).get();
        assertThat(comparison.suspects()).hasSize(3);
        assertThat(comparison.decided()).isFalse();
        for (RaftNode<String> node : group.all()) {
            until(() -> node.status().isSuspect(idOf(node)));
            assertThat(propose(node, "a")).startsWith("only" + idOf(node));
            assertThat(node.status().ready()).isTrue();
            assertThatThrownBy(() -> node.openBackup().join()).hasCauseInstanceOf(SnapshotFailedException.class);
        }
    }

    @Test
    void aSuspectedLeaderLogsWhyItSendsNoSnapshot() throws Exception {
        Trio<String> group = readyTrio(id -> new Digested());
        group.all().forEach(this::mislead);
        propose(group.leader(), "random");
        group.leader().compareStates(MINUTE).get();
        group.leader().takeSnapshot().get();
        nodes.joining(4, new Digested());
        try (LogLines log = new LogLines("io.jangada.node.compare")) {
            MembershipStep add = new MembershipStep.AddLearner(NodeId.of(4), nodes.info(4));
            group.leader().changeMembership(MembershipChange.of(add), MINUTE).get();
            assertThat(log.await("sends no snapshot to [4]")).contains("Remove the wrong members", "digest");
        }
    }

    @Test
    void aMemberWithAnotherDigestFormatIsNotCompared() throws Exception {
        Trio<String> group = nodes.trio(id -> new Digested() {
            @Override
            public int digestFormat() {
                return id == 3 ? 2 : 1;
            }

            @Override
            public Optional<StateSnapshot> stateForDigest() {
                return Optional.of(StateSnapshot.of(bytes(digestFormat() + text())));
            }
        });
        RaftNode<String> first = group.all().stream()
                .filter(node -> idOf(node).value() == 1)
                .findAny()
                .orElseThrow();
        StateComparison comparison = first.compareStates(MINUTE).get();
        assertThat(comparison.equal()).containsExactlyInAnyOrder(NodeId.of(1), NodeId.of(2));
        assertThat(comparison.missing()).containsExactly(NodeId.of(3));
        assertThat(comparison.suspects()).isEmpty();
    }
}
