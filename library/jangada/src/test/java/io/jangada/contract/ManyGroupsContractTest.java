package io.jangada.contract;

import static io.jangada.rig.Outcomes.MINUTE;
import static io.jangada.rig.Outcomes.bytes;
import static io.jangada.rig.Outcomes.change;
import static io.jangada.rig.Outcomes.failure;
import static io.jangada.rig.Outcomes.propose;
import static io.jangada.rig.Outcomes.until;
import static io.jangada.rig.Outcomes.untilFailed;
import static io.jangada.rig.StableLeader.PATIENT;
import static io.jangada.rig.StableLeader.QUICK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;

import io.jangada.HostBuilder;
import io.jangada.Jangada;
import io.jangada.LocalNetwork;
import io.jangada.RaftHost;
import io.jangada.api.ClusterId;
import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.api.StateMachineFactory;
import io.jangada.api.error.NodeFailedException;
import io.jangada.api.error.RaftException;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.rig.RealRig;
import java.io.Closeable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The promises of {@code docs/library/many-groups.md}, and those of {@code settings.md} for hosts. */
@Timeout(180)
final class ManyGroupsContractTest {
    private static final GroupId GROUP = new GroupId(0x2a);
    private static final GroupId OTHER = new GroupId(7);

    @RegisterExtension
    final RealRig rig = RealRig.local();

    private HostBuilder host(long id) {
        return rig.host(id).timing(PATIENT).spreadLeaders(false);
    }

    @Test
    void aGroupHasSmallerDefaultsAndTheTimingOfItsHost() throws Exception {
        try (RaftHost host = host(1).start()) {
            RaftNode<String> node = host.group(GROUP, new WordList()).start();
            assertThat(node.settings().snapshotEntries()).isEqualTo(10_000);
            assertThat(node.settings().snapshotBytes()).isEqualTo(4 << 20);
            assertThat(node.settings().snapshotLimits().trailingEntries()).isEqualTo(1_000);
            assertThat(node.settings().timing()).isEqualTo(PATIENT);
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> node.reconfigure(settings -> settings.withTiming(QUICK)));
            List<UnaryOperator<Jangada<String>>> ofTheHost = List.of(
                    group -> group.timing(QUICK),
                    group -> group.cluster(new ClusterId(2)),
                    group -> group.listen(rig.address(1)),
                    group -> group.network(new LocalNetwork()),
                    group -> group.executor(Runnable::run),
                    Jangada::inMemory);
            for (UnaryOperator<Jangada<String>> setting : ofTheHost) {
                assertThatRuntimeException()
                        .isThrownBy(() ->
                                setting.apply(host.group(OTHER, new WordList())).start());
            }
        }
    }

    @Test
    void aFailedGroupLeavesTheOthersRunningAndItsExceptionsNameIt() throws Exception {
        try (RaftHost host = host(1).start()) {
            RaftNode<String> healthy = host.group(OTHER, new WordList()).start();
            RaftNode<String> broken = host.<String>group(GROUP, (index, term, command) -> {
                        throw new IllegalStateException("a bug");
                    })
                    .start();
            failure(RaftException.class, broken.propose(bytes("a"), MINUTE));
            untilFailed(broken);
            assertThat(failure(NodeFailedException.class, broken.propose(bytes("b"))))
                    .hasMessageStartingWith("group 2a");
            assertThat(propose(healthy, "c")).isEqualTo("c");
        }
    }

    @Test
    void aFactoryOpensClosesAndDeletesTheStateMachines(@TempDir Path folder) throws Exception {
        List<String> calls = new CopyOnWriteArrayList<>();
        final class Stored extends WordList implements Closeable {
            @Override
            public void close() {
                calls.add("close");
            }
        }
        StateMachineFactory<String> factory = new StateMachineFactory<>() {
            @Override
            public StateMachine<String> open(GroupId group) {
                calls.add("open");
                return new Stored();
            }

            @Override
            public void delete(GroupId group) {
                calls.add("delete " + group.value());
            }
        };
        Duration timeout = Duration.ofSeconds(77);
        HostBuilder first = host(1).directory(folder).stateMachines(factory);
        try (RaftHost host = first.start()) {
            RaftNode<?> node = host.group(GROUP).start();
            propose(node, "a");
            node.takeSnapshot().get();
            assertThat(folder.resolve("groups/2a")).isNotEmptyDirectory();
            assertThat(folder.resolve("log")).isDirectory();
        }
        assertThat(calls).containsExactly("open", "close");
        HostBuilder second =
                host(1).directory(folder).stateMachines(factory, (id, group) -> group.requestTimeout(timeout));
        try (RaftHost host = second.start()) {
            RaftNode<?> node = host.node(GROUP).orElseThrow();
            assertThat(node.settings().requestTimeout()).isEqualTo(timeout);
            assertThat(node.propose(bytes("b")).get()).isEqualTo("a b");
            until(() -> host.unreadyGroups().isEmpty());
            assertThat(host.remove(GROUP)).isTrue();
            assertThat(calls).endsWith("open", "close", "delete 42");
            assertThat(host.groups()).isEmpty();
            assertThat(folder.resolve("groups/2a")).doesNotExist();
        }
    }

    @Test
    void aProgramMovesAReplicaWithJoinReplaceAndRemove() throws Exception {
        try (RaftHost old = host(1).start();
                RaftHost next = host(2).start()) {
            RaftNode<String> leaving = old.group(GROUP, new WordList()).start();
            RaftNode<String> staying = old.group(OTHER, new WordList()).start();
            propose(leaving, "a");
            RaftNode<String> arriving = next.group(GROUP, new WordList())
                    .join()
                    .requestTimeout(MINUTE)
                    .start();
            change(leaving, new MembershipStep.Replace(NodeId.of(2), rig.info(2), NodeId.of(1)));
            arriving.readBarrier().get();
            assertThat(arriving.status().raft().currentMembership().members()).containsExactly(NodeId.of(2));
            old.remove(GROUP);
            assertThat(old.groups()).containsExactly(OTHER);
            assertThat(propose(arriving, "b")).isEqualTo("a b");
            assertThat(propose(staying, "c")).isEqualTo("c");
        }
    }

    @Test
    void aDrainTransfersAllLeadershipsUntilTheHostResumes() throws Exception {
        try (RaftHost drained = host(1).start();
                RaftHost other = host(2).start()) {
            List<RaftNode<String>> moved = new ArrayList<>();
            for (GroupId id : List.of(GROUP, OTHER)) {
                moved.add(other.group(id, new WordList()).join().start());
                RaftNode<String> first =
                        RealRig.group(drained, id, new WordList()).start();
                first.readBarrier().get();
                change(first, new MembershipStep.AddVoter(NodeId.of(2), rig.info(2)));
            }
            assertThat(drained.drain().get()).isEmpty();
            assertThat(drained.isDraining()).isTrue();
            for (RaftNode<String> node : moved) {
                assertThat(propose(node, "a")).isEqualTo("a");
                assertThat(node.status().raft().leads()).isTrue();
            }
            drained.resume();
            assertThat(drained.isDraining()).isFalse();
        }
    }
}
