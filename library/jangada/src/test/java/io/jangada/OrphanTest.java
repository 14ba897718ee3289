package io.jangada;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.ports.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica learns of its removal although all members that it knows have left too. */
@Timeout(120)
@Tag("slow")
class OrphanTest {
    private static final GroupId GROUP = new GroupId(7);
    private static final Duration LONG = Duration.ofMinutes(1);

    private final List<String> addresses = FreePorts.addresses(4);
    private final List<RaftHost> hosts = new ArrayList<>();
    private final Path folder;

    OrphanTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
    }

    @AfterEach
    void stop() {
        hosts.forEach(RaftHost::close);
    }

    private RaftHost host(int id) throws IOException {
        return RaftHost.builder()
                .self(NodeId.of(id), addresses.get(id - 1))
                .segmentBytes(1 << 20)
                .directory(folder.resolve("host" + id))
                .start();
    }

    private Jangada<String> group(int id) {
        return hosts.get(id - 1).group(GROUP, new Count()).requestTimeout(LONG);
    }

    private static void change(RaftNode<String> node, MembershipStep step) {
        node.changeMembership(MembershipChange.of(step), LONG).join();
    }

    private RaftNode<String> move(RaftNode<String> node, int from) throws IOException {
        RaftNode<String> next = group(from + 1).join().start();
        change(
                node,
                new MembershipStep.Replace(NodeId.of(from + 1), MemberInfo.at(addresses.get(from)), NodeId.of(from)));
        next.readBarrier().join();
        hosts.get(from - 1).remove(GROUP);
        hosts.get(from - 1).close();
        hosts.set(from - 1, host(from));
        return next;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theHostsOfFormerMembersLeadItToTheGroup(boolean removedLast) throws Exception {
        for (int id = 1; id <= 4; id++) {
            hosts.add(host(id));
        }
        RaftNode<String> node = group(2).start();
        node.readBarrier().join();
        RaftNode<String> first = group(1).join().start();
        change(node, new MembershipStep.AddLearner(NodeId.of(1), MemberInfo.at(addresses.get(0))));
        while (first.status().raft().currentMembership().infoOf(NodeId.of(1)).incarnation() == 0) {
            node.propose(new byte[1]).join();
        }
        first.readBarrier().join();
        hosts.get(0).close();
        MembershipStep removal = new MembershipStep.Remove(NodeId.of(1));
        if (!removedLast) {
            change(node, removal);
        }
        node = move(move(node, 2), 3);
        if (removedLast) {
            change(node, removal);
        }
        // After a restart, the leader has no connection to the former member.
        hosts.get(3).close();
        hosts.set(3, host(4));
        group(4).start().readBarrier().join();

        hosts.set(0, host(1));
        RaftNode<String> orphan = group(1).start();
        while (!orphan.status().removed()) {
            Thread.sleep(10);
        }
        assertThat(orphan.status().raft().currentMembership().members()).containsExactly(NodeId.of(1), NodeId.of(2));
    }
}
