package io.jangada.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.Jangada;
import io.jangada.api.ClusterId;
import io.jangada.api.RaftNode;
import io.jangada.core.config.Timing;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.storage.ForcedMembership;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.NodeFolder;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the code for backups and recovery on the pages docs/library/snapshots-and-backups.md and
 * docs/library/failures.md.
 */
@Timeout(90)
final class RecoveryPageTest {
    private final Path folder;
    private final String address;

    RecoveryPageTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        this.address = FreeAddresses.take(1).get(0);
    }

    private RaftNode<String> start(ReplicatedMap map, Path data) throws IOException {
        return Jangada.builder(map)
                .self(NodeId.of(1), address)
                .directory(data)
                .timing(Timing.ofMillis(20, 200, 400))
                .start();
    }

    private static String propose(RaftNode<String> node, String command) throws Exception {
        return node.propose(command.getBytes(StandardCharsets.UTF_8)).get(30, TimeUnit.SECONDS);
    }

    @Test
    void backupsAndRecovery() throws Exception {
        Path backup = folder.resolve("backup");
        Path data = folder.resolve("map-1");
        try (RaftNode<String> node = start(new ReplicatedMap(), data)) {
            assertThat(propose(node, "a=1")).isEmpty();
            // [export
            SnapshotMeta taken = node.takeSnapshot().join();
            try (InputStream snapshot = node.exportSnapshot(taken)) {
                Files.copy(snapshot, backup);
            }
            // export]
            assertThat(propose(node, "a=2")).isEqualTo("1");
            RaftNode<String> leader = node;
            // [restore
            try (InputStream snapshot = Files.newInputStream(backup)) {
                leader.restoreSnapshot(snapshot, Duration.ofMinutes(5));
            }
            // restore]
            assertThat(propose(node, "a=3")).isEqualTo("1");
        }
        // [inspect
        NodeFolder stopped = NodeFolder.at(data);
        boolean hasRun = stopped.hasState();
        ForcedMembership.Survivor content = stopped.describe();
        // inspect]
        assertThat(hasRun).isTrue();
        assertThat(content.lastIndex()).isPositive();
        // [recover
        stopped.keepOnly(List.of(NodeId.of(1)));
        // recover]
        try (RaftNode<String> node = start(new ReplicatedMap(), data)) {
            assertThat(propose(node, "a=4")).isEqualTo("3");
        }
        Path newData = folder.resolve("new-1");
        // [create
        Membership members = Membership.ofVoters(Map.of(NodeId.of(1), MemberInfo.at(address)));
        try (InputStream snapshot = Files.newInputStream(backup)) {
            NodeFolder.at(newData).create(new LogIdentity(new ClusterId(1), NodeId.of(1)), members, snapshot);
        }
        // create]
        try (RaftNode<String> node = start(new ReplicatedMap(), newData)) {
            assertThat(propose(node, "a=5")).isEqualTo("1");
        }
    }

    @Test
    void thePagesShowThisCode() throws IOException {
        PageCode.requireShown("RecoveryPageTest", 5, "snapshots-and-backups.md", "failures.md");
    }
}
