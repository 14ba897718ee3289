package io.jangada.server.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.jangada.core.model.HardState;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.KvCommands;
import io.jangada.kv.model.RecoveryRequest;
import io.jangada.kv.mvcc.IndexMemory;
import io.jangada.server.cluster.Identity;
import io.jangada.server.config.ConfigReader;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.Setting;
import io.jangada.server.config.Settings;
import io.jangada.server.config.StartException;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.SnapshotFiles;
import io.jangada.storage.SnapshotOptions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests data folders that are created from a backup: their content, their identity, and that a failed restore leaves
 * nothing.
 */
class RestorationTest {
    private static final String MEMBERS = "n1=http://a:1,n2=http://a:2,n3=http://a:3";

    private final Path folder;
    private final Path file;

    RestorationTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        this.file = folder.resolve("backup");
        Files.write(file, SampleBackup.ofKeys(100));
    }

    @Test
    void aRestoredLogStartsAfterASnapshotOfTheState() throws IOException {
        Restoration.Restored restored = restore("n1", "t");
        Path data = folder.resolve("n1");
        assertThat(names(data)).containsExactly("LOCK", "MEMBER", "raft");
        Identity self = new IdentityFile(data).read().orElseThrow();
        assertThat(self).isEqualTo(restored.identity());
        LogIdentity owner = new LogIdentity(self.cluster(), self.self());
        try (SegmentedLog log = SegmentedLog.open(data.resolve("raft"), owner, LogOptions.DEFAULT);
                SnapshotFiles snapshots = SnapshotFiles.open(log, SnapshotOptions.DEFAULT);
                KeyValueStore store = KeyValueStore.inMemory()) {
            assertThat(log.recovered().firstIndex()).isEqualTo(1_001);
            assertThat(log.recovered().lastIndex()).isEqualTo(1_000);
            assertThat(log.recovered().prevTerm()).isEqualTo(7);
            assertThat(log.recovered().hardState()).isEqualTo(new HardState(1_000_000_007, NodeId.NONE));
            SnapshotMeta snapshot = snapshots.newest().orElseThrow();
            assertThat(snapshot.index()).isEqualTo(1_000);
            assertThat(snapshot.term()).isEqualTo(7);
            assertThat(snapshot.membership()).isEqualTo(new MembershipAt(0, self.initial()));
            try (InputStream state = snapshots.open(snapshot)) {
                store.restore(snapshot.index(), snapshot.term(), state);
            }
            assertThat(store.revision()).isEqualTo(101).isEqualTo(store.compactRevision());
        }
    }

    @Test
    void aStaleListOfMembersIsRejectedUnlessItWasChosen() throws IOException {
        try (KeyValueStore store = KeyValueStore.inMemory()) {
            store.apply(1, 1, KvCommands.encode(new RecoveryRequest.Prepare(0, MEMBERS)));
            store.batchApplied(1, 1);
            Files.write(file, SampleBackup.of(store));
        }
        Path data = folder.resolve("n1");
        ServerConfig stale = config("n1", "t", data, MEMBERS.split(",", -1)[0]);

        assertThatThrownBy(() -> Restoration.run(new BackupFile(file), stale, new Restoration.Choices(false, false)))
                .hasMessageContaining("use on each member: --initial-cluster " + MEMBERS);
        assertThat(data).doesNotExist();
        assertThat(Restoration.run(new BackupFile(file), stale).warnings()).anyMatch(text -> text.contains(MEMBERS));
        assertThat(restore("n2", "t").warnings()).noneMatch(text -> text.contains(MEMBERS));
    }

    @Test
    void restoredMembersFormANewCluster() throws IOException {
        Identity first = restore("n1", "t").identity();
        Identity second = restore("n2", "t").identity();
        assertThat(second.cluster()).isEqualTo(first.cluster());
        assertThat(second.initial()).isEqualTo(first.initial());
        assertThat(first.initial().voters()).hasSize(3).contains(first.self(), second.self());
        Identity anew = Identity.ofFounder(config("n1", "t", folder.resolve("n1"), MEMBERS));
        assertThat(first.cluster()).isNotEqualTo(anew.cluster());
        assertThat(first.initial().voters())
                .doesNotContainAnyElementsOf(anew.initial().voters());
        assertThat(first.token()).isEqualTo("t");
        Identity other = Restoration.run(
                        new BackupFile(file), config("n1", "another", folder.resolve("other"), MEMBERS))
                .identity();
        assertThat(other.cluster()).isNotEqualTo(first.cluster());
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void rootGivesTheFilesToTheOwnerOfTheFolder() throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "needs root");
        Path data = Files.createDirectory(folder.resolve("n1"));
        Files.setAttribute(data, "unix:uid", 65_534);
        assertThat(restore("n1", "t").warnings()).isEmpty();
        try (Stream<Path> files = Files.walk(data)) {
            for (Path made : files.toList()) {
                assertThat(Files.getAttribute(made, "unix:uid")).as("%s", made).isEqualTo(65_534);
            }
        }
        assertThat(restore("n2", "t").warnings()).singleElement().asString().contains("chown -R");
    }

    @Test
    void noServerStartsAfterAnInterruptedRestore() throws IOException {
        Path data = folder.resolve("n1");
        Files.createDirectories(data.resolve(ServerConfig.RESTORING));
        try (DataOnDisk server = new DataOnDisk(config("n1", "t", data, MEMBERS))) {
            assertThatThrownBy(() -> server.identity(null)).hasMessageContaining("Repeat 'jangada snapshot restore'");
        }
        assertThat(restore("n1", "t").info().memory().indexBytes()).isBetween(100 * 148L, 100 * 200L);
    }

    @Test
    void dataBeyondThisHeapGetsAWarningWithASetting() {
        long limit = IndexMemory.ofThisProcess().limitBytes();
        assertThat(new MemoryNeed(limit - 1, 0).warnings()).isEmpty();
        assertThat(new MemoryNeed(limit, limit).warnings())
                .singleElement()
                .asString()
                .contains("reject writes", "JANGADA_MEMORY=")
                .doesNotContain("--mark-compacted");
        assertThat(new MemoryNeed(2 * limit, 0).warnings())
                .singleElement()
                .asString()
                .contains("not start", "--keep-revision");
    }

    @Test
    void anEmptyStoreCanBeRestored() throws IOException {
        Files.write(file, SampleBackup.ofKeys(0));
        Restoration.Restored restored = restore("n1", "t");
        assertThat(restored.info().header().revision()).isEqualTo(1);
        assertThat(folder.resolve("n1/raft")).isDirectory();
    }

    @Test
    void aNonEmptyFolderIsRejectedAndNotChanged() throws IOException {
        Path data = Files.createDirectory(folder.resolve("n1"));
        Files.writeString(data.resolve("letter"), "dear");
        assertThatThrownBy(() -> restore("n1", "t"))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("the data folder " + data + " (--data-dir) is not empty: it has letter");
        assertThat(names(data)).containsExactly("letter");
    }

    @Test
    void aFailedRestoreLeavesNothing() throws IOException {
        byte[] backup = SampleBackup.ofKeys(20_000);
        backup[backup.length - 1_000] ^= 1;
        Files.write(file, backup);
        assertThatThrownBy(() -> restore("n1", "t"))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("cannot restore the backup into")
                .hasMessageContaining("the backup " + file + " is damaged at offset");
        assertThat(folder.resolve("n1")).doesNotExist();

        Path empty = Files.createDirectory(folder.resolve("n2"));
        assertThatThrownBy(() -> restore("n2", "t")).isInstanceOf(StartException.class);
        assertThat(names(empty)).isEmpty();

        Files.write(file, Arrays.copyOf(backup, 10));
        assertThatThrownBy(() -> restore("n2", "t")).hasMessageContaining("damaged at offset 10");
        assertThat(names(empty)).isEmpty();

        Files.delete(file);
        assertThatThrownBy(() -> restore("n2", "t")).hasMessageContaining("there is no file " + file);
        assertThat(names(empty)).isEmpty();
    }

    @Test
    void theRemainsOfAKilledRestoreAreReplaced() throws IOException {
        Path left = Files.createDirectories(folder.resolve("n1/restoring.tmp/raft"));
        Files.write(left.resolve("0000000000000001.log"), new byte[100]);
        restore("n1", "t");
        assertThat(names(folder.resolve("n1"))).containsExactly("LOCK", "MEMBER", "raft");
    }

    @Test
    void aFolderInUseIsRejected() throws IOException {
        Path data = folder.resolve("n1");
        try (DataFolder used = DataFolder.open(data)) {
            assertThatThrownBy(() -> restore("n1", "t"))
                    .isInstanceOf(StartException.class)
                    .hasMessageContaining("is in use by another server");
            assertThat(used.path()).isEqualTo(data);
        }
        assertThat(names(data)).containsExactly("LOCK");
    }

    private Restoration.Restored restore(String name, String token) {
        return Restoration.run(new BackupFile(file), config(name, token, folder.resolve(name), MEMBERS));
    }

    private static ServerConfig config(String name, String token, Path data, String members) {
        Settings flags = new Settings();
        flags.put(Setting.NAME, name, "test");
        flags.put(Setting.DATA_DIR, data.toString(), "test");
        flags.put(Setting.INITIAL_CLUSTER, members, "test");
        flags.put(Setting.INITIAL_CLUSTER_TOKEN, token, "test");
        return ConfigReader.read(null, flags, Map.of());
    }

    private static List<String> names(Path in) throws IOException {
        try (Stream<Path> found = Files.list(in)) {
            return found.map(path -> path.getFileName().toString()).sorted().toList();
        }
    }
}
