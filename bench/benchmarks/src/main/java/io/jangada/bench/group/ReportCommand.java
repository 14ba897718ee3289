package io.jangada.bench.group;

import io.jangada.bench.BenchOptions;
import io.jangada.bench.report.HtmlReport;
import io.jangada.bench.report.JsonReport;
import io.jangada.bench.report.MarkdownReport;
import io.jangada.bench.report.Report;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** A benchmark that starts nodes and writes a {@link Report}. */
abstract class ReportCommand extends BenchOptions {
    @Option(
            names = "--heap",
            paramLabel = "MIB",
            description = "Largest heap of each Java node (default: 512 for libraries, 2048 with --groups;"
                    + " servers keep their own).")
    private @Nullable Integer heapMebibytes;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description = "Load before a library is measured (default: 15, or 70 in a comparison of libraries).")
    private @Nullable Integer warmUpSeconds;

    @Option(names = "--json", paramLabel = "FILE", description = "Also writes the results as JSON.")
    private @Nullable Path json;

    @Option(names = "--html", paramLabel = "FILE", description = "Also writes the results as a web page with charts.")
    private @Nullable Path html;

    private final List<String> failures = new ArrayList<>();

    ReportCommand(int rounds, int seconds) {
        super(rounds, seconds);
    }

    /** Runs all measurements. */
    abstract Report measure() throws IOException, InterruptedException;

    @Override
    public final Integer call() throws IOException, InterruptedException {
        requireWritable("--json", json);
        requireWritable("--html", html);
        Report report = measure();
        System.out.print(MarkdownReport.of(report));
        if (json != null) {
            Files.writeString(json, JsonReport.of(report));
        }
        if (html != null) {
            Files.writeString(html, HtmlReport.of(report));
        }
        return failures.isEmpty() ? 0 : 1;
    }

    final Optional<Integer> heapMebibytes() {
        return Optional.ofNullable(heapMebibytes).map(value -> positive("--heap", value));
    }

    int libraryHeapMebibytes() {
        return heapMebibytes().orElse(Library.DEFAULT_HEAP_MEBIBYTES);
    }

    final int warmUpSeconds(boolean otherLibraries) {
        return positive("--warm-up", Objects.requireNonNullElse(warmUpSeconds, otherLibraries ? 70 : 15));
    }

    /** Runs one measurement. Its failure goes into the report and does not end the others. */
    final void attempt(int round, String name, Attempt attempt) throws InterruptedException {
        System.err.println("Round " + round + " of " + rounds() + ": " + name);
        try {
            attempt.run();
        } catch (IOException | IllegalStateException | CompletionException e) {
            failures.add("Round " + round + " of " + name + " has failed: " + e.getMessage());
            System.err.println(failures.get(failures.size() - 1));
        }
    }

    /** Returns sentences about the machine, the method and the failures. */
    final List<String> facts(String method) throws IOException {
        List<String> facts = new ArrayList<>(List.of(
                "Machine: " + Runtime.getRuntime().availableProcessors() + " cores, " + System.getProperty("os.name")
                        + " " + System.getProperty("os.version") + ", Java " + System.getProperty("java.version")
                        + ", file system " + Files.getFileStore(folder()).type(),
                "Each node is a process on this machine. The nodes of libraries have heaps of " + libraryHeapMebibytes()
                        + " MiB, and they create the load.",
                method,
                "The figures are medians. Rounds: " + rounds() + ". A closed loop lasts " + seconds() + " s.",
                "Each trial starts with empty folders, and fails if its nodes end with different data."));
        facts.addAll(failures);
        return facts;
    }

    /** One measurement. */
    interface Attempt {
        void run() throws IOException, InterruptedException;
    }

    /** Finds a mistake in the path before the measurement instead of after it. */
    private void requireWritable(String option, @Nullable Path file) {
        if (file == null) {
            return;
        }
        Path folder = file.toAbsolutePath().getParent();
        if (Files.isDirectory(file) || folder == null || !Files.isWritable(folder)) {
            throw invalid(option + " is " + file + ", which cannot be written; name a file in an existing folder");
        }
    }
}
