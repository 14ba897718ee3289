package io.jangada.bench.run;

import io.jangada.bench.measure.Medians;
import io.jangada.bench.run.Contender.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** Collects the figures of all rounds, and formats them as one Markdown table. Not thread-safe. */
final class Report {
    private static final String MISSING = "–";

    /** The values of each row, by system and by round. */
    private final Map<Row, Map<Kind, Map<Integer, Double>>> rows = new LinkedHashMap<>();

    record Row(String load, String figure, boolean higherIsBetter) {}

    void add(Row row, Kind system, int round, double value) {
        if (Double.isFinite(value)) {
            rows.computeIfAbsent(row, _ -> new EnumMap<>(Kind.class))
                    .computeIfAbsent(system, _ -> new HashMap<>())
                    .put(round, value);
        }
    }

    /** Returns the table, with two columns for each of the other systems that has a figure. */
    String table() {
        List<Kind> others = Stream.of(Kind.values())
                .filter(kind -> kind != Kind.JANGADA)
                .filter(kind -> rows.values().stream().anyMatch(systems -> systems.containsKey(kind)))
                .toList();
        List<String> header = new ArrayList<>(List.of("load", "figure", "Jangada"));
        others.forEach(kind -> header.add(kind.toString()));
        others.forEach(kind -> header.add("ratio to " + kind));
        StringBuilder table = new StringBuilder(line(header));
        table.append("|---|---|").repeat("---:|", header.size() - 2).append('\n');
        rows.forEach((row, systems) -> {
            Function<Kind, Map<Integer, Double>> rounds = kind -> systems.getOrDefault(kind, Map.of());
            Map<Integer, Double> own = rounds.apply(Kind.JANGADA);
            List<String> cells = new ArrayList<>(List.of(row.load(), row.figure(), median(own.values())));
            others.forEach(kind -> cells.add(median(rounds.apply(kind).values())));
            others.forEach(kind -> cells.add(median(ratios(row, own, rounds.apply(kind)))));
            table.append(line(cells));
        });
        return table.toString();
    }

    /** Compares only values of the same round, so that a change of the machine's speed affects both. */
    private static List<Double> ratios(Row row, Map<Integer, Double> own, Map<Integer, Double> other) {
        List<Double> ratios = new ArrayList<>();
        own.forEach((round, value) -> {
            double theirs = other.getOrDefault(round, Double.NaN);
            ratios.add(row.higherIsBetter() ? value / theirs : theirs / value);
        });
        ratios.removeIf(ratio -> !Double.isFinite(ratio));
        return ratios;
    }

    private static String line(List<String> cells) {
        return "| " + String.join(" | ", cells) + " |\n";
    }

    private static String median(Collection<Double> values) {
        return values.isEmpty() ? MISSING : text(Medians.of(values, Double::doubleValue));
    }

    /** Formats a number with about three significant digits, or with all digits before the point. */
    static String text(double value) {
        String format = value == 0 || value >= 99.95 ? "%,.0f" : value >= 9.995 ? "%.1f" : "%.2f";
        return String.format(Locale.ROOT, value > 0 && value < 0.1 ? "%.3f" : format, value);
    }
}
