package io.jangada.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.openjdk.jmh.profile.GCProfiler;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;
import picocli.CommandLine.Command;

/**
 * The command {@code ./jangada bench log}, which compares the speed of the log with that of a plain file.
 *
 * <p>It writes batches to both alternately ({@link WriteTimes}) and prints the median of several rounds.
 */
@Command(
        name = "jangada bench log",
        description =
                "Compares the log with a plain file on a disk of this machine, and measures how long a start takes"
                        + " to read 1 GiB of log. Needs 2 GiB.")
public final class LogBench extends BenchOptions {
    private static final List<String> BENCHMARKS = List.of("fresh", "recycled");
    private static final List<String> SIZES = List.of("1", "64", "1024");
    private static final String ALLOCATION = "gc.alloc.rate.norm";

    private final PrintStream out = System.out;
    /** The results of all rounds by batch size, benchmark and quantity. */
    private final Map<String, List<Double>> measured = new TreeMap<>();

    private LogBench() {
        super(5, 2);
    }

    public static void main(String[] args) {
        run(new LogBench(), args);
    }

    @Override
    public Integer call() throws RunnerException, IOException {
        int rounds = rounds();
        out.println("Entries of " + LogBenchmark.ENTRY_BYTES + " bytes, a synchronisation after each batch, in "
                + folder() + "; " + rounds + " rounds");
        for (int round = 0; round < rounds; round++) {
            for (String size : SIZES) {
                for (String benchmark : BENCHMARKS) {
                    measure(benchmark, size);
                }
            }
            out.println("round " + (round + 1) + " of " + rounds + " done");
        }
        print();
        RecoveryBench.run(out, folder().toString());
        return 0;
    }

    private void measure(String benchmark, String size) throws RunnerException {
        ChainedOptionsBuilder options = new OptionsBuilder()
                .include(LogBenchmark.class.getName() + "." + benchmark + "$")
                .param("size", size)
                .forks(1)
                .warmupIterations(1)
                .warmupTime(TimeValue.seconds(1))
                .measurementIterations(1)
                .measurementTime(TimeValue.seconds(seconds()))
                .jvmArgsAppend(optionsOfFork())
                .addProfiler(GCProfiler.class)
                .verbosity(VerboseMode.SILENT);
        for (RunResult result : new Runner(options.build()).run()) {
            result.getSecondaryResults()
                    .forEach((name, value) -> measured.computeIfAbsent(
                                    key(benchmark, size, name), _ -> new ArrayList<>())
                            .add(value.getScore()));
        }
    }

    /**
     * Returns the JVM options for a measurement. {@code AlwaysPreTouch} is necessary because the operating system
     * allocates a heap page at the first write. That would slow down the whole measurement, mostly for the batches,
     * which belong to the benchmark and not to the log.
     */
    private String[] optionsOfFork() {
        return new String[] {
            "-Xms512m",
            "-Xmx512m",
            "-XX:+AlwaysPreTouch",
            "-XX:+UseSerialGC",
            "-D" + BenchFolder.PROPERTY + "=" + folder()
        };
    }

    private static String key(String benchmark, String size, String quantity) {
        return size + " " + benchmark + " " + quantity;
    }

    /** Returns the median of all rounds. */
    private double middle(String benchmark, String size, String quantity) {
        List<Double> sorted = new ArrayList<>(measured.getOrDefault(key(benchmark, size, quantity), List.of(0.0)));
        Collections.sort(sorted);
        return sorted.get(sorted.size() / 2);
    }

    private void print() {
        out.println();
        out.println("          |          |     median, us of a batch     |      mean, us of a batch      "
                + "| entries    | bytes allocated");
        out.println("  entries |          |     bare |      log |  share  |     bare |      log |  share  "
                + "| per second | per batch");
        for (String size : SIZES) {
            for (String benchmark : BENCHMARKS) {
                double bareMedian = middle(benchmark, size, "bareMedian");
                double logMedian = middle(benchmark, size, "logMedian");
                double bareMean = middle(benchmark, size, "bareMean");
                double logMean = middle(benchmark, size, "logMean");
                out.println(String.format(
                        Locale.ROOT,
                        "%9s | %-8s | %8.1f | %8.1f | %5.1f %% | %8.1f | %8.1f | %5.1f %% | %10.0f | %15.0f",
                        size,
                        benchmark,
                        bareMedian / 1e3,
                        logMedian / 1e3,
                        100 * bareMedian / logMedian,
                        bareMean / 1e3,
                        logMean / 1e3,
                        100 * bareMean / logMean,
                        Integer.parseInt(size) / logMean * 1e9,
                        middle(benchmark, size, ALLOCATION)));
            }
        }
    }
}
