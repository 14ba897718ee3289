package io.jangada.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.server.config.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class DevCertificatesTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    private final Path temp;

    DevCertificatesTest(@TempDir Path temp) {
        this.temp = temp;
    }

    @Test
    void certificatesAreKeptAtARestart() throws IOException {
        Path folder = temp.resolve("certs");
        DevCertificates certificates = new DevCertificates(folder);
        certificates.prepare(NODES);
        assertThat(certificates.clientOptions())
                .filteredOn(option -> !option.startsWith("--"))
                .hasSize(3)
                .allMatch(file -> Files.exists(Path.of(file)));
        assertThat(certificates.serverFlags("n3"))
                .filteredOn(option -> !option.startsWith("--"))
                .hasSize(6)
                .allMatch(file -> Files.exists(Path.of(file)));
        byte[] authority = Files.readAllBytes(folder.resolve("ca.crt"));

        certificates.prepare(NODES);
        assertThat(folder.resolve("ca.crt")).hasBinaryContent(authority);
        try (Stream<Path> all = Files.list(temp)) {
            assertThat(all).containsExactly(folder);
        }
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void aFolderThatCannotBeWrittenIsReported() {
        assertThatThrownBy(() -> new DevCertificates(temp.resolve("missing/certs")).prepare(NODES))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("missing/certs")
                .hasMessageContaining("--data-dir");
    }
}
