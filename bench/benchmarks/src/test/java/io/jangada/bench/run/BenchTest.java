package io.jangada.bench.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.jangada.bench.BenchFolder;
import io.jangada.bench.run.Contender.Kind;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class BenchTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private final List<String> runs = new ArrayList<>();

    @TempDir
    private Path folder;

    /** Starts a process that ignores its input, as a server does, and prints its id. */
    static final class Waiting {
        public static void main(String[] args) {
            Workload waiting = new Workload("waiting", "short", "", Set.of(), (_, _, _) -> {
                Process server = new ProcessBuilder("sleep", "600").start();
                System.out.println(server.pid());
                server.waitFor();
            });
            Bench.commandLine(List.of(waiting)).execute(args);
        }
    }

    @Test
    @Tag("process")
    void aTerminatedBenchmarkEndsItsServers() throws IOException {
        assumeFalse(OS.WINDOWS.isCurrentOs(), "needs SIGTERM");
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classes = System.getProperty("java.class.path");
        Process benchmark =
                new ProcessBuilder(java, "-cp", classes, Waiting.class.getName(), "--folder=" + folder).start();
        long id = Long.parseLong(benchmark.inputReader().lines().findFirst().orElseThrow());
        ProcessHandle server = ProcessHandle.of(id).orElseThrow();
        try {
            benchmark.destroy();

            assertThat(server.onExit()).succeedsWithin(Duration.ofMinutes(1));
            assertThat(benchmark.onExit()).succeedsWithin(Duration.ofMinutes(1));
        } finally {
            server.destroyForcibly();
        }
    }

    @Test
    void systemsTakeTurnsInTheLoadsThatTheySupport() throws IOException {
        Files.createFile(
                Files.createDirectories(folder.resolve("bench/others/target")).resolve("jangada-1.jar"));
        System.setProperty("jangada.bench.root", folder.toString());
        try {
            assertThat(run("short", "--compare=jraft", "--rounds=2")).isZero();
        } finally {
            System.clearProperty("jangada.bench.root");
        }

        assertThat(runs).containsExactly("a jangada", "a jraft", "a jraft", "a jangada", "b jangada", "b jangada");
        assertThat(out.toString()).contains("| a | put: ms | 2.00 | 2.00 | 1.00 |", "| b | put: ms | 2.00 | – | – |");
    }

    @Test
    void aFailedLoadHasNoFiguresAndStopsNoOther() {
        assertThat(run("--rounds=1")).isOne();

        assertThat(runs).containsExactly("broken jangada", "a jangada", "b jangada");
        assertThat(out.toString())
                .contains("| b |", "Round 1 of broken on jangada has failed", "the nodes differ")
                .doesNotContain("| broken |");
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void mistakesAreReportedBeforeTheFirstLoad() {
        assertThat(List.of(
                        run("a", "typo"),
                        run("--compare=ratis"),
                        run("--seconds=0"),
                        run("--baseline=" + folder.resolve("missing"))))
                .containsOnly(2);

        assertThat(runs).isEmpty();
        assertThat(err.toString()).contains("'typo'", "'ratis'", "--seconds is 0", "mvn package");
    }

    @Test
    void anUnusableFolderIsNamed() throws IOException {
        Path file = Files.createFile(folder.resolve("file"));

        assertThatThrownBy(() -> BenchFolder.begin(file)).hasMessageContainingAll(file.toString(), "--folder");
    }

    @Test
    void ratiosAreMediansOfTheRoundsAndAboveOneIfJangadaIsBetter() {
        Report report = new Report();
        double[] own = {10, 20, 90};
        double[] other = {5, 40, 30};
        for (int round = 0; round < own.length; round++) {
            for (Report.Row row : List.of(new Report.Row("a", "rate", true), new Report.Row("a", "time", false))) {
                report.add(row, Kind.JANGADA, round, own[round]);
                report.add(row, Kind.ETCD, round, other[round]);
            }
        }

        assertThat(report.table()).isEqualTo("""
                | load | figure | Jangada | etcd | ratio to etcd |
                |---|---|---:|---:|---:|
                | a | rate | 20.0 | 30.0 | 2.00 |
                | a | time | 20.0 | 30.0 | 0.50 |
                """);
    }

    /** The start script passes {@code put} and {@code watch} to the command line of the product. */
    @Test
    void eachNameSelectsOneLoadOrOneGroup() {
        List<Workload> loads = Workloads.all();
        Stream<String> groups = loads.stream().map(Workload::group).distinct();

        assertThat(Stream.concat(loads.stream().map(Workload::name), groups))
                .doesNotHaveDuplicates()
                .doesNotContain("put", "watch");
    }

    private int run(String... args) {
        List<Workload> table =
                List.of(load("broken", "other"), load("a", "short", Kind.JRAFT), load("b", "short"), load("c", "long"));
        return Bench.commandLine(table)
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(Stream.concat(Stream.of(args), Stream.of("--folder=" + folder))
                        .toArray(String[]::new));
    }

    private Workload load(String name, String group, Kind... others) {
        return new Workload(name, group, "", Set.of(others), (system, _, figures) -> {
            runs.add(name + " " + system.kind());
            figures.lower("put", "ms", 2);
            if (name.equals("broken")) {
                throw new IOException("the nodes differ");
            }
        });
    }
}
