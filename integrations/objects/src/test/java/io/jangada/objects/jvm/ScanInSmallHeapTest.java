package io.jangada.objects.jvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.LocalNetwork;
import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.Query;
import io.jangada.objects.Replicated;
import io.jangada.objects.Table;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Decoded rows are several times as large as their JSON, so a state within its limit may not fit the heap. */
@Timeout(180)
@Tag("release")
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
    public static void main(String[] arguments) throws Exception {
        try (Replicated<Library> library = builder(arguments[0]).start()) {
            for (int number = 0; number < 110; number++) {
                library.execute(new Add(number)).join();
            }
            System.out.println(
                    library.execute(new Scan()).handle((done, why) -> why).join());
            System.out.println(sixteen(library, state -> List.copyOf(state.books.values())));
            System.out.println(
                    "fitting: " + sixteen(library, state -> firstBooks(state).size()));
            System.out.println(
                    "paged: " + library.read(ScanInSmallHeapTest::lines).join());
        }
        CountDownLatch whole = new CountDownLatch(1);
        CountDownLatch rows = new CountDownLatch(110);
        try (Replicated<Library> library = builder(arguments[0])
                .onRowChange(state -> state.books, (number, book) -> rows.countDown())
                .onChange(state -> {
                    if (state.books.values().stream().mapToInt(List::size).sum() == 550_000) {
                        whole.countDown();
                    }
                })
                .start()) {
            rows.await();
            whole.await();
            System.out.println(
                    "listeners: " + library.read(state -> state.books.size()).join());
        }
    }

    private static Replicated.Builder<Library> builder(String folder) {
        return Replicated.transactional(Library::new)
                .commands(Add.class, Scan.class)
                .commandTimeLimit(Duration.ofSeconds(30))
                .options(options -> options.withDeadline(Duration.ofMinutes(2)))
                .directory(Path.of(folder, "member"))
                .node(node -> node.self(1, "127.0.0.1:10001").network(new LocalNetwork()));
    }

    /** Returns nearly as many rows as a query can hold. */
    private static List<List<String>> firstBooks(Library library) {
        return library.books.values().stream().limit(38).toList();
    }

    private static int lines(Library library) {
        int lines = 0;
        for (Map<Integer, List<String>> page : Table.pages(library.books)) {
            lines += page.values().stream().mapToInt(List::size).sum();
        }
        return lines;
    }

    /** Runs a query on all threads, and returns the distinct results and failures. */
    private static List<String> sixteen(Replicated<Library> library, Query<Library, Object> query) {
        List<CompletableFuture<String>> all = Stream.generate(
                        () -> library.read(query).handle((result, why) -> String.valueOf(why == null ? result : why)))
                .limit(16)
                .toList();
        return all.stream().map(CompletableFuture::join).distinct().toList();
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
            assertThat(output)
                    .content()
                    .contains("several commands", "Table.pages", "fitting: [38]", "paged: 550000", "listeners: 110");
        } finally {
            process.destroyForcibly().waitFor();
        }
    }
}
