package io.jangada.server.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.internal.FolderTree;
import io.jangada.kv.engine.StoreDamage;
import io.jangada.server.cluster.Identity;
import io.jangada.server.config.ConfigReader;
import io.jangada.server.config.Setting;
import io.jangada.server.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the limits for the repairs of a server that restarts after each damage. */
class DamagedStoresTest {

    private final Path folder;

    DamagedStoresTest(@TempDir Path folder) {
        this.folder = folder;
    }

    private void startAndFindDamage() throws IOException {
        Settings settings = new Settings();
        settings.put(Setting.INITIAL_CLUSTER, "default=http://127.0.0.1:2380,other=http://127.0.0.1:2382", "test");
        try (DataFolder data = DataFolder.open(folder)) {
            new StoreRepair(data, Identity.ofFounder(ConfigReader.read(null, settings, Map.of())))
                    .open()
                    .close();
            StoreDamage.report(data.store(), "a checksum is wrong");
        }
    }

    private List<Path> kept() throws IOException {
        return FolderTree.list(folder.resolve("kv")).stream()
                .filter(path -> String.valueOf(path.getFileName()).startsWith("damaged-"))
                .sorted()
                .toList();
    }

    @Test
    void aRestartDoesNotResetTheLimit() throws IOException {
        for (int start = 0; start < 4; start++) {
            startAndFindDamage();
        }

        assertThatThrownBy(this::startAndFindDamage).hasMessageContaining("Replace the disk");
        assertThat(kept()).hasSize(3);

        for (Path store : kept()) {
            FolderTree.delete(store);
        }
        startAndFindDamage();
        assertThat(kept()).hasSize(1);
    }

    @Test
    void theFirstAndTheLastThreeStoresAreKept() throws IOException {
        for (int start = 0; start < 6; start++) {
            startAndFindDamage();
            for (Path store : kept()) {
                Instant earlier = Files.getLastModifiedTime(store).toInstant().minus(Duration.ofHours(2));
                Files.setLastModifiedTime(store, FileTime.from(earlier));
            }
        }

        assertThat(kept())
                .extracting(path -> String.valueOf(path.getFileName()).replace("damaged-db-00000001", ""))
                .containsExactly("", "-3", "-4", "-5");
    }
}
