package io.jangada.bench.group;

import io.jangada.bench.measure.Figure;
import io.jangada.bench.measure.Load;
import io.jangada.bench.measure.Measured;
import io.jangada.bench.measure.Medians;
import io.jangada.bench.measure.Step;
import io.jangada.bench.measure.Step.Section;
import io.jangada.bench.measure.Trial;
import io.jangada.bench.report.Chart;
import io.jangada.bench.report.Chart.Curve;
import io.jangada.bench.report.Chart.Point;
import io.jangada.bench.report.Table;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Computes the tables and charts of a report from the trials of all systems. Not thread-safe. */
final class Comparison {
    private static final double MEBIBYTE = 1 << 20;

    /** The successful trials of each system, in the order of the report. */
    private final Map<String, List<Trial>> trials = new LinkedHashMap<>();

    private final List<MachineLimits> limits = new ArrayList<>();

    void addLimits(List<MachineLimits> measured) {
        limits.addAll(measured);
    }

    void add(String system, Trial trial) {
        trials.computeIfAbsent(system, _ -> new ArrayList<>()).add(trial);
    }

    List<Table> tables() {
        List<Table> tables = new ArrayList<>();
        steps().map(Step::section).distinct().forEach(section -> tables.add(table(section)));
        tables.add(limits());
        tables.add(resources());
        tables.add(settings());
        return tables;
    }

    List<Chart> charts() {
        if (steps(Section.OPEN_LOOP).findAny().isEmpty()) {
            return List.of();
        }
        return List.of(
                chart("Median latency at a constant rate", Load.Result::median),
                chart("Latency of the slowest 1 % at a constant rate", Load.Result::p99));
    }

    /** Returns the loads that at least one system has executed. */
    private Stream<Step> steps() {
        return trials.values().stream()
                .flatMap(List::stream)
                .flatMap(trial -> trial.steps().keySet().stream())
                .distinct();
    }

    private Stream<Step> steps(Section section) {
        return steps().filter(step -> step.section().equals(section));
    }

    /** Returns the results of a load for each system that has executed it. */
    private Map<String, List<Measured>> results(Step step) {
        Map<String, List<Measured>> results = new LinkedHashMap<>();
        trials.forEach((system, all) -> {
            List<Measured> measured = all.stream()
                    .flatMap(trial -> Stream.ofNullable(trial.steps().get(step)))
                    .toList();
            if (!measured.isEmpty()) {
                results.put(system, measured);
            }
        });
        return results;
    }

    private Table table(Section section) {
        List<String> columns = new ArrayList<>(section.columns());
        Set<Figure> figures = EnumSet.complementOf(EnumSet.of(Figure.RATE));
        figures.remove(section.equals(Section.SERVERS) ? Figure.COMPILER : Figure.CLIENT_CPU);
        columns.addAll(List.of("system", Figure.RATE.title, "times slower"));
        figures.forEach(figure -> columns.add(figure.title));
        List<List<@Nullable Object>> rows = new ArrayList<>();
        steps(section).forEach(step -> {
            Map<String, List<Measured>> results = results(step);
            double first = median(results.values().iterator().next(), Load.Result::perSecond);
            results.forEach((system, measured) -> {
                List<@Nullable Object> row = new ArrayList<>(step.labels());
                double perSecond = median(measured, Load.Result::perSecond);
                row.addAll(List.of(system, perSecond, first / perSecond));
                figures.forEach(figure -> row.add(Medians.ofKnown(measured, figure::of)));
                rows.add(row);
            });
        });
        return new Table(section.title(), section.explanation(), columns, rows);
    }

    private Table limits() {
        List<Measured> single = results(LibraryRun.SINGLE).get(Library.JANGADA.title());
        List<Measured> bulk = results(LibraryRun.BULK).get(Library.JANGADA.title());
        List<List<@Nullable Object>> rows = new ArrayList<>();
        limits.stream().collect(Collectors.groupingBy(MachineLimits::direct)).forEach((direct, all) -> {
            double sync = Medians.of(all, MachineLimits::syncMicros);
            double roundTrip = Medians.of(all, MachineLimits::roundTripMicros);
            double rate = Medians.of(all, MachineLimits::bytesPerSecond);
            double mostCommands = rate / Cluster.NODES / LibraryRun.LARGE;
            rows.add(Arrays.asList(
                    direct ? "direct" : "through the file cache",
                    sync,
                    roundTrip,
                    rate / 1e6,
                    single == null ? null : median(single, Load.Result::median) / (sync + roundTrip),
                    bulk == null ? null : 100 * median(bulk, Load.Result::perSecond) / mostCommands));
        });
        return new Table(
                "Limits of the machine",
                "Three threads overwrite their own files and sync after each small write, or after each MiB. The last"
                        + " columns compare Jangada with them: its p50 with one command in progress, and the bytes"
                        + " that its three nodes store with commands of 4 KiB.",
                List.of(
                        "writes",
                        "sync µs",
                        "round trip µs",
                        "sequential MB/s",
                        "p50 / (sync + round trip)",
                        "% of sequential"),
                rows);
    }

    private Table resources() {
        List<List<@Nullable Object>> rows = new ArrayList<>();
        trials.forEach((system, all) -> rows.add(Arrays.asList(
                system,
                Medians.ofKnown(all, Trial::syncsPerCommand),
                Medians.of(all, Trial::peakMebibytes),
                Medians.of(all, trial -> trial.diskBytes() / MEBIBYTE),
                Medians.of(all, trial -> (double) trial.diskBytes() / trial.commandBytes()),
                Medians.of(all, trial -> (double) trial.writtenBytes() / trial.commandBytes() / Cluster.NODES))));
        return new Table(
                "Durability and resources",
                "Syncs are the system calls that make files durable, counted with strace on all nodes while one command"
                        + " is in progress. A durable command needs at least 2, on a majority. Memory and disk are the"
                        + " sums of all nodes.",
                List.of(
                        "system",
                        "syncs per command",
                        "peak memory MiB",
                        "disk MiB",
                        "disk per byte of commands",
                        "written per byte and node"),
                rows);
    }

    private Table settings() {
        List<List<@Nullable Object>> rows = new ArrayList<>();
        trials.forEach((system, all) -> rows.add(List.of(system, all.get(0).settings())));
        return new Table("Settings", "", List.of("system", "settings"), rows);
    }

    private Chart chart(String title, ToDoubleFunction<Load.Result> latency) {
        Map<String, List<Point>> curves = new LinkedHashMap<>();
        steps(Section.OPEN_LOOP)
                .forEach(step -> results(step)
                        .forEach((system, measured) -> curves.computeIfAbsent(system, _ -> new ArrayList<>())
                                .add(new Point((Integer) step.labels().get(0), median(measured, latency)))));
        return new Chart(
                title,
                "rate in % of the system's peak",
                "µs",
                curves.entrySet().stream()
                        .map(curve -> new Curve(curve.getKey(), curve.getValue()))
                        .toList());
    }

    private static double median(List<Measured> all, ToDoubleFunction<Load.Result> value) {
        return Medians.of(all, measured -> value.applyAsDouble(measured.result()));
    }
}
