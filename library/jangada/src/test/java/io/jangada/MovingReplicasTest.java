package io.jangada;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.api.spi.Transport;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.message.ExtensionMessage;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.ReplicaIncarnation;
import io.jangada.ports.FreePorts;
import io.jangada.transport.TcpTransport;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Moves the replicas of a group between hosts with real folders and sockets. */
@Timeout(120)
@Tag("slow")
class MovingReplicasTest {
    private static final GroupId GROUP = new GroupId(7);
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final byte[] LINE = {'a'};

    private final Path folder;
    private final List<String> addresses = FreePorts.addresses(2);
    private final Map<Integer, RaftHost> hosts = new TreeMap<>();

    MovingReplicasTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
    }

    @AfterEach
    void stop() {
        hosts.values().forEach(RaftHost::close);
    }

    private RaftHost host(int id) {
        return Objects.requireNonNull(hosts.get(id));
    }

    private void startHost(int id, boolean customTransport) throws IOException {
        HostBuilder builder =
                RaftHost.builder().self(NodeId.of(id), addresses.get(id - 1)).directory(folder.resolve("host" + id));
        if (customTransport) {
            builder.transport(config -> withoutExtensions(TcpTransport.start(config)));
        }
        hosts.put(id, builder.start());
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
        return host(id).group(GROUP, new Lines())
                .requestTimeout(LONG)
                .snapshotLimits(SnapshotLimits.DEFAULT.withTrailingEntries(0));
    }

    private RaftNode<String> move(RaftNode<String> node, int from, int to) throws IOException {
        RaftNode<String> next = group(to).join().start();
        MemberInfo info = MemberInfo.at(addresses.get(to - 1));
        node.changeMembership(
                        MembershipChange.of(new MembershipStep.Replace(NodeId.of(to), info, NodeId.of(from))), LONG)
                .join();
        // The only remaining voter must know that the change is committed.
        next.readBarrier().join();
        assertThat(host(from).remove(GROUP)).isTrue();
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

        host(1).close();
        startHost(1, customTransport);
        assertThatThrownBy(group(1)::start).hasMessageContaining("join()");
        move(node, 2, 1).close();
        node = group(1).start();

        assertThat(node.propose(LINE).join()).isEqualTo("3");
        MemberInfo member = node.status().raft().currentMembership().infoOf(NodeId.of(1));
        assertThat(ReplicaIncarnation.generationOf(member.incarnation())).isEqualTo(2);
    }
}
