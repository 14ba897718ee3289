package io.jangada;

import static io.jangada.rig.Outcomes.MINUTE;
import static io.jangada.rig.Outcomes.change;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.api.spi.Transport;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.internal.ReplicaIncarnation;
import io.jangada.core.message.ExtensionMessage;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.rig.RealRig;
import io.jangada.transport.TcpTransport;
import java.io.IOException;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Moves the replicas of a group between hosts with real folders and sockets. */
@Timeout(120)
class MovingReplicasTest {
    private static final GroupId GROUP = new GroupId(7);
    private static final byte[] LINE = {'a'};

    @RegisterExtension
    final RealRig rig = RealRig.overTcp();

    private void startHost(int id, boolean customTransport) throws IOException {
        HostBuilder builder = rig.host(id);
        rig.start(
                customTransport ? builder.transport(config -> withoutExtensions(TcpTransport.start(config))) : builder);
    }

    private static Transport withoutExtensions(Transport real) {
        return (Transport) Proxy.newProxyInstance(
                Transport.class.getClassLoader(), new Class<?>[] {Transport.class}, (self, method, arguments) -> {
                    if (method.getName().equals("send")) {
                        assertThat(arguments[1]).isNotInstanceOf(ExtensionMessage.class);
                    }
                    return method.invoke(real, arguments);
                });
    }

    private Jangada<String> group(int id) {
        return rig.latestHost(id)
                .group(GROUP, new Lines())
                .requestTimeout(MINUTE)
                .snapshotLimits(SnapshotLimits.DEFAULT.withTrailingEntries(0));
    }

    private RaftNode<String> move(RaftNode<String> node, int from, int to) throws IOException {
        RaftNode<String> next = group(to).join().start();
        change(node, new MembershipStep.Replace(NodeId.of(to), rig.info(to), NodeId.of(from)));
        // The only remaining voter must know that the change is committed.
        next.readBarrier().join();
        assertThat(rig.latestHost(from).remove(GROUP)).isTrue();
        return next;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aGroupReturnsByLogAndBySnapshotAndSurvivesARestart(boolean customTransport) throws IOException {
        startHost(1, customTransport);
        startHost(2, customTransport);
        RaftNode<String> node = group(1).start();
        node.propose(LINE).join();

        node = move(move(node, 1, 2), 2, 1);
        assertThat(node.propose(LINE).join()).isEqualTo("2");
        node.takeSnapshot().join();
        node = move(node, 1, 2);

        rig.latestHost(1).close();
        startHost(1, customTransport);
        assertThatThrownBy(group(1)::start).hasMessageContaining("join()");
        move(node, 2, 1).close();
        node = group(1).start();

        assertThat(node.propose(LINE).join()).isEqualTo("3");
        MemberInfo member = node.status().raft().currentMembership().infoOf(NodeId.of(1));
        assertThat(ReplicaIncarnation.generationOf(member.incarnation())).isEqualTo(2);
    }
}
