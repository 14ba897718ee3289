package io.jangada.kv.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.internal.DurableFiles;
import io.jangada.api.internal.FolderTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that loading the native library leaves no files. A process can load it only once, so each test starts a
 * process.
 */
@Tag("process")
class RocksLibraryTest {
    private final Path folder;

    RocksLibraryTest(@TempDir Path folder) {
        this.folder = folder;
    }

    /** A process that opens the store in the folder and halts without any cleanup, as if it were killed. */
    static final class OpenAndHalt {
        private OpenAndHalt() {}

        public static void main(String[] args) throws IOException {
            if (args[1].equals("install")) {
                InstalledLibrary.create();
            }
            RocksEngine engine = RocksEngine.open(Path.of(args[0]));
            if (!args[1].isEmpty()) {
                Files.write(Path.of(args[0] + ".maps"), Files.readAllBytes(Path.of("/proc/self/maps")));
            }
            Runtime.getRuntime().halt(engine.sizeBytes() < 0 ? 1 : 0);
        }
    }

    private void openAndHalt(Path temporary) throws IOException, InterruptedException {
        openAndHalt(temporary, "");
    }

    private void openAndHalt(Path temporary, String step) throws IOException, InterruptedException {
        Process child = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Djava.io.tmpdir=" + temporary,
                        "-D" + InstalledLibrary.PROPERTY + "=" + folder.resolve("installed"),
                        "-cp",
                        System.getProperty("java.class.path"),
                        OpenAndHalt.class.getName(),
                        folder.resolve("kv").toString(),
                        step)
                .inheritIO()
                .start();
        try {
            assertThat(child.waitFor(60, TimeUnit.SECONDS)).isTrue();
            assertThat(child.exitValue()).isZero();
        } finally {
            child.destroyForcibly();
        }
    }

    @Test
    void noFileRemains() throws IOException, InterruptedException {
        Path temporary = Files.createDirectory(folder.resolve("tmp"));
        Path abandoned = Files.createDirectories(folder.resolve("kv").resolve("library-1"));
        Files.writeString(abandoned.resolve("librocksdbjni.so"), "left by a process that was killed while it started");
        openAndHalt(temporary);
        // Windows cannot delete the loaded library.
        assertThat(FolderTree.list(temporary)).hasSize(DurableFiles.WINDOWS ? 1 : 0);
        try (Stream<Path> found = Files.list(folder.resolve("kv"))) {
            assertThat(found).containsExactly(folder.resolve("kv").resolve("db-00000001"));
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void anInstalledCopyIsLoadedOnlyIfItIsCompleteAndValid() throws IOException, InterruptedException {
        Path maps = folder.resolve("kv.maps");
        openAndHalt(folder, "install");
        Path copy = FolderTree.list(FolderTree.list(folder.resolve("installed")).get(0))
                .get(0);
        assertThat(maps).content().contains(copy.toString()).doesNotContain("library-jangada-");

        byte[] library = Files.readAllBytes(copy);
        for (byte[] damaged : List.of(Arrays.copyOf(library, library.length / 2), new byte[library.length])) {
            Files.write(copy, damaged);
            openAndHalt(folder, "load");
            assertThat(maps).content().contains("library-jangada-");
        }
    }

    @Test
    void noFolderForTemporaryFilesIsNeeded() throws IOException, InterruptedException {
        openAndHalt(folder.resolve("missing"));
        assertThat(folder.resolve("kv").resolve("db-00000001")).isDirectory();
    }
}
