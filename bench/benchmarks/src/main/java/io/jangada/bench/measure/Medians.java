package io.jangada.bench.measure;

import java.util.Collection;
import java.util.function.ToDoubleFunction;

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
}
