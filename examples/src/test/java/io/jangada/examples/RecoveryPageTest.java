package io.jangada.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.Jangada;
import io.jangada.api.ClusterId;
import io.jangada.api.RaftNode;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.ports.FreePorts;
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
 * docs/library/recovery.md.
 */
@Timeout(120)
final class RecoveryPageTest {
    private final Path folder;
    private final String address;

    RecoveryPageTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        this.address = FreePorts.addresses(1).get(0);
    }

    private RaftNode<String> start(ReplicatedMap map, Path data) throws IOException {
        return Jangada.builder(map)
                .self(NodeId.of(1), address)
                .directory(data)
                .requestTimeout(Duration.ofMinutes(1))
                .start();
    }

    private static String propose(RaftNode<String> node, String command) throws Exception {
        return node.propose(command.getBytes(StandardCharsets.UTF_8)).get(30, TimeUnit.SECONDS);
    }

    // [restore
    static Path rollBack(RaftNode<?> leader, Path backup) throws IOException {
        try (InputStream content = Files.newInputStream(backup)) {
            return leader.rollBack(content, Duration.ofMinutes(5));
        }
    }
    // restore]

    static void create(Path directory, NodeId self, Map<NodeId, MemberInfo> voters, Path backup) throws IOException {
        LogIdentity owner = new LogIdentity(new ClusterId(1), self);
        try (InputStream snapshot = Files.newInputStream(backup)) {
            NodeFolder.at(directory).create(owner, Membership.ofVoters(voters), snapshot);
        }
    }

    // [inspect
    static void inspect(Path directory) throws IOException {
        NodeFolder stopped = NodeFolder.at(directory);
        if (stopped.hasState()) {
            ForcedMembership.Survivor log = stopped.describe();
            System.out.println("term " + log.lastTerm() + ", index " + log.lastIndex());
        }
    }
    // inspect]

    // [recover
    static void continueAlone(Path directory, NodeId self) throws IOException {
        NodeFolder.at(directory).keepOnly(List.of(self));
    }
    // recover]

    @Test
    void backupsAndRecovery() throws Exception {
        Path backup = folder.resolve("backup");
        Path data = folder.resolve("map-1");
        try (RaftNode<String> node = start(new ReplicatedMap(), data)) {
            assertThat(propose(node, "a=1")).isEmpty();
            node.backup(backup);
            assertThat(propose(node, "a=2")).isEqualTo("1");
            assertThat(rollBack(node, backup)).exists();
            assertThat(propose(node, "a=3")).isEqualTo("1");
        }
        inspect(data);
        assertThat(NodeFolder.at(data).hasState()).isTrue();
        assertThat(NodeFolder.at(data).describe().lastIndex()).isPositive();
        continueAlone(data, NodeId.of(1));
        try (RaftNode<String> node = start(new ReplicatedMap(), data)) {
            assertThat(propose(node, "a=4")).isEqualTo("3");
        }
        Path newData = folder.resolve("new-1");
        create(newData, NodeId.of(1), Map.of(NodeId.of(1), MemberInfo.at(address)), backup);
        try (RaftNode<String> node = start(new ReplicatedMap(), newData)) {
            assertThat(propose(node, "a=5")).isEqualTo("1");
        }
    }

    @Test
    void thePagesShowThisCode() throws IOException {
        PageCode.requireShown("RecoveryPageTest", 3, "snapshots-and-backups.md", "recovery.md");
    }
}
