package io.jangada.admin;

import static io.jangada.rig.Outcomes.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.Jangada;
import io.jangada.api.ForwardingNode;
import io.jangada.api.GroupId;
import io.jangada.api.NodeStatus;
import io.jangada.api.Protection;
import io.jangada.api.RaftNode;
import io.jangada.core.RaftStatus;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.ports.TestCertificate;
import io.jangada.rig.RealRig;
import io.jangada.rig.StableLeader;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
final class AdminServerTest {
    @RegisterExtension
    final RealRig rig = RealRig.overTcp();

    private Jangada<Long> single(int id) {
        return rig.node(id, new AdminHosts.Count());
    }

    private static String endpoint(AdminServer server) {
        return "127.0.0.1:" + server.address().getPort();
    }

    @Test
    void singleNodesChangeMembersAndLeaders() throws IOException {
        RaftNode<Long> first = rig.start(single(1).timing(StableLeader.PATIENT));
        RaftNode<Long> second = rig.start(single(2).timing(StableLeader.PATIENT).join());
        first.barrier(MINUTE).join();
        try (AdminServer one = AdminServer.forNode(first).start("127.0.0.1:0");
                AdminServer two = AdminServer.forNode(second).start("127.0.0.1:0")) {
            GroupAdmin admin = GroupAdmin.of(List.of(endpoint(one), endpoint(two)));
            MembershipStep add = new MembershipStep.AddVoter(NodeId.of(2), rig.info(2));
            assertThat(admin.changeMembership(GroupId.FIRST, MembershipChange.of(add))
                            .membership()
                            .voters())
                    .hasSize(2);
            assertThat(admin.transferLeadership(GroupId.FIRST, NodeId.of(2))).isEqualTo(NodeId.of(2));
            assertThat(admin.drain(NodeId.of(2))).isEmpty();
            assertThat(admin.takeSnapshot(GroupId.FIRST).sizeBytes()).isEqualTo(Long.BYTES);
            assertThatThrownBy(() -> admin.remove(GroupId.FIRST)).hasMessageContaining("single node");
        }
    }

    @Test
    void uncommittedMembersAreNotReported() throws IOException {
        try (RaftNode<Long> node = single(1).start();
                AdminServer server = AdminServer.forNode(new ForwardingNode<>(node) {
                            @Override
                            public NodeStatus status() {
                                RaftStatus is = node.status().raft();
                                MembershipAt next = new MembershipAt(is.commitIndex() + 1, is.currentMembership());
                                RaftStatus changing = new RaftStatus(
                                        is.self(),
                                        is.role(),
                                        is.term(),
                                        is.leader(),
                                        1,
                                        next.index(),
                                        next.index(),
                                        is.commitIndex(),
                                        0,
                                        next,
                                        is.damage());
                                return new NodeStatus(NodeStatus.Health.RUNNING, changing, is.commitIndex(), null);
                            }
                        })
                        .start("127.0.0.1:0")) {
            AdminWire.Request members = AdminWire.Request.of(AdminWire.Action.MEMBERS, GroupId.FIRST);
            assertThatThrownBy(() -> new AdminCalls(AdminEnvironment.SYSTEM, null, Protection.DEFAULT)
                            .call(endpoint(server), members))
                    .hasMessageContaining("is in progress");
        }
    }

    private static void issue(Path folder, TestCertificate authority, String name) throws IOException {
        TestCertificate issued = authority.issue(name);
        Files.writeString(folder.resolve(name + ".crt"), issued.certificatePem());
        Files.writeString(folder.resolve(name + ".key"), issued.keyPem());
    }

    private static GroupAdmin as(String name, Path folder, AdminServer server) throws IOException {
        return GroupAdmin.of(List.of(endpoint(server)))
                .withTls(folder.resolve(name + ".crt"), folder.resolve(name + ".key"), folder.resolve("ca.crt"));
    }

    @Test
    void onlyAnAdministratorMayCall(@TempDir Path folder) throws IOException {
        TestCertificate authority = TestCertificate.authority("ca");
        Path authorities = Files.writeString(folder.resolve("ca.crt"), authority.certificatePem());
        for (String name : List.of("server", "operator", "shop")) {
            issue(folder, authority, name);
        }
        issue(folder, TestCertificate.authority("ca"), "foreign");
        try (RaftNode<Long> node = single(1).start();
                AdminServer server = AdminServer.forNode(node)
                        .tls(
                                folder.resolve("server.crt"),
                                folder.resolve("server.key"),
                                authorities,
                                Set.of("operator", "foreign"))
                        .start("127.0.0.1:0")) {
            assertThatThrownBy(() -> AdminServer.forNode(node).start("0.0.0.0:0"))
                    .hasMessageContaining(".secret(Path.of(");
            assertThatThrownBy(() -> as("shop", folder, server).takeSnapshot(GroupId.FIRST))
                    .hasMessageContaining("'shop' has no right");
            assertThatThrownBy(() -> as("foreign", folder, server).planBalance())
                    .hasMessageContaining("certificate");
            assertThatThrownBy(() -> GroupAdmin.of(List.of(endpoint(server))).planBalance())
                    .hasMessageContaining("the same protection");
            assertThat(node.newestSnapshot()).isEmpty();
            List<Socket> silent = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                silent.add(new Socket(
                        server.address().getAddress(), server.address().getPort()));
            }
            as("operator", folder, server).download(GroupId.FIRST, folder.resolve("backup"));
            assertThat(node.newestSnapshot()).isPresent();
            for (Socket socket : silent) {
                socket.close();
            }
        }
    }
}
