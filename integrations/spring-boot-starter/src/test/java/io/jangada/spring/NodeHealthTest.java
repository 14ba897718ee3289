package io.jangada.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.DiskStatus;
import io.jangada.api.GroupId;
import io.jangada.api.HostStatus;
import io.jangada.api.NodeStatus;
import io.jangada.api.StateComparison;
import io.jangada.api.StorageSpace;
import io.jangada.core.RaftStatus;
import io.jangada.core.model.Damage;
import io.jangada.core.model.DiskStall;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.RoleName;
import io.jangada.core.model.SpaceLevel;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeHealthTest {
    private static final RaftStatus FOLLOWER = new RaftStatus(
            NodeId.of(1),
            RoleName.FOLLOWER,
            3,
            NodeId.of(12),
            1,
            9,
            9,
            9,
            0,
            new MembershipAt(0, Membership.NONE),
            Damage.NONE);

    private static String health(NodeStatus.Health state, DiskStatus disk, boolean removed) {
        Throwable failure = state == NodeStatus.Health.FAILED ? new IOException("fsync") : null;
        return NodeHealth.of(new NodeStatus(state, FOLLOWER, 9, failure, disk, removed))
                .toString();
    }

    @Test
    void aNodeIsDownUntilItsLogIsRepaired() {
        Damage gap = new Damage(10, 12, Damage.NONE.promised(), List.of(), List.of());
        RaftStatus raft = new RaftStatus(
                FOLLOWER.self(), FOLLOWER.role(), 3, FOLLOWER.leader(), 1, 9, 9, 9, 0, FOLLOWER.membership(), gap);
        NodeHealth health = NodeHealth.of(new NodeStatus(NodeStatus.Health.RUNNING, raft, 9, null));
        assertThat(health.toString()).contains("DOWN", "damaged");
    }

    @Test
    void aNodeThatKnowsALeaderIsUpOnlyIfItCanWork() {
        NodeStatus.Health running = NodeStatus.Health.RUNNING;
        DiskStatus stalled = new DiskStatus(StorageSpace.UNLIMITED, new DiskStall(1, 1));
        DiskStatus full = new DiskStatus(new StorageSpace("d", 0, 1 << 20, SpaceLevel.EXHAUSTED), DiskStall.NONE);
        assertThat(health(running, DiskStatus.WELL, false)).contains("UP", "leader=c");
        assertThat(health(running, stalled, false)).contains("DOWN", "does not respond");
        assertThat(health(running, full, false)).contains("DOWN", "full");
        assertThat(health(running, DiskStatus.WELL, true)).contains("OUT_OF_SERVICE", "removed");
        assertThat(health(NodeStatus.Health.CLOSED, DiskStatus.WELL, false)).contains("OUT_OF_SERVICE", "closed");
        assertThat(health(NodeStatus.Health.FAILED, DiskStatus.WELL, false)).contains("DOWN", "fsync");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyAnOutvotedReplicaAndItsHostAreDown(boolean decided) {
        var found =
                new StateComparison(9, List.of(NodeId.of(1)), List.of(NodeId.of(1), NodeId.of(2)), decided, List.of());
        var node = new NodeStatus(
                NodeStatus.Health.RUNNING, FOLLOWER, 9, null, DiskStatus.WELL, false, NodeId.NONE, null, found);
        var host = new HostStatus(
                new HostStatus.Groups(2, 1, 0, 0, 0),
                new HostStatus.Memory(0, 0, 0, 0),
                new HostStatus.Traffic(0, 0, 0),
                new HostStatus.Log(0, 0, 0),
                Map.of(new GroupId(7), found));
        assertThat(NodeHealth.of(node).toString()).contains(decided ? "DOWN" : "UP", "[1, 2]");
        assertThat(NodeHealth.of(host, 2).toString()).containsPattern(decided ? "DOWN.*group 7.*1, 2" : "UP");
    }
}
