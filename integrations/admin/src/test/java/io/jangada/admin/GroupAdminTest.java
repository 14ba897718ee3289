package io.jangada.admin;

import static io.jangada.admin.AdminHosts.ids;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.RaftHost;
import io.jangada.admin.AdminWire.Action;
import io.jangada.admin.AdminWire.Request;
import io.jangada.api.GroupId;
import io.jangada.api.Protection;
import io.jangada.api.RaftNode;
import io.jangada.api.StateSnapshot;
import io.jangada.api.error.RaftException;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.ports.FreePorts;
import io.jangada.storage.PortableSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Timeout(240)
@Execution(ExecutionMode.CONCURRENT)
final class GroupAdminTest {
    private static final GroupId GROUP = new GroupId(0x2a);

    private static ReplicaMove move(long from, long to) {
        return new ReplicaMove(GROUP, NodeId.of(from), NodeId.of(to));
    }

    @Test
    void groupsAreBalancedEvacuatedAndRemoved() throws IOException {
        try (AdminHosts hosts = new AdminHosts(4)) {
            GroupAdmin admin = hosts.admin();
            for (int group = 1; group <= 4; group++) {
                admin.create(new GroupId(group), ids(1, 2, 3));
            }
            assertThat(hosts.count(GroupId.FIRST)).isEqualTo(1L);
            List<ReplicaMove> plan = admin.planBalance();
            assertThat(plan).hasSize(3);
            assertThat(hosts.replicaCounts()).containsExactly(4, 4, 4, 0);
            plan.forEach(admin::move);
            assertThat(hosts.replicaCounts()).containsExactly(3, 3, 3, 3);
            admin.planEvacuation(NodeId.of(1)).forEach(admin::move);
            assertThat(hosts.replicaCounts()).containsExactly(0, 4, 4, 4);
            assertThat(hosts.count(GroupId.FIRST)).isEqualTo(2L);

            assertThat(admin.transferLeadership(GroupId.FIRST, NodeId.of(4))).isEqualTo(NodeId.of(4));
            admin.drain(NodeId.of(4));
            assertThat(admin.hosts(failure -> {}).get(3).draining()).isTrue();
            admin.resume(NodeId.of(4));
            assertThat(hosts.latestHost(4).isDraining()).isFalse();
            admin.remove(GroupId.FIRST);
            assertThat(hosts.replicaCounts()).containsExactly(0, 3, 3, 3);
            assertThatThrownBy(() -> admin.create(GroupId.FIRST, ids(2, 3))).hasMessageContaining("was removed");
        }
    }

    @Test
    void aRepetitionFinishesAMoveFromEachStep() throws IOException {
        try (AdminHosts hosts = new AdminHosts(4)) {
            GroupAdmin admin = hosts.admin();
            admin.create(GROUP, ids(1, 2, 3));
            // Only the empty replica exists.
            hosts.latestHost(4).group(GROUP).join().start();
            admin.move(move(1, 4));
            // The members have changed, but the old replica exists.
            hosts.latestHost(1).group(GROUP).join().start();
            MembershipStep replace = new MembershipStep.Replace(
                    NodeId.of(1), MemberInfo.at(hosts.latestHost(1).address()), NodeId.of(2));
            hosts.latestHost(3)
                    .node(GROUP)
                    .orElseThrow()
                    .changeMembership(MembershipChange.of(replace), Duration.ofMinutes(1))
                    .join();
            assertThat(admin.planBalance()).contains(new ReplicaMove(GROUP, NodeId.of(2), NodeId.NONE));
            admin.move(move(2, 1));
            admin.move(move(2, 1));
            assertThat(hosts.replicaCounts()).containsExactly(1, 0, 1, 1);
            // The new member is a learner that has lost its replica.
            admin.changeMembership(
                    GROUP, MembershipChange.of(new MembershipStep.AddLearner(NodeId.of(2), MemberInfo.UNKNOWN)));
            hosts.latestHost(2).remove(GROUP);
            admin.move(move(3, 2));
            assertThat(admin.members(GROUP).membership().members()).isEqualTo(ids(1, 2, 4));
            assertThat(hosts.replicaCounts()).containsExactly(1, 1, 0, 1);
            admin.changeMembership(GROUP, MembershipChange.of(new MembershipStep.Remove(NodeId.of(4))));
            assertThat(hosts.replicaCounts()).containsExactly(1, 1, 0, 0);
            assertThat(hosts.count(GROUP)).isEqualTo(1L);
        }
    }

