package io.jangada.server.measure;

import java.util.List;
import java.util.stream.IntStream;

/**
 * The content of a {@link DurationHistogram} at one moment.
 *
 * @param limitsNanos the longest duration of each bucket but the last
 * @param buckets the number of durations in each bucket
 */
public record DurationCounts(List<Long> limitsNanos, List<Long> buckets, long sumNanos) {

    /** Returns the number of durations. */
    public long count() {
        return buckets.stream().mapToLong(Long::longValue).sum();
    }

    /** Returns the number of durations above the limit of a bucket. */
    public long countAbove(long limitNanos) {
        return IntStream.range(0, limitsNanos.size())
                .filter(bucket -> limitsNanos.get(bucket) >= limitNanos)
                .mapToLong(bucket -> buckets.get(bucket + 1))
                .sum();
    }

    /** Returns the durations of this and another histogram with the same buckets. */
    public DurationCounts plus(DurationCounts other) {
        return combine(other, 1);
    }

    /** Returns the durations that were recorded after an earlier content of the same histogram. */
    public DurationCounts since(DurationCounts earlier) {
        return combine(earlier, -1);
    }

    private DurationCounts combine(DurationCounts other, int sign) {
        List<Long> sums = IntStream.range(0, buckets.size())
                .mapToObj(bucket -> buckets.get(bucket) + sign * other.buckets.get(bucket))
                .toList();
        return new DurationCounts(limitsNanos, sums, sumNanos + sign * other.sumNanos);
    }

    /** Estimates a quantile from 0 to 1, as Prometheus does. Returns 0 if there are no durations. */
    public long quantileNanos(double quantile) {
        double rank = quantile * count();
        long lower = 0;
        for (int bucket = 0; bucket < limitsNanos.size(); bucket++) {
            long inside = buckets.get(bucket);
            if (rank <= inside) {
                return inside == 0 ? lower : lower + Math.round((limitsNanos.get(bucket) - lower) * rank / inside);
            }
            rank -= inside;
            lower = limitsNanos.get(bucket);
        }
        return lower;
    }
}
