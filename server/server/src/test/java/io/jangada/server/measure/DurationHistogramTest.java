package io.jangada.server.measure;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests the buckets and quantiles of durations. */
class DurationHistogramTest {

    @Test
    void aBucketIncludesItsLimit() {
        DurationHistogram histogram = DurationHistogram.forCalls();
        LongStream.of(500_000, 500_001, 11_000_000_000L).forEach(histogram::record);
        assertThat(histogram.counts().buckets()).startsWith(1L, 1L, 0L).endsWith(0L, 1L);
        assertThat(histogram.counts().sumNanos()).isEqualTo(11_001_000_001L);
        assertThat(histogram.counts().quantileNanos(1)).isEqualTo(10_000_000_000L);
    }

    @Test
    void aQuantileOfAnIntervalIgnoresEarlierDurations() {
        DurationHistogram histogram = DurationHistogram.forDisks();
        histogram.record(1_000_000_000);
        DurationCounts before = histogram.counts();
        assertThat(before.since(before).quantileNanos(0.99)).isZero();
        histogram.record(3_000_000);
        assertThat(histogram.counts().since(before).quantileNanos(0.5)).isEqualTo(3_000_000);
    }
}