    @Test
    void wrongInputChangesNothing() throws IOException {
        try (AdminHosts hosts = new AdminHosts(3)) {
            GroupAdmin admin = hosts.admin();
            admin.create(GROUP, ids(1, 2));
            hosts.broken.add(3);
            assertThatThrownBy(() -> admin.move(move(1, 3))).hasMessageContainingAll("The disk is full", "is undone");
            assertThatThrownBy(() -> admin.move(move(1, 2))).hasMessageContaining("a member already");
            assertThatThrownBy(() -> admin.move(move(1, 9))).hasMessageContaining("Host 9 is not among");
            assertThatThrownBy(() -> admin.move(move(9, 3))).hasMessageContaining("is no member");
            assertThatThrownBy(() -> admin.move(move(9, 2))).hasMessageContaining("Host 9 is not among");
            assertThatThrownBy(() -> admin.members(GroupId.FIRST)).hasMessageContaining("No host has group 1");
            assertThatThrownBy(() -> admin.create(GROUP, ids(1, 3))).hasMessageContaining("has a group with this id");
            assertThatThrownBy(() -> admin.planEvacuation(NodeId.of(9))).hasMessageContaining("has host 9");
            assertThatThrownBy(() ->
                            admin.changeMembership(GROUP, MembershipChange.of(new MembershipStep.Remove(NodeId.of(9)))))
                    .hasMessageContaining("has no member 9");
            assertThatThrownBy(() -> GroupAdmin.of(List.of("127.0.0.1:" + FreePorts.next()))
                            .planBalance())
                    .hasMessageContaining("Cannot reach");
            assertThat(admin.members(GROUP).membership().members()).isEqualTo(ids(1, 2));
            assertThat(hosts.replicaCounts()).containsExactly(1, 1, 0);
        }
    }

    @Test
    void aLackOfSpaceNamesTheRemedy() {
        assertThatThrownBy(() -> GroupSurvey.requireSpace(NodeId.of(3), 10, 20)).hasMessageContaining("Free space");
    }

    @Test
    void aGroupStartsFromABackupAndOnlyFromOne() throws IOException {
        try (AdminHosts hosts = new AdminHosts(3)) {
            GroupAdmin admin = hosts.admin();
            admin.create(GROUP, ids(1, 2), AdminHosts.stateOf(40));
            assertThat(hosts.count(GROUP)).isEqualTo(41L);
            admin.move(move(1, 3));
            admin.create(GROUP, ids(1, 2), AdminHosts.stateOf(40));
            assertThatThrownBy(() -> admin.create(GROUP, ids(1, 2), AdminHosts.stateOf(7)))
                    .hasMessageContaining("has a group with this id");

            Path backup = hosts.path("backup");
            admin.download(GROUP, backup);
            assertThatThrownBy(() -> admin.download(GROUP, backup)).hasMessageContaining("it exists");
            byte[] bytes = Files.readAllBytes(backup);
            bytes[bytes.length - 1]++;
            Path damaged = Files.write(hosts.path("damaged"), bytes);
            assertThatThrownBy(() -> admin.create(GroupId.FIRST, ids(1, 2, 3), damaged))
                    .hasMessageContaining("is damaged");
            assertThat(hosts.replicaCounts()).containsExactly(0, 1, 1);
            admin.create(GroupId.FIRST, ids(1, 2, 3), backup);
            assertThat(hosts.count(GroupId.FIRST)).isEqualTo(42L);

            hosts.latestHost(2).node(GROUP).orElseThrow().close();
            assertThatThrownBy(() -> hosts.latestHost(2)
                            .group(GROUP)
                            .initialState(backup)
                            .start())
                    .hasMessageContaining("another state");
        }
    }

