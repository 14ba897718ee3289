package io.jangada.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.ClusterId;
import io.jangada.api.GroupId;
import io.jangada.api.Protection;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class MovePlanTest {
    private static HostReport host(int id, long usableBytes, int groups) {
        MembershipAt members = new MembershipAt(1, Membership.ofVoters(NodeId.of(id)));
        List<HostReport.Replica> replicas = IntStream.rangeClosed(1, groups)
                .mapToObj(group ->
                        new HostReport.Replica(new GroupId(group), "LEADER", NodeId.of(id), 1, members, 1, 0, 100, 1))
                .toList();
        return new HostReport("h:" + id, NodeId.of(id), "h:1", new ClusterId(1), false, usableBytes, replicas);
    }

    private static MovePlan plan() {
        SortedMap<NodeId, HostReport> hosts = new TreeMap<>();
        Stream.of(host(1, 0, 6), host(2, 0, 0), host(3, 250, 0), host(4, 5_000, 0))
                .forEach(host -> hosts.put(host.id(), host));
        return new MovePlan(new GroupSurvey(
                new AdminCalls(AdminEnvironment.SYSTEM, null, Protection.DEFAULT), new GroupId(0), hosts, List.of()));
    }

    @Test
    void aHostGetsOnlyTheReplicasForWhichItHasSpace() {
        assertThat(plan().evacuating(NodeId.of(1), skipped -> {
                    throw skipped;
                }))
                .map(move -> move.to().value())
                .containsExactly(3L, 4L, 4L, 4L, 4L, 4L);
        assertThat(plan().balancing()).map(move -> move.to().value()).containsExactly(3L, 4L, 4L);
    }
}
