package io.jangada.bench.run;

import java.util.Locale;

/** Receives the figures of one run. The report has one row for each pair of name and unit, in the order of arrival. */
@FunctionalInterface
public interface Figures {
    void add(String row, String unit, boolean higherIsBetter, double value);

    /** Adds a figure of which more is better, such as a throughput. */
    default void higher(String row, String unit, double value) {
        add(row, unit, true, value);
    }

    /** Adds a figure of which less is better, such as a latency or a size. */
    default void lower(String row, String unit, double value) {
        add(row, unit, false, value);
    }

    /** Formats a number for the name of a row. */
    static String count(long number) {
        return String.format(Locale.ROOT, "%,d", number);
    }
}
