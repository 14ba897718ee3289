package io.jangada.objects.jvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.LocalNetwork;
import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.Replicated;
import io.jangada.objects.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Decoded rows are several times as large as their JSON, so a state within its limit may not fit the heap. */
@Tag("release")
@Timeout(180)
final class ScanInSmallHeapTest {
    static final class Library {
        final Map<Integer, List<String>> books = new Table<>();
    }

    record Add(int number) implements Command<Library, Integer> {
        @Override
        public Integer applyTo(Library library, CommandContext context) {
            library.books.put(number, Collections.nCopies(5_000, "seventeen letters"));
            return library.books.size();
        }
    }

    record Scan() implements Command<Library, Boolean> {
        @Override
        public Boolean applyTo(Library library, CommandContext context) {
            return library.books.values().removeIf(List::isEmpty);
        }
    }

    /** Runs in a heap of 64 MB. */
    public static void main(String[] arguments) throws IOException {
        try (Replicated<Library> library = Replicated.transactional(Library::new)
                .commands(Add.class, Scan.class)
                .commandTimeLimit(Duration.ofSeconds(30))
                .directory(Path.of(arguments[0], "member"))
                .node(node -> node.self(1, "127.0.0.1:10001").network(new LocalNetwork()))
                .start()) {
            for (int number = 0; number < 150; number++) {
                library.execute(new Add(number)).join();
            }
            System.out.println(
                    library.execute(new Scan()).handle((done, why) -> why).join());
        }
    }

    @Test
    void scanIsRejectedBeforeMemoryRunsOut(@TempDir Path folder) throws Exception {
        Path output = folder.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx64m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-cp",
                        System.getProperty("java.class.path"),
                        ScanInSmallHeapTest.class.getName(),
                        folder.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor()).as(Files.readString(output)).isZero();
            assertThat(output).content().contains("Use a range of keys");
        } finally {
            process.destroyForcibly().waitFor();
        }
    }
}
