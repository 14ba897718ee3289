package io.jangada.bench.report;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Results in rows.
 *
 * @param explanation what the columns mean, where their names do not say it
 * @param rows a value for each column: a text, a number, or null if it was not measured
 */
public record Table(String title, String explanation, List<String> columns, List<List<@Nullable Object>> rows) {

    /** Returns whether a column has only numbers. */
    boolean isNumeric(int column) {
        return rows.stream()
                .map(row -> row.get(column))
                .filter(Objects::nonNull)
                .allMatch(Number.class::isInstance);
    }

    /** Returns the text of a value. Numbers below 100 have three significant digits, larger ones are rounded. */
    public static String text(@Nullable Object value) {
        if (value == null) {
            return "–";
        }
        if (!(value instanceof Number number)) {
            return value.toString();
        }
        double amount = number.doubleValue();
        if (value instanceof Integer || amount >= 99.95) {
            return String.format(Locale.ROOT, "%,.0f", amount);
        }
        return String.format(Locale.ROOT, amount >= 9.995 ? "%.1f" : "%.2f", amount);
    }
}
