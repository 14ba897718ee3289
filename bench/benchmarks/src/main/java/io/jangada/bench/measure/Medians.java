package io.jangada.bench.measure;

import io.jangada.bench.report.Table;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Computes medians of repetitions. */
public final class Medians {
    private Medians() {}

    /**
     * Returns the median of a value of all elements, which is the mean of the two middle values of an even number.
     *
     * @throws IllegalArgumentException if there is no element
     */
    public static <T> double of(Collection<T> all, ToDoubleFunction<T> value) {
        if (all.isEmpty()) {
            throw new IllegalArgumentException("there is no median of no values");
        }
        double[] sorted = all.stream().mapToDouble(value).sorted().toArray();
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }

    /** Returns the median of the values that are not null, or null if there is none. */
    public static <T> @Nullable Double ofKnown(Collection<T> all, Function<T, @Nullable Double> value) {
        List<Double> known = all.stream()
                .flatMap(element -> Stream.ofNullable(value.apply(element)))
                .toList();
        return known.isEmpty() ? null : of(known, Double::doubleValue);
    }

    /** Merges tables with the same rows. Fractions are medians. Integers are maxima, so a rare event stays visible. */
    public static Table ofTables(List<Table> rounds) {
        Table first = rounds.get(0);
        List<List<@Nullable Object>> rows = new ArrayList<>();
        for (int row = 0; row < first.rows().size(); row++) {
            int index = row;
            rows.add(
                    ofRows(rounds.stream().map(table -> table.rows().get(index)).toList()));
        }
        return new Table(first.title(), first.explanation(), first.columns(), rows);
    }

    /** Merges the repetitions of one row, like {@link #ofTables}. */
    public static List<@Nullable Object> ofRows(List<List<@Nullable Object>> rounds) {
        List<@Nullable Object> cells = new ArrayList<>();
        for (int column = 0; column < rounds.get(0).size(); column++) {
            cells.add(ofCell(rounds, column));
        }
        return cells;
    }

    private static @Nullable Object ofCell(List<List<@Nullable Object>> rounds, int column) {
        List<Object> values = rounds.stream()
                .flatMap(row -> Stream.ofNullable(row.get(column)))
                .toList();
        Object first = values.isEmpty() ? null : values.get(0);
        if (first instanceof Integer) {
            return values.stream().mapToInt(Integer.class::cast).max().orElseThrow();
        }
        return first instanceof Double ? of(values, Double.class::cast) : first;
    }
}
