package io.jangada;

import static io.jangada.rig.Outcomes.MINUTE;
import static io.jangada.rig.Outcomes.change;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.api.spi.Storage;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.config.Timing;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.rig.RealRig;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SegmentedLog;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

/** The id and the folder of a host belong to all its groups, so no message about one group may advise to drop them. */
@Timeout(60)
@Isolated
class HostAdviceTest {
    private static final GroupId GROUP = new GroupId(77);
    /** A pause of the machine must not end a leadership. */
    private static final Timing TIMING = Timing.ofMillis(50, 2_000, 3_000);

    private static final NodeId SECOND = NodeId.of(2);

    @RegisterExtension
    final RealRig rig = RealRig.overTcp();

    private final LogLines log = rig.own(new LogLines("io.jangada"));

    private RaftHost host(int id) throws IOException {
        return rig.host(id).segmentBytes(1 << 20).timing(TIMING).start();
    }

    private static Jangada<String> group(RaftHost host) {
        return host.group(GROUP, new Lines()).requestTimeout(MINUTE);
    }

    private RaftNode<String> addVoter(RaftNode<?> leader, RaftHost second) throws IOException {
        RaftNode<String> node = group(second).join().start();
        change(leader, new MembershipStep.AddVoter(SECOND, rig.info(2)));
        node.propose(new byte[1]).join();
        return node;
    }

    private static void assertForHost(String message) {
        assertThat(message)
                .contains("RaftHost.remove", "join()")
                .doesNotContain("data folder", "empty folder", "new node id", "new id");
    }

    private static String failureOf(RaftNode<?> node) {
        return catchThrowable(node.propose(new byte[1])::join).toString();
    }

    @Test
    void aRemovedReplicaReturnsAsItsMessagesSay() throws Exception {
        try (RaftHost one = host(1);
                RaftHost two = host(2)) {
            RaftNode<String> stays = group(one).start();
            RaftNode<String> leaves = addVoter(stays, two);
            change(stays, new MembershipStep.Remove(SECOND));
            assertForHost(log.await("was removed from its group"));
            assertForHost(failureOf(leaves));

            two.remove(GROUP);
            addVoter(stays, two);
        }
    }

    @Test
    void aRemovedSingleNodeNeedsANewId() throws Exception {
        try (RealRig local = RealRig.local().inMemory();
                RaftNode<String> stays =
                        local.node(1, new Lines()).timing(TIMING).start();
                RaftNode<String> leaves =
                        local.node(2, new Lines()).timing(TIMING).join().start()) {
            change(stays, new MembershipStep.AddVoter(SECOND, local.info(2)));
            leaves.propose(new byte[1]).join();
            change(stays, new MembershipStep.Remove(SECOND));
            assertThat(List.of(log.await("was removed from its group"), failureOf(leaves)))
                    .allMatch(message -> message.contains("new node id") && !message.contains("RaftHost"));
        }
    }

    @Test
    void aRejectedReplicaJoinsAsItsMessagesSay() throws Exception {
        try (RaftHost one = host(1);
                RaftHost two = host(2)) {
            RaftNode<String> leader = group(one).start();
            leader.propose(new byte[1]).join();
            RaftNode<String> rejected =
                    group(two).peer(NodeId.of(1), rig.address(1)).start();
            assertForHost(log.await("does not found a group"));
            assertForHost(failureOf(rejected));

            two.remove(GROUP);
            addVoter(leader, two);
        }
    }

    @Test
    void aLostSnapshotConcernsOnlyItsGroup() throws Exception {
        try (RaftHost host = host(1)) {
            try (RaftNode<String> node = group(host)
                    .snapshotLimits(SnapshotLimits.DEFAULT.withTrailingEntries(0))
                    .start()) {
                while (node.status().raft().firstIndex() == 1) {
                    node.propose(new byte[1]).join();
                    node.takeSnapshot().join();
                }
                node.propose(new byte[1]).join();
            }
            try (Stream<Path> files = Files.list(rig.path("host1/groups/" + GROUP))) {
                for (Path file : files.filter(each -> each.toString().endsWith(".snapshot"))
                        .toList()) {
                    Files.delete(file);
                }
            }
            group(host).start();
            assertForHost(log.await("A snapshot file is lost"));
        }
    }

    @Test
    void aDamagedEntryConcernsOnlyItsGroup() throws Exception {
        try (RaftHost host = host(1)) {
            try (RaftNode<String> node = group(host).start()) {
                node.propose("needle".getBytes(StandardCharsets.US_ASCII)).join();
            }
            Path segment = rig.path("host1/log/0000000000000001.log");
            byte[] bytes = Files.readAllBytes(segment);
            bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf("needle")]++;
            Files.write(segment, bytes);
            RaftNode<String> node = group(host).start();
            log.await("cannot read entry");
            assertForHost(log.causes.toString());
            assertThat(node.status().failure()).isNull();
        }
    }

    @Test
    void anotherLogStoreConcernsOnlyItsGroup() throws IOException {
        try (RaftHost host = host(1)) {
            try (RaftNode<String> node = group(host).start()) {
                node.propose(new byte[1]).join();
            }
            assertForHost(
                    catchThrowable(group(host).logStore(this::customLog)::start).toString());
        }
    }

    private Storage customLog(StoreOwner owner) throws IOException {
        return SegmentedLog.open(
                rig.path("custom"),
                new LogIdentity(owner.cluster(), owner.node()),
                LogOptions.DEFAULT.withSegmentBytes(64 << 10));
    }

    @Test
    void aFailedSharedLogNeedsARestartOfTheHost() throws Exception {
        AtomicBoolean broken = new AtomicBoolean();
        StoreFactory<Storage> shared = owner -> {
            Storage real = customLog(owner);
            return (Storage) Proxy.newProxyInstance(
                    Storage.class.getClassLoader(), new Class<?>[] {Storage.class}, (self, method, arguments) -> {
                        if (broken.get() && method.getName().equals("sync")) {
                            throw new IOException("broken on purpose");
                        }
                        return method.getName().equals("sharesSync") ? true : method.invoke(real, arguments);
                    });
        };
        try (RaftHost host = host(1)) {
            RaftNode<String> node = group(host).logStore(shared).start();
            node.propose(new byte[1]).join();
            broken.set(true);
            failureOf(node);
            assertThat(log.await("has FAILED")).endsWith("restart the host");
        }
    }

    @Test
    void largerChunksNeedARestartOfTheHosts() throws IOException {
        try (RaftHost host = host(1)) {
            RaftNode<String> node = group(host).start();
            assertThatThrownBy(() -> node.reconfigure(settings -> settings.withSnapshotLimits(
                            settings.snapshotLimits().withMaxChunkBytes(32 << 20))))
                    .hasMessageContaining("Restart all hosts");
        }
    }
}
