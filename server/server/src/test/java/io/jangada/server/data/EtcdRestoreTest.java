package io.jangada.server.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.server.cluster.Identity;
import io.jangada.server.config.ConfigReader;
import io.jangada.server.config.Setting;
import io.jangada.server.config.Settings;
import io.jangada.server.etcdfile.SampleEtcdFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens data folders that etcd's tool has restored. */
class EtcdRestoreTest {
    private static final List<String> PEERS = List.of("http://127.0.0.1:1", "http://127.0.0.1:2");

    private final Path folder;

    EtcdRestoreTest(@TempDir Path folder) throws IOException {
        this.folder = folder.resolve("n1");
        SampleEtcdFolder.restored(this.folder, 0, PEERS, "v");
    }

    private static Identity start(Path folder, String name, Map<Setting, String> more) throws IOException {
        Settings flags = new Settings();
        flags.put(Setting.NAME, name, "test");
        flags.put(Setting.DATA_DIR, folder.toString(), "test");
        more.forEach((setting, value) -> flags.put(setting, value, "test"));
        try (DataOnDisk data = new DataOnDisk(ConfigReader.read(null, flags, Map.of()))) {
            return data.identity(null);
        }
    }

    private Identity start() throws IOException {
        return start(folder, "n1", Map.of());
    }

    @Test
    void onlyMembersWithTheSameBackupFormOneCluster() throws IOException {
        byte[] database = Files.readAllBytes(folder.resolve("member/snap/db"));
        Identity first = start();
        assertThat(folder.resolve("member.imported/snap/db")).hasBinaryContent(database);
        assertThat(first.initial().members()).hasSize(2);
        for (String value : List.of("v", "w")) {
            Path other = folder.resolveSibling(value);
            SampleEtcdFolder.restored(other, 1, PEERS, value);
            Identity second = start(other, "n2", Map.of(Setting.INITIAL_CLUSTER, "stale=http://127.0.0.1:9"));
            assertThat(second.cluster().equals(first.cluster())).isEqualTo(value.equals("v"));
        }
    }

    /** Undoes the last steps of an import, one more in each round. */
    @Test
    void theNextStartCompletesAnInterruptedImport() throws IOException {
        Identity identity = start();
        List<String> moved = List.of("MEMBER", "raft", "member.imported");
        for (int undone = 0; undone <= moved.size(); undone++) {
            Path staging = Files.createDirectory(folder.resolve("restoring.tmp"));
            for (String name : moved.subList(0, undone)) {
                Files.move(folder.resolve(name), name.contains(".") ? folder.resolve("member") : staging.resolve(name));
            }
            assertThat(start()).isEqualTo(identity);
            assertThat(folder.toFile().list()).containsAll(moved).doesNotContain("member", "restoring.tmp");
        }
    }

    @Test
    void aLaterRestoreBesideTheDataOfTheServerIsNotIgnored() throws IOException {
        Identity first = start();
        SampleEtcdFolder.restored(folder, 0, PEERS, "w");
        assertThatThrownBy(this::start).hasMessageContaining("move all other files away");
        Files.move(folder.resolve("raft"), folder.resolveSibling("raft"));
        Files.delete(folder.resolve("MEMBER"));
        assertThat(start().cluster()).isNotEqualTo(first.cluster());
        assertThat(folder.toFile().list()).contains("member.imported", "member.imported-2");
    }

    @Test
    void theLogCanBeInTheWalDir() throws IOException {
        Path log = Files.move(folder.resolve("member/wal"), folder.resolveSibling("wal"));
        assertThatThrownBy(this::start).hasMessageContaining("contains data of etcd");
        assertThat(start(folder, "n1", Map.of(Setting.WAL_DIR, log.toString())).name())
                .isEqualTo("n1");
        assertThat(log).isDirectoryContaining("glob:**.wal");
    }
}
