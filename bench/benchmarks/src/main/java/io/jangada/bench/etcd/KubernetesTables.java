package io.jangada.bench.etcd;

import io.jangada.bench.etcd.KubernetesRun.Results;
import io.jangada.bench.measure.Measured;
import io.jangada.bench.measure.Medians;
import io.jangada.bench.measure.Step;
import io.jangada.bench.report.Table;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Computes the tables of a report from the rounds of a {@link KubernetesRun}. Not thread-safe. */
public final class KubernetesTables {
    private final KubernetesRun run;
    private final Map<String, List<Results>> rounds = new LinkedHashMap<>();

    public KubernetesTables(KubernetesRun run) {
        this.run = run;
    }

    public void add(String system, Results results) {
        rounds.computeIfAbsent(system, _ -> new ArrayList<>()).add(results);
    }

    /** Returns the tables that have rows. */
    public List<Table> tables() {
        return Stream.of(Stream.of(loads(), threads()), steady().stream(), Stream.of(settings()))
                .flatMap(Function.identity())
                .filter(table -> !table.rows().isEmpty())
                .toList();
    }

    private Table loads() {
        List<List<@Nullable Object>> rows = new ArrayList<>();
        for (KubernetesLoad load : run.loads()) {
            ToDoubleFunction<Measured> rate = measured -> measured.result().perSecond();
            ToDoubleFunction<Measured> cpu = measured -> micros(measured.cpu(), measured);
            for (String system : rounds.keySet()) {
                rows.add(Arrays.asList(
                        load.part.toString(),
                        load.clients,
                        system,
                        median(system, load, rate),
                        ratio(median(system, load, rate), median(ServerProgram.ETCD, load, rate)),
                        median(system, load, cpu),
                        ratio(median(ServerProgram.ETCD, load, cpu), median(system, load, cpu)),
                        median(system, load, measured -> micros(measured.clientCpu(), measured)),
                        median(system, load, measured -> measured.result().median()),
                        median(system, load, measured -> measured.result().p99())));
            }
        }
        String explanation = String.format(
                Locale.ROOT,
                "Three members have %,d keys with values of %,d bytes, half of each compressible. One connection sends"
                        + " the requests to the leader, after a warm-up of %d s. CPU time is that of all members for"
                        + " one request, or for one whole list. %s",
                run.keys(),
                run.valueBytes(),
                run.warmUpSeconds(),
                Step.COMPACTION);
        return new Table(
                "Requests of Kubernetes",
                explanation,
                List.of(
                        "load",
                        "in progress",
                        "system",
                        "per second",
                        "rate / etcd's",
                        "CPU µs",
                        "etcd's CPU / CPU",
                        "client CPU µs",
                        "p50 µs",
                        "p99 µs"),
                rows);
    }

    private Table threads() {
        List<List<@Nullable Object>> rows = new ArrayList<>();
        rounds.forEach((system, all) -> {
            ToDoubleFunction<String> leader =
                    name -> Medians.of(all, round -> round.leaderThreads().getOrDefault(name, 0.0));
            ToDoubleFunction<String> followers =
                    name -> Medians.of(all, round -> round.followerThreads().getOrDefault(name, 0.0));
            ToDoubleFunction<String> sum = name -> leader.applyAsDouble(name) + followers.applyAsDouble(name);
            all.stream()
                    .flatMap(round -> Stream.of(round.leaderThreads(), round.followerThreads()))
                    .flatMap(threads -> threads.keySet().stream())
                    .distinct()
                    .sorted(Comparator.comparingDouble(sum).reversed())
                    .forEach(name -> rows.add(List.of(
                            system,
                            name,
                            leader.applyAsDouble(name),
                            followers.applyAsDouble(name),
                            sum.applyAsDouble(name))));
        });
        return new Table(
                "CPU time of one update by thread",
                "The load is 'update'. Threads whose names differ only in a number share a row.",
                List.of("system", "thread", "leader µs", "both followers µs", "sum µs"),
                rows);
    }

    /** Returns one table with a row for each system, or no table. */
    private List<Table> steady() {
        List<Table> systems = rounds.values().stream()
                .map(all -> all.stream()
                        .flatMap(round -> Stream.ofNullable(round.steady()))
                        .toList())
                .filter(tables -> !tables.isEmpty())
                .map(Medians::ofTables)
                .toList();
        List<List<@Nullable Object>> rows = new ArrayList<>();
        systems.forEach(table -> rows.addAll(table.rows()));
        return systems.stream()
                .limit(1)
                .map(first -> new Table(first.title(), first.explanation(), first.columns(), rows))
                .toList();
    }

    private Table settings() {
        List<List<@Nullable Object>> rows = new ArrayList<>();
        rounds.forEach((system, all) -> rows.add(List.of(system, all.get(0).settings())));
        return new Table("Settings for the requests of Kubernetes", "", List.of("system", "settings"), rows);
    }

    /** Returns null if the system was not measured. */
    private @Nullable Double median(String system, KubernetesLoad load, ToDoubleFunction<Measured> figure) {
        List<Measured> all = rounds.getOrDefault(system, List.of()).stream()
                .flatMap(round -> Stream.ofNullable(round.loads().get(load)))
                .toList();
        return all.isEmpty() ? null : Medians.of(all, figure);
    }

    private static @Nullable Double ratio(@Nullable Double dividend, @Nullable Double divisor) {
        return dividend == null || divisor == null || divisor == 0 ? null : dividend / divisor;
    }

    private static double micros(Duration time, Measured measured) {
        return time.toNanos() / 1e3 / Math.max(1, measured.result().operations());
    }
}
