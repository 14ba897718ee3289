package io.jangada.bench.run;

import io.jangada.bench.BenchFolder;
import io.jangada.bench.run.Contender.Kind;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code ./jangada bench}, which runs loads of {@link Workloads} and prints a {@link Report}. */
@Command(
        name = "jangada bench",
        sortOptions = false,
        usageHelpWidth = 120,
        description = {
            "Starts clusters on this machine, measures them, and prints one Markdown table.",
            "'jangada bench put' and 'jangada bench watch' measure a running cluster instead.%n"
        })
public final class Bench implements Callable<Integer> {
    /** The system property with the root of this checkout, set by the start script. */
    private static final String ROOT = "jangada.bench.root";

    private static final int MAX_NUMBER = 9_999;

    @Parameters(paramLabel = "LOAD", description = "Loads, or groups of loads (default: all except the group long).")
    private List<String> names = List.of();

    @Option(
            names = "--compare",
            paramLabel = "PEER",
            split = ",",
            description = "Also measures these peers, separated by commas: etcd, jraft, curator.")
    private List<String> peers = List.of();

    @Option(names = "--baseline", paramLabel = "CHECKOUT", description = "Also measures this built source tree.")
    private @Nullable Path baseline;

    @Option(names = "--rounds", paramLabel = "N", description = "Runs of each load (default: ${DEFAULT-VALUE}).")
    private int rounds = 3;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            description = "Duration of each measurement (default: ${DEFAULT-VALUE}). With 2, large data sets have a"
                    + " tenth of their size, and with 1 a hundredth.")
    private int seconds = 3;

    @Option(
            names = "--warm-up",
            paramLabel = "S",
            description = "Duration of the load before the first measurement (default: ${DEFAULT-VALUE}).")
    private int warmUp = 30;

    @Option(
            names = "--folder",
            paramLabel = "FOLDER",
            description = "A folder on the disk to measure (default: ${DEFAULT-VALUE}).")
    private Path folder = Path.of("target");

    @Spec
    private CommandSpec spec = CommandSpec.create();

    private final List<Workload> table;
    private final Report report = new Report();
    private final List<String> failures = new ArrayList<>();

    private Bench(List<Workload> table) {
        this.table = table;
    }

    public static void main(String[] args) {
        System.exit(commandLine(Workloads.all()).execute(args));
    }

    static CommandLine commandLine(List<Workload> table) {
        CommandLine line = new CommandLine(new Bench(table));
        line.getCommandSpec()
                .addOption(OptionSpec.builder("-h", "--help")
                        .usageHelp(true)
                        .description("Prints this help.")
                        .build())
                .usageMessage()
                .footer(list(table));
        line.setParameterExceptionHandler((problem, _) -> {
            line.getErr().println(problem.getMessage());
            return CommandLine.ExitCode.USAGE;
        });
        return line;
    }

    private static String list(List<Workload> table) {
        Map<String, String> groups = new LinkedHashMap<>();
        for (Workload load : table) {
            String others = load.others().isEmpty() ? "" : " " + new TreeSet<>(load.others());
            String row = "  %-22s%s%s\n".formatted(load.name(), load.description(), others);
            groups.merge(load.group(), row, String::concat);
        }
        StringBuilder text = new StringBuilder();
        groups.forEach((group, rows) -> text.append("\nGroup " + group + ":\n" + rows));
        return text.toString().replace("%", "%%").replace("\n", "%n");
    }

    @Override
    public Integer call() throws InterruptedException {
        requireRange("--rounds", rounds, 1);
        requireRange("--seconds", seconds, 1);
        requireRange("--warm-up", warmUp, 0);
        List<Workload> loads = select();
        List<Contender> systems = systems();
        String facts = facts(systems);
        // A server does not notice that the benchmark has ended.
        Thread cleaner =
                new Thread(() -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly));
        Runtime.getRuntime().addShutdownHook(cleaner);
        for (Workload load : loads) {
            List<Contender> turns = new ArrayList<>(systems);
            turns.removeIf(
                    system -> system.kind() != Kind.JANGADA && !load.others().contains(system.kind()));
            for (int round = 1; round <= rounds; round++) {
                for (Contender system : turns) {
                    run(load, system, round);
                }
                // The first system of a run also waits for Java to compile the clients in this process.
                Collections.rotate(turns, -1);
            }
        }
        Runtime.getRuntime().removeShutdownHook(cleaner);
        spec.commandLine().getOut().println(facts + "\n\n" + report.table());
        failures.forEach(spec.commandLine().getOut()::println);
        return failures.isEmpty() ? 0 : 1;
    }

    /** Runs a load once. The figures count only if it succeeds, because its last step may compare the members. */
    private void run(Workload load, Contender system, int round) throws InterruptedException {
        PrintWriter progress = spec.commandLine().getErr();
        String title = "Round " + round + " of " + load.name() + " on " + system.kind();
        progress.println(title);
        Map<Report.Row, Double> values = new LinkedHashMap<>();
        Figures figures = (row, unit, higherIsBetter, value) -> {
            values.put(new Report.Row(load.name(), row + ": " + unit, higherIsBetter), value);
            progress.println("  " + row + ": " + Report.text(value) + " " + unit);
        };
        try {
            Path own = BenchFolder.begin(folder.toAbsolutePath());
            try {
                Settings settings = new Settings(Duration.ofSeconds(seconds), Duration.ofSeconds(warmUp), own);
                load.body().run(system, settings, figures);
            } finally {
                BenchFolder.end(own);
            }
            values.forEach((row, value) -> report.add(row, system.kind(), round, value));
        } catch (IOException | RuntimeException e) {
            failures.add("* " + title + " has failed: "
                    + e.toString().lines().findFirst().orElseThrow());
            e.printStackTrace(progress);
            progress.flush();
        }
    }

    private List<Workload> select() {
        if (names.isEmpty()) {
            return table.stream()
                    .filter(load -> !load.group().equals(Workloads.LONG))
                    .toList();
        }
        Set<Workload> selected = new LinkedHashSet<>();
        for (String name : names) {
            List<Workload> found = table.stream()
                    .filter(load -> load.name().equals(name) || load.group().equals(name))
                    .toList();
            if (found.isEmpty()) {
                throw invalid("There is no load or group '" + name + "'. 'jangada bench --help' lists them.");
            }
            selected.addAll(found);
        }
        return List.copyOf(selected);
    }

    private List<Contender> systems() {
        Path root = Path.of(System.getProperty(ROOT, "")).toAbsolutePath();
        Set<Contender> systems = new LinkedHashSet<>(List.of(new Contender(Kind.JANGADA, root)));
        if (baseline != null) {
            systems.add(new Contender(Kind.BASELINE, baseline.toAbsolutePath()));
        }
        for (String peer : peers) {
            Kind kind = Stream.of(Kind.ETCD, Kind.JRAFT, Kind.CURATOR)
                    .filter(known -> known.toString().equals(peer))
                    .findFirst()
                    .orElseThrow(() -> invalid("There is no peer '" + peer + "'. Use etcd, jraft or curator."));
            systems.add(new Contender(kind, root));
        }
        return List.copyOf(systems);
    }

    /** Describes the run. Also checks the folder and the systems, so that a mistake shows before any measurement. */
    private String facts(List<Contender> systems) throws InterruptedException {
        try {
            BenchFolder.end(BenchFolder.begin(folder));
            StringBuilder facts = new StringBuilder(String.format(
                    Locale.ROOT,
                    "%d cores, %s, Java %s, file system %s. Medians of --rounds %d, with --seconds %d --warm-up %d.%n"
                            + "A ratio above 1 means that Jangada is better.",
                    Runtime.getRuntime().availableProcessors(),
                    System.getProperty("os.name"),
                    System.getProperty("java.version"),
                    Files.getFileStore(folder).type(),
                    rounds,
                    seconds,
                    warmUp));
            for (Contender system : systems) {
                system.libraryClassPath();
                if (system.kind() == Kind.BASELINE) {
                    facts.append(" The baseline is " + system.checkout() + ".");
                } else if (system.kind() == Kind.ETCD) {
                    facts.append(" " + system.server().version() + ".");
                }
            }
            return facts.toString();
        } catch (IOException | UncheckedIOException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
    }

    private void requireRange(String option, int value, int min) {
        if (value < min || value > MAX_NUMBER) {
            throw invalid(option + " is " + value + ". Use a number from " + min + " to " + MAX_NUMBER + ".");
        }
    }

    private ParameterException invalid(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
