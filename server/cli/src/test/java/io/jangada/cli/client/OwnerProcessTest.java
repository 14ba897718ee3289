package io.jangada.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs({OS.LINUX, OS.MAC})
@Timeout(120)
class OwnerProcessTest {
    @Test
    void aStoppedScriptEndsOnlyWithItsPrograms(@TempDir Path folder) throws Exception {
        Files.writeString(folder.resolve("job"), """
                trap 'sleep 0.3; : > stopped; exit' TERM
                : > started
                while [ -f job ]; do sleep 0.1; done
                """);
        OwnerProcess script = OwnerProcess.start(
                List.of("sh", "-c", "cd \"$FOLDER\"; sh job > output 2>&1; : > continued"),
                Map.of("FOLDER", folder.toString()),
                new Ownership(List.of(), 1, notice -> {}));
        while (!Files.exists(folder.resolve("started"))) {
            Thread.sleep(10);
        }

        new Thread(script::stop).start();
        script.onExit().get();

        assertThat(script.exitCode()).isNotZero();
        assertThat(folder.resolve("stopped")).exists();
        assertThat(folder.resolve("continued")).doesNotExist();
    }
}
