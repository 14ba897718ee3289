package io.jangada.bench.group;

import io.jangada.bench.measure.Medians;
import io.jangada.bench.report.Report;
import io.jangada.bench.report.Table;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code ./jangada bench scenarios}. */
@Command(
        name = "jangada bench scenarios",
        description =
                "Measures Jangada under overload, during disturbances, and at different sizes. Needs 15 GiB of disk.")
public final class ScenarioBench extends ReportCommand {
    private static final int MIN_SIZE = 10_000;

    @Parameters(paramLabel = "SCENARIO", description = "Any of ${COMPLETION-CANDIDATES} (default: all).")
    private Set<BenchScenario> scenarios = EnumSet.allOf(BenchScenario.class);

    @Option(
            names = "--outstanding",
            paramLabel = "N",
            defaultValue = "64",
            description = "Commands in progress during a disturbance (default: ${DEFAULT-VALUE}).")
    private int outstanding;

    @Option(
            names = "--size",
            paramLabel = "N",
            defaultValue = "50000000",
            description = "Entries of the longest log, and keys of the largest store if they fit into the heap"
                    + " (default: ${DEFAULT-VALUE}).")
    private int size;

    private ScenarioBench() {
        super(1, 3);
    }

    public static void main(String[] args) {
        run(new ScenarioBench(), args);
    }

    @Override
    Report measure() throws IOException, InterruptedException {
        if (size < MIN_SIZE) {
            throw invalid("--size is " + size + "; it must be at least " + MIN_SIZE);
        }
        ScenarioSetup setup = new ScenarioSetup(
                folder(),
                libraryHeapMebibytes(),
                warmUpSeconds(false),
                seconds(),
                positive("--outstanding", outstanding),
                size);
        Map<BenchScenario, List<Table>> tables = new EnumMap<>(BenchScenario.class);
        for (int round = 1; round <= rounds(); round++) {
            for (BenchScenario scenario : scenarios) {
                attempt(round, scenario.toString(), () -> {
                    Table table = scenario.run(setup);
                    tables.computeIfAbsent(scenario, _ -> new ArrayList<>()).add(table);
                });
            }
        }
        String method =
                "Unless a table differs, a cluster has three nodes and a command 256 bytes. Three nodes warm up for "
                        + setup.warmUpSeconds() + " s. Failures, retries and new terms are the maximum of all rounds.";
        return new Report(
                "Scenarios",
                facts(method),
                tables.values().stream().map(Medians::ofTables).toList(),
                List.of());
    }
}