    @Test
    void noNeededReplicaIsDeletedOrForgotten() throws IOException {
        try (AdminHosts hosts = new AdminHosts(2)) {
            GroupAdmin admin = hosts.admin();
            admin.create(GROUP, ids(1));
            long before = admin.members(GROUP).index();
            admin.move(move(1, 2));
            AdminWire.Request late = AdminWire.Request.of(AdminWire.Action.DELETE, GROUP, List.of(), before);
            assertThatThrownBy(() -> new AdminCalls(AdminEnvironment.SYSTEM, null, Protection.DEFAULT)
                            .call(hosts.endpoints.get(1), late))
                    .hasMessageContaining("its replica stays");
            hosts.latestHost(2).node(GROUP).orElseThrow().close();
            assertThatThrownBy(() -> admin.planEvacuation(NodeId.of(2))).hasMessageContaining("no running replica");
            assertThat(hosts.replicaCounts()).containsExactly(0, 1);
        }
    }

    @Test
    void aRepeatedCreationNeedsNoRetiredHostAndHidesNoFailure() throws IOException {
        try (AdminHosts hosts = new AdminHosts(2)) {
            GroupAdmin admin = hosts.admin();
            admin.create(GROUP, ids(1), AdminHosts.stateOf(40));
            admin.move(move(1, 2));
            GroupAdmin.of(hosts.endpoints.subList(1, 2)).create(GROUP, ids(1), AdminHosts.stateOf(40));
            StateSnapshot foreign = StateSnapshot.of(new byte[3]);
            assertThatThrownBy(() -> admin.create(GroupId.FIRST, ids(1), foreign))
                    .hasMessageContaining("cannot restore the backup");
            admin.create(GroupId.FIRST, ids(1), AdminHosts.stateOf(7));
            assertThat(hosts.count(GroupId.FIRST)).isEqualTo(8L);
        }
    }

    @Test
    void anAbandonedCreationCanBeFinishedOrRemoved() throws IOException {
        try (AdminHosts hosts = new AdminHosts(2)) {
            GroupAdmin admin = hosts.admin();
            hosts.broken.add(2);
            for (GroupId group : List.of(GROUP, GroupId.FIRST)) {
                assertThatThrownBy(() -> admin.create(group, ids(1, 2), AdminHosts.stateOf(40)))
                        .hasMessageContaining("The disk is full");
            }
            hosts.broken.clear();
            assertThatThrownBy(() -> admin.create(GROUP, ids(1, 2)))
                    .hasMessageContainingAll("[1, 2]", "repeat it with the same hosts and backup", "remove the group");
            admin.create(GroupId.FIRST, ids(1, 2), AdminHosts.stateOf(40));
            admin.remove(GROUP);
            admin.create(GROUP, ids(1, 2));
            assertThat(hosts.count(GroupId.FIRST)).isEqualTo(41L);
            assertThat(hosts.count(GROUP)).isEqualTo(1L);
        }
    }

    @Test
    void aPausedMoveDeletesNoReplicaOfALaterGroupWithTheSameId() throws IOException {
        try (AdminHosts hosts = new AdminHosts(2)) {
            GroupAdmin admin = hosts.admin();
            admin.create(GROUP, ids(1), AdminHosts.stateOf(7));
            hosts.count(GROUP);
            MembershipAt members = admin.members(GROUP);
            GroupSurvey paused = GroupSurvey.take(
                    new AdminCalls(AdminEnvironment.SYSTEM, null, Protection.DEFAULT),
                    hosts.endpoints,
                    GROUP,
                    AdminWire.Guard.NONE);
            admin.remove(GROUP);
            admin.create(GROUP, ids(2), AdminHosts.stateOf(40));
            assertThatThrownBy(() -> paused.prepare(NodeId.of(2), members)).hasMessageContaining("its replica stays");
            assertThat(hosts.count(GROUP)).isEqualTo(41L);
        }
    }

