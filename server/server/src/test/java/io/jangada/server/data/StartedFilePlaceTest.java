package io.jangada.server.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.config.ConfigReader;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.Setting;
import io.jangada.server.config.Settings;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the default place of the {@link StartedFile}. */
class StartedFilePlaceTest {
    /** Such a file would protect nothing, and keep a restore out of the folder. */
    @Test
    void itIsInTheHomeUnlessThatIsTheDataFolder(@TempDir Path folder) {
        Settings settings = new Settings();
        settings.put(Setting.DATA_DIR, folder.resolve("data").toString(), "test");
        ServerConfig config = ConfigReader.read(null, settings, Map.of());
        for (Path home : new Path[] {folder, folder.resolve("data")}) {
            StartedFile.of(config, Map.of("HOME", home.toString()))
                    .orElseThrow()
                    .create(config);
        }
        assertThat(folder.resolve(".local/state/jangada")).isNotEmptyDirectory();
        assertThat(folder.resolve("data")).doesNotExist();
    }
}
