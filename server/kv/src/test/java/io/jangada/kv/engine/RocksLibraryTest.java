package io.jangada.kv.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.internal.DurableFiles;
import io.jangada.api.internal.FolderTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that loading the native library leaves no files. A process can load it only once, so each test starts a
 * process.
 */
class RocksLibraryTest {
    private final Path folder;

    RocksLibraryTest(@TempDir Path folder) {
        this.folder = folder;
    }

    /** A process that opens the store in the folder and halts without any cleanup, as if it were killed. */
    static final class OpenAndHalt {
        private OpenAndHalt() {}

        public static void main(String[] args) throws IOException {
            RocksEngine engine = RocksEngine.open(Path.of(args[0]));
            Runtime.getRuntime().halt(engine.sizeBytes() < 0 ? 1 : 0);
        }
    }

    private void openAndHalt(Path temporary) throws IOException, InterruptedException {
        Process child = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Djava.io.tmpdir=" + temporary,
                        "-cp",
                        System.getProperty("java.class.path"),
                        OpenAndHalt.class.getName(),
                        folder.resolve("kv").toString())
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
    void noFolderForTemporaryFilesIsNeeded() throws IOException, InterruptedException {
        openAndHalt(folder.resolve("missing"));
        assertThat(folder.resolve("kv").resolve("db-00000001")).isDirectory();
    }
}
