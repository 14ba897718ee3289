package io.jangada.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.server.config.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The folder of a local cluster keeps its data unless it is reset, and folders of other programs are never changed. */
class DevFolderTest {
    private final Path temp;

    DevFolderTest(@TempDir Path temp) {
        this.temp = temp;
    }

    @Test
    void dataIsDeletedOnlyOnRequest() throws IOException {
        Path folder = temp.resolve("jangada-data");
        new DevFolder(folder).prepare(false);
        Path data = Files.createDirectories(folder.resolve("n1/data/raft")).resolve("segment");
        Files.writeString(data, "x");

        new DevFolder(folder).prepare(false);
        assertThat(data).hasContent("x");
        new DevFolder(folder).prepare(true);
        try (Stream<Path> left = Files.list(folder)) {
            assertThat(left).containsExactly(folder.resolve("JANGADA-DEV"));
        }
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void theFolderIsPrivate() throws IOException {
        Path folder = temp.resolve("jangada-data");
        for (int run = 0; run < 2; run++) {
            new DevFolder(folder).prepare(false);
            assertThat(Files.getPosixFilePermissions(folder)).isEqualTo(PosixFilePermissions.fromString("rwx------"));
            Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
    }

    @Test
    void aForeignFolderIsNeverChanged() throws IOException {
        Path thesis = Files.writeString(temp.resolve("thesis.txt"), "years of work");
        for (boolean fresh : new boolean[] {false, true}) {
            assertThatThrownBy(() -> new DevFolder(temp).prepare(fresh))
                    .isInstanceOf(StartException.class)
                    .hasMessageContaining(temp.toString())
                    .hasMessageContaining("Nothing was changed")
                    .hasMessageContaining("--data-dir");
        }
        assertThat(thesis).hasContent("years of work");
    }

    @Test
    void aFileIsRejected() throws IOException {
        Path file = Files.writeString(temp.resolve("file"), "x");
        assertThatThrownBy(() -> new DevFolder(file).prepare(true)).hasMessageContaining("is not a folder");
        assertThat(file).hasContent("x");
    }

    @Test
    void anEmptyFolderMayBeUsed() {
        new DevFolder(temp).prepare(true);
        assertThat(temp.resolve("JANGADA-DEV")).exists();
    }
}
