package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.config.ConfigReader;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.Setting;
import io.jangada.server.config.Settings;
import io.jangada.server.data.BackupFile;
import io.jangada.server.data.Restoration;
import io.jangada.server.data.SampleBackup;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests that other local users cannot read backups and data folders. */
@Timeout(120)
@EnabledOnOs({OS.LINUX, OS.MAC})
class PrivateDataTest {
    private final Path temp;

    PrivateDataTest(@TempDir Path temp) {
        this.temp = temp;
    }

    @Test
    void aBackupAndTheFolderThatIsRestoredFromItArePrivate() throws Exception {
        byte[] content = SampleBackup.ofKeys(100);
        BackupFile backup = new BackupFile(temp.resolve("backup"));
        Files.writeString(temp.resolve("backup.part"), "left by a crash");
        allowAll(temp.resolve("backup.part"));
        backup.save(() -> new ByteArrayInputStream(content), false);
        Restoration.run(backup, config());
        assertPrivate(temp);

        JangadaServer.start(config(), new IgnoredEvents()).close();
        assertThat(temp.resolve("servers/n1/kv")).isNotEmptyDirectory();
        assertPrivate(temp);
    }

    @Test
    void aFolderThatAllCanReadBecomesPrivateAtTheNextStart() throws Exception {
        JangadaServer.start(config(), new IgnoredEvents()).close();
        assertPrivate(temp);
        allowAll(config().dataDir());
        JangadaServer.start(config(), new IgnoredEvents()).close();
        assertPrivate(temp);
    }

    private ServerConfig config() {
        Settings settings = new Settings();
        settings.put(Setting.DATA_DIR, temp.resolve("servers/n1").toString(), "test");
        settings.put(Setting.LISTEN_CLIENT_URLS, "http://127.0.0.1:0", "test");
        settings.put(Setting.LISTEN_PEER_URLS, "http://127.0.0.1:0", "test");
        return ConfigReader.read(null, settings, Map.of());
    }

    private static void allowAll(Path tree) throws IOException {
        for (Path path : paths(tree)) {
            Files.setPosixFilePermissions(
                    path, PosixFilePermissions.fromString(Files.isDirectory(path) ? "rwxr-xr-x" : "rw-r--r--"));
        }
    }

    private static void assertPrivate(Path tree) throws IOException {
        for (Path path : paths(tree)) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
                    .as("%s", path)
                    .isEqualTo(Files.isDirectory(path) ? "rwx------" : "rw-------");
        }
    }

    private static List<Path> paths(Path tree) throws IOException {
        try (Stream<Path> paths = Files.walk(tree)) {
            return paths.toList();
        }
    }
}
