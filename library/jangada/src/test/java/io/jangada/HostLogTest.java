package io.jangada;

import static io.jangada.rig.Outcomes.MINUTE;
import static io.jangada.rig.Outcomes.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.api.spi.Storage;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SpaceLevel;
import io.jangada.node.WorkerPool;
import io.jangada.rig.RealRig;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogInspection;
import io.jangada.storage.LogOptions;
import io.jangada.storage.NodeFolder;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.device.ForwardingDisk;
import io.jangada.storage.disk.Disk;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The shared log of a host, seen through the host and through the tools for stopped nodes. */
@Timeout(120)
class HostLogTest {
    private static final GroupId FIRST = new GroupId(1);
    private static final GroupId SECOND = new GroupId(2);

    @RegisterExtension
    final RealRig rig = RealRig.local();

    private RaftHost startHost(int id) throws IOException {
        return rig.host(id).segmentBytes(1 << 20).start();
    }

    private static RaftNode<String> start(RaftHost host, GroupId group, Lines lines, int peer) throws IOException {
        Jangada<String> builder = host.group(group, lines).requestTimeout(MINUTE);
        return (peer == 0 ? builder : builder.peer(NodeId.of(peer), "n" + peer + ":1")).start();
    }

    private static void propose(RaftNode<String> node, String line) {
        node.propose(line.getBytes(StandardCharsets.US_ASCII)).join();
    }

    private Path folderOf(GroupId group) {
        return rig.path("host1/groups/" + group);
    }

    @Test
    void aDamagedGroupIsShownByTheToolsAndRepairedByItsPeer() throws IOException {
        try (RaftHost one = startHost(1);
                RaftHost two = startHost(2)) {
            for (GroupId group : List.of(FIRST, SECOND)) {
                RaftNode<String> node = start(one, group, new Lines(), 2);
                start(two, group, new Lines(), 1).readBarrier().join();
                propose(node, "early " + group);
                propose(node, "late " + group);
            }
        }
        try (LogInspection intact = LogInspection.open(folderOf(FIRST))) {
            List<String> records = new ArrayList<>();
            intact.records(record -> records.add(record.does()));
            assertThat(records).filteredOn(does -> does.contains("command")).hasSize(2);
            assertThat(intact.segments()).allMatch(segment -> segment.holes().isEmpty());
        }
        Path segment = rig.path("host1/log/0000000000000001.log");
        byte[] bytes = Files.readAllBytes(segment);
        bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf("early 1")]++;
        Files.write(segment, bytes);

        try (LogInspection hit = LogInspection.open(folderOf(FIRST))) {
            assertThat(hit.verdict().gaps()).hasSize(1);
            assertThat(hit.segments().get(0).holes()).hasSize(1);
        }
        try (LogInspection other = LogInspection.open(folderOf(SECOND))) {
            assertThat(other.verdict().isWhole()).isTrue();
        }
        assertThat(NodeFolder.at(folderOf(FIRST)).describe().missing().isNothing())
                .isFalse();
        assertThat(Files.readAllBytes(segment)).isEqualTo(bytes);
        assertThatThrownBy(() -> LogInspection.open(rig.path("host1/log"))).hasMessageContaining("'groups'");
        assertThat(LogInspection.repair(folderOf(FIRST)).salvage()).hasSize(1);

