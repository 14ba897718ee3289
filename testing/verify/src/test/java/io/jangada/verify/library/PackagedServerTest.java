package io.jangada.verify.library;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.verify.process.ServerCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Test;

/** Checks the jar that {@code ./jangada server} runs. */
final class PackagedServerTest {

    @Test
    void allLibrariesExistWithoutTheTestkit() throws IOException {
        Path jar = ServerCommand.packagedServer()
                .orElseThrow(
                        () -> new IllegalStateException("The server is not packaged. Run mvn verify, not mvn test."));
        try (JarFile server = new JarFile(jar.toFile())) {
            String libraries = server.getManifest().getMainAttributes().getValue(Attributes.Name.CLASS_PATH);
            assertThat(List.of(libraries.split(" ", -1)))
                    .hasSizeGreaterThan(10)
                    .allMatch(library -> Files.isRegularFile(jar.resolveSibling(library)))
                    .noneMatch(library -> library.contains("testkit"));
        }
    }
}
