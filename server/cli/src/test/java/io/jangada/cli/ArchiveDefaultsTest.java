package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.internal.FolderLock;
import io.jangada.server.config.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the commands that read an archive, without options that select anything. */
class ArchiveDefaultsTest {
    private final TestTerminal terminal = new TestTerminal();
    private final Path folder;
    private final String url;

    ArchiveDefaultsTest(@TempDir Path folder) {
        this.folder = folder;
        url = "file:" + folder.resolve("archive");
    }

    private TestCluster start(Path parent) throws Exception {
        return new TestCluster(parent, 1, null, Map.of(Setting.BACKUP_URL, url, Setting.BACKUP_INTERVAL, "200ms"));
    }

    private void archive(TestCluster cluster, String value) {
        terminal.succeeds("put", "--endpoints=" + cluster.endpoint(0), "key", value);
        terminal.succeeds("backup", "now", "--endpoints=" + cluster.endpoint(0));
    }

    @Test
    void afterADrillVerifyChecksBothHistoriesAndHistoryNeedsAChoice() throws Exception {
        String backup = folder.resolve("backup").toString();
        try (TestCluster cluster = start(folder)) {
            terminal.succeeds("snapshot", "save", "--endpoints=" + cluster.endpoint(0), backup);
            archive(cluster, "production");
        }
        Path drill = folder.resolve("drill");
        terminal.succeeds("snapshot", "restore", backup, "--name=n1", "--data-dir=" + drill.resolve("server-1"));
        try (TestCluster cluster = start(drill)) {
            archive(cluster, "drill");
        }

        terminal.succeeds("backup", "verify", url);
        assertThat(terminal.out.toString()).contains("restored is revision 2 ").containsPattern("revision \\d{13,14} ");
        assertThat(terminal.run("backup", "history", url, "key")).isOne();
        String choice = terminal.err.toString().replaceAll("(?s).*--timeline with one of: (\\S+).*", "$1");
        terminal.succeeds("backup", "history", url, "key", "--timeline=" + choice);
    }

    @Test
    void theNextCommandDeletesOnlyTheFoldersOfKilledCommands() throws Exception {
        try (TestCluster cluster = start(folder)) {
            archive(cluster, "secret");
        }
        Path temporary = folder.resolve("temporary");
        lockedStore(temporary.resolve("jangada-backup-1")).close();
        Files.createDirectory(temporary.resolve("jangada-backup-2"));
        lockedStore(temporary.resolve("jangada-backup-of-monday")).close();
        try (var _ = lockedStore(temporary.resolve("jangada-backup-3"))) {
            terminal.succeeds("backup", "verify", url, "--temp-dir=" + temporary);
        }

        assertThat(temporary.toFile().list())
                .containsExactlyInAnyOrder("jangada-backup-2", "jangada-backup-3", "jangada-backup-of-monday");
    }

    private static FolderLock lockedStore(Path store) throws IOException {
        Files.writeString(Files.createDirectories(store).resolve("keys"), "secret");
        return FolderLock.takeWithPid(store.resolve("LOCK"));
    }
}
