package io.jangada.verify.library;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.verify.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the jars that {@code ./jangada} runs. */
final class PackagedServerTest {

    /** The tar files, the Debian package and the image have exactly these libraries. */
    @ParameterizedTest
    @ValueSource(strings = {"server", "cli"})
    void allLibrariesExistWithoutTheTestkitAndTheLabs(String module) throws IOException {
        Path jar = jarOf(module);
        assertThat(libraries(jar))
                .hasSizeGreaterThan(10)
                .allMatch(library -> Files.isRegularFile(jar.resolveSibling(library)))
                .noneMatch(library -> library.contains("testkit") || library.contains("jangada-labs"));
    }

    /** Netty's BOM gives native code the scope {@code runtime}, even if only a dependency of tests needs it. */
    @ParameterizedTest
    @ValueSource(strings = {"server", "cli"})
    void epollIsTheOnlyNativeCodeOfNetty(String module) throws IOException {
        assertThat(libraries(jarOf(module)))
                .noneMatch(library -> library.matches(".*netty.*(dns|kqueue|tcnative|io_uring).*"))
                .filteredOn(library -> library.matches(".*-(linux|osx|windows)-.*"))
                .hasSize(2)
                .allMatch(library -> library.startsWith("lib/netty-transport-native-epoll-"));
    }

    private static Path jarOf(String module) throws IOException {
        try (Stream<Path> files = Files.list(SourceTree.root().resolve("server/" + module + "/target"))) {
            return files.filter(file -> file.getFileName().toString().matches("jangada-.*(\\d|SNAPSHOT)\\.jar"))
                    .findFirst()
                    .orElseThrow(() ->
                            new IllegalStateException(module + " is not packaged. Run mvn verify, not mvn test."));
        }
    }

    private static List<String> libraries(Path jar) throws IOException {
        try (JarFile file = new JarFile(jar.toFile())) {
            String libraries = file.getManifest().getMainAttributes().getValue(Attributes.Name.CLASS_PATH);
            return List.of(libraries.split(" ", -1));
        }
    }
}
