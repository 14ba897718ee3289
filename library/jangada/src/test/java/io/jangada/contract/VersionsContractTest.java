package io.jangada.contract;

import static io.jangada.rig.Outcomes.bytes;
import static io.jangada.rig.Outcomes.change;
import static io.jangada.rig.Outcomes.propose;
import static io.jangada.rig.Outcomes.untilFailed;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.RaftNode;
import io.jangada.api.Witness;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.session.ResultCodec;
import io.jangada.session.SessionStateMachine;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The promises of {@code docs/library/state-machines.md}. */
@Timeout(180)
final class VersionsContractTest {
    @RegisterExtension
    final ContractNodes nodes = new ContractNodes();

    /** Version 2 adds the command {@code new}. */
    private static final class Release extends WordList {
        private final int version;

        Release(int version) {
            this.version = version;
        }

        @Override
        public String apply(long index, long term, byte[] command) {
            if (version < 2 && Arrays.equals(command, bytes("new"))) {
                throw new IllegalArgumentException("an unknown command");
            }
            return super.apply(index, term, command);
        }

        @Override
        public int stateMachineVersion() {
            return version;
        }
    }

    @Test
    void anOldMemberStopsAtAnUnknownCommandAndContinuesAfterItsUpgrade(@TempDir Path folder) throws Exception {
        nodes.storeIn(folder);
        RaftNode<String> upgraded = nodes.single(new Release(2));
        RaftNode<String> old = nodes.joining(2, new Release(1));
        change(upgraded, new MembershipStep.AddLearner(NodeId.of(2), nodes.info(2)));
        propose(old, "a");
        assertThat(upgraded.lowestStateMachineVersion().get()).isOne();
        propose(upgraded, "new");
        untilFailed(old);
        propose(upgraded, "b");
        old.close();
        assertThat(nodes.read(nodes.joining(2, new Release(2)))).isEqualTo("a new b");
        assertThat(upgraded.lowestStateMachineVersion().get()).isEqualTo(2);
    }

    @Test
    void everyNodeReportsTheVersionsOfAllMembersAlsoInsideSessions() throws Exception {
        var group = nodes.trio(id -> new SessionStateMachine<>(new Release(id + 1), ResultCodec.TEXT));
        for (var node : group.all()) {
            assertThat(node.stateMachineVersions().get())
                    .isEqualTo(Map.of(NodeId.of(1), 2, NodeId.of(2), 3, NodeId.of(3), 4));
            assertThat(node.lowestStateMachineVersion().get()).isEqualTo(2);
        }
    }

    @Test
    void aWitnessHasNoVersionAndAMemberWithoutOneHasZero() throws Exception {
        RaftNode<String> first = nodes.single(new Release(2));
        nodes.joining(2, new Witness<String>());
        change(first, new MembershipStep.AddLearner(NodeId.of(2), MemberInfo.witnessAt(nodes.address(2))));
        assertThat(first.stateMachineVersions().get()).isEqualTo(Map.of(NodeId.of(1), 2));
        RaftNode<String> undeclared = nodes.joining(3, new WordList());
        change(first, new MembershipStep.AddLearner(NodeId.of(3), nodes.info(3)));
        undeclared.readBarrier().get();
        assertThat(first.stateMachineVersions().get()).isEqualTo(Map.of(NodeId.of(1), 2, NodeId.of(3), 0));
    }
}