        try (RaftHost one = startHost(1);
                RaftHost two = startHost(2)) {
            Lines lines = new Lines();
            RaftNode<String> node = start(one, FIRST, lines, 2);
            start(two, FIRST, new Lines(), 1);
            assertThat(node.read(lines::all).join()).containsExactly("early 1", "late 1");
        }
    }

    @Test
    void anIdleHostFreesTheSpaceOfARemovedGroup() throws IOException, InterruptedException {
        try (RaftHost host = startHost(1)) {
            RaftNode<String> kept = start(host, FIRST, new Lines(), 0);
            RaftNode<String> removed = start(host, SECOND, new Lines(), 0);
            for (int round = 0; round < 20; round++) {
                propose(kept, "k".repeat(30_000));
                propose(removed, "r".repeat(300_000));
            }
            kept.close();
            removed.close();
            host.remove(SECOND);
            while (Files.exists(rig.path("host1/log/0000000000000003.log"))) {
                Thread.sleep(10);
            }
            Lines lines = new Lines();
            assertThat(start(host, FIRST, lines, 0).read(lines::all).join()).hasSize(20);
        }
    }

    @Test
    void aGroupKeepsNoTrailingEntriesBeyondTheBudget() throws Exception {
        HostEnvironment real = new SystemEnvironment(
                null, new ConcurrentHashMap<>(), WorkerPool.start("budget", new WorkerPool.Sizes(1, 1, 1)));
        Disk small = new ForwardingDisk(real.openLog()) {
            @Override
            public long usableBytes() {
                return LogOptions.DEFAULT.reserveBytes() + (96 << 20);
            }
        };
        HostEnvironment environment = (HostEnvironment) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {HostEnvironment.class},
                (self, method, arguments) ->
                        method.getName().equals("openLog") ? small : method.invoke(real, arguments));
        try (RaftHost host = RaftHost.builder()
                .self(NodeId.of(1), "n1:1")
                .network(new LocalNetwork())
                .environment(environment)
                .start()) {
            RaftNode<String> node = start(host, FIRST, new Lines(), 0);
            for (int left = 350; left > 0; left--) {
                propose(node, "x".repeat(60_000));
            }
            until(() -> node.status().raft().firstIndex() != 1);
            assertThat(node.status().disk().space().level()).isEqualTo(SpaceLevel.AMPLE);
        }
    }

    @Test
    void aGroupKeepsOnlyItsSnapshotsInItsFolder() throws IOException {
        try (RaftHost host = startHost(1)) {
            RaftNode<String> node = start(host, FIRST, new Lines(), 0);
            propose(node, "a");
            node.takeSnapshot().join();
        }
        try (Stream<Path> files = Files.list(folderOf(FIRST));
                LogInspection inspection = LogInspection.open(folderOf(FIRST))) {
            assertThat(files.map(Path::toString)).hasSize(1).allMatch(name -> name.endsWith(".snapshot"));
            assertThat(inspection.snapshots())
                    .singleElement()
                    .matches(line -> line.defect().isEmpty());
        }
    }

    @Test
    void theToolsFindAGroupThatHasLostItsEmptyFolder() throws IOException {
        try (RaftHost host = startHost(1)) {
            propose(start(host, FIRST, new Lines(), 0), "a");
        }
        Files.delete(folderOf(FIRST));

        assertThat(NodeFolder.at(folderOf(FIRST)).hasState()).isTrue();
        assertThat(NodeFolder.at(folderOf(SECOND)).hasState()).isFalse();
        try (LogInspection inspection = LogInspection.open(folderOf(FIRST))) {
            assertThat(inspection.snapshots()).isEmpty();
            assertThat(inspection.verdict().isWhole()).isTrue();
        }
        assertThat(rig.path("host1/groups")).isEmptyDirectory();
    }

    @Test
    void aGroupContinuesWithTheFolderOfASingleNode() throws IOException {
        startHost(1).close();
        try (RaftNode<String> single =
                rig.node(1, new Lines()).directory(folderOf(FIRST)).start()) {
            propose(single, "a");
            single.takeSnapshot().join();
            propose(single, "b");
        }
        for (int run = 0; run < 2; run++) {
            try (RaftHost host = startHost(1)) {
                Lines lines = new Lines();
                assertThat(start(host, FIRST, lines, 0).read(lines::all).join()).containsExactly("a", "b");
            }
            try (LogInspection inspection = LogInspection.open(folderOf(FIRST))) {
                assertThat(inspection.snapshots())
                        .singleElement()
                        .matches(line -> line.defect().isEmpty());
            }
        }
    }

    @Test
    void aGroupCanHaveACustomLog() throws IOException {
        StoreFactory<Storage> custom = owner -> SegmentedLog.open(
                rig.path("custom"),
                new LogIdentity(owner.cluster(), owner.node()),
                LogOptions.DEFAULT.withSegmentBytes(64 << 10));
        for (int run = 1; run <= 2; run++) {
            try (RaftHost host = startHost(1)) {
                RaftNode<String> node = host.group(FIRST, new Lines())
                        .logStore(custom)
                        .requestTimeout(MINUTE)
                        .start();
                assertThat(node.propose(new byte[1]).join()).isEqualTo(String.valueOf(run));
                node.takeSnapshot().join();
            }
        }
        try (RaftHost host = startHost(1)) {
            assertThatThrownBy(() -> start(host, FIRST, new Lines(), 0)).hasMessageContaining("deleted or replaced");
        }
    }
}
