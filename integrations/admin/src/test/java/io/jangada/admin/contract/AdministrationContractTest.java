package io.jangada.admin.contract;

import static io.jangada.rig.Outcomes.MINUTE;
import static io.jangada.rig.Outcomes.until;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.HostBuilder;
import io.jangada.admin.AdminHosts;
import io.jangada.admin.GroupAdmin;
import io.jangada.api.GroupId;
import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.api.StateMachineFactory;
import io.jangada.api.StateSnapshot;
import io.jangada.core.model.NodeId;
import io.jangada.rig.RealRig;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The promises of {@code docs/library/administration.md}, and the rebuild in {@code recovery.md}. */
@Timeout(240)
final class AdministrationContractTest {
    private static final GroupId GROUP = new GroupId(7);
    private static final List<NodeId> HOSTS = List.of(NodeId.of(1), NodeId.of(2), NodeId.of(3));

    private static final class Count implements StateMachine<Long> {
        private volatile long count;

        @Override
        public Long apply(long index, long term, byte[] command) {
            long next = count + 1;
            count = next;
            return next;
        }

        @Override
        public Optional<StateSnapshot> snapshot() {
            return Optional.of(
                    StateSnapshot.of(ByteBuffer.allocate(8).putLong(count).array()));
        }

        @Override
        public Optional<StateSnapshot> stateForDigest() {
            return snapshot();
        }

        @Override
        public void restore(long index, long term, InputStream snapshot) throws IOException {
            count = ByteBuffer.wrap(snapshot.readAllBytes()).getLong();
        }
    }

    private final Map<NodeId, Count> newestStates = new ConcurrentHashMap<>();

    @RegisterExtension
    final RealRig rig = RealRig.local();

    private GroupAdmin start(List<NodeId> ids) throws IOException {
        List<String> endpoints = new ArrayList<>();
        for (NodeId id : ids) {
            StateMachineFactory<Long> factory = group -> {
                Count state = new Count();
                newestStates.put(id, state);
                return state;
            };
            HostBuilder host =
                    rig.host(id.value()).stateMachines(factory, (group, builder) -> builder.requestTimeout(MINUTE));
            endpoints.add(AdminHosts.serve(rig, rig.start(host)));
        }
        return GroupAdmin.of(endpoints);
    }

    private Object count(GroupId group) throws Exception {
        return rig.latestHost(1).node(group).orElseThrow().propose(new byte[1]).get();
    }

    @Test
    void aDownloadedBackupRollsItsGroupBackAndCreatesAnother() throws Exception {
        GroupAdmin admin = start(HOSTS.subList(0, 1));
        admin.create(GROUP, HOSTS.subList(0, 1));
        count(GROUP);
        Path backup = rig.path("7.snapshot");
        admin.download(GROUP, backup);
        assertThat(count(GROUP)).isEqualTo(2L);
        admin.rollBack(GROUP, backup);
        assertThat(count(GROUP)).isEqualTo(2L);
        GroupId copy = new GroupId(8);
        admin.create(copy, HOSTS.subList(0, 1), backup);
        assertThat(count(copy)).isEqualTo(2L);
        assertThat(admin.check(group -> true)).isEmpty();
        assertThat(admin.hosts(failure -> {}).get(0).replica(copy)).isPresent();
    }

    @Test
    void aRebuildReplacesAnOutvotedReplicaAndReturnsItsVote() throws Exception {
        GroupAdmin admin = start(HOSTS);
        admin.create(GROUP, HOSTS);
        count(GROUP);
        RaftNode<?> wrong = rig.latestHost(3).node(GROUP).orElseThrow();
        Count state = requireNonNull(newestStates.get(NodeId.of(3)));
        until(() -> HOSTS.stream()
                .allMatch(id -> rig.latestHost(id.value()).unreadyGroups().isEmpty()));
        admin.transferLeadership(GROUP, NodeId.of(1));
        wrong.read(() -> state.count = 100).get();
        assertThat(admin.compare(GROUP).suspects()).containsExactly(NodeId.of(3));
        while (wrong.status().health() != NodeStatus.Health.FAILED) {
            Thread.sleep(5);
        }
        assertThat(admin.check(group -> true)).isNotEmpty();
        admin.rebuild(GROUP, NodeId.of(3), true, false);
        assertThat(admin.members(GROUP).membership().voters()).containsExactlyInAnyOrderElementsOf(HOSTS);
        assertThat(admin.compare(GROUP).equal()).containsExactlyInAnyOrderElementsOf(HOSTS);
        assertThat(count(GROUP)).isEqualTo(2L);
    }
}