    @Test
    void aCallWithoutAGuardWorksAndEndsTheReservation() throws IOException {
        try (AdminHosts hosts = new AdminHosts(1);
                AdminServer second = AdminServer.forHost(hosts.latestHost(1)).start("127.0.0.1:0")) {
            AdminCalls calls = new AdminCalls(AdminEnvironment.SYSTEM, null, Protection.DEFAULT);
            String first = hosts.endpoints.get(0);
            calls.call(first, Request.of(Action.STATUS, GROUP).with(new AdminWire.Guard(5, 0, 0)));
            // As a client of release 0.4.0 sends it.
            calls.call("127.0.0.1:" + second.address().getPort(), Request.of(Action.JOIN, GROUP));
            assertThatThrownBy(() ->
                            calls.call(first, Request.of(Action.DELETE, GROUP).with(new AdminWire.Guard(0, 5, 0))))
                    .hasMessageContaining("Another command");
            assertThat(hosts.replicaCounts()).containsExactly(1);
        }
    }

    @Test
    void membersWithDifferentFirstStatesFormNoGroup() throws IOException {
        try (AdminHosts hosts = new AdminHosts(3)) {
            Map<NodeId, MemberInfo> voters =
                    hosts.hosts.stream().collect(Collectors.toMap(RaftHost::id, host -> MemberInfo.at(host.address())));
            List<RaftNode<?>> nodes = new ArrayList<>();
            for (int id = 1; id <= 3; id++) {
                Path file = hosts.path("state-" + id);
                PortableSnapshot.write(AdminHosts.stateOf(id == 3 ? 7 : 40), file);
                nodes.add(hosts.latestHost(id)
                        .group(GROUP)
                        .membership(Membership.ofVoters(voters))
                        .initialState(file)
                        .start());
            }
            // The first election needs an answer of each member, so the two with the same state may stay without one.
            Object outcome = nodes.get(0)
                    .propose(new byte[1], Duration.ofSeconds(10))
                    .handle((count, failure) -> failure == null ? count : "no commit")
                    .join();
            assertThat(outcome).isIn(41L, "no commit");
            assertThatThrownBy(() -> nodes.get(2)
                            .propose(new byte[1], Duration.ofSeconds(2))
                            .join())
                    .hasCauseInstanceOf(RaftException.class);
            assertThatThrownBy(() -> hosts.admin().members(GROUP)).hasMessageContaining("unrelated groups");
            assertThatThrownBy(() -> hosts.admin().download(GROUP, hosts.path("backup")))
                    .hasMessageContaining("unrelated groups");
            assertThatThrownBy(() -> hosts.admin().takeSnapshot(GROUP)).hasMessageContaining("unrelated groups");
        }
    }

    @Test
    void aRemovedIdReturnsByWayOfAnotherHost() throws IOException {
        try (AdminHosts hosts = new AdminHosts(2)) {
            GroupAdmin admin = hosts.admin();
            admin.create(GROUP, ids(1));
            hosts.count(GROUP);
            Path backup = hosts.path("backup");
            admin.download(GROUP, backup);
            admin.remove(GROUP);
            assertThatThrownBy(() -> admin.create(GROUP, ids(1), backup)).hasMessageContaining("create it elsewhere");
            admin.create(GROUP, ids(2), backup);
            admin.move(move(2, 1));
            assertThat(hosts.count(GROUP)).isEqualTo(2L);
        }
    }
}
