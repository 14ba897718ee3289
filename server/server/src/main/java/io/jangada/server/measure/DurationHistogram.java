package io.jangada.server.measure;

import java.util.Arrays;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;

/** Counts durations in fixed buckets, without locks or allocations. Thread-safe. */
public final class DurationHistogram {
    private final long[] limitsNanos;
    private final LongAdder[] buckets;
    private final LongAdder sumNanos = new LongAdder();

    private DurationHistogram(long... limitsMicros) {
        this.limitsNanos =
                Arrays.stream(limitsMicros).map(micros -> micros * 1_000).toArray();
        this.buckets = new LongAdder[limitsNanos.length + 1];
        Arrays.setAll(buckets, bucket -> new LongAdder());
    }

    /** Creates a histogram with etcd's buckets for calls, 5 ms to 10 s, and three shorter ones. */
    public static DurationHistogram forCalls() {
        return new DurationHistogram(
                500,
                1_000,
                2_500,
                5_000,
                10_000,
                25_000,
                50_000,
                100_000,
                250_000,
                500_000,
                1_000_000,
                2_500_000,
                5_000_000,
                10_000_000);
    }

    /** Creates a histogram with etcd's buckets for disks, 1 ms to 8 s, and three shorter ones. */
    public static DurationHistogram forDisks() {
        return doubling(125, 17);
    }

    /** Creates a histogram with etcd's buckets for round trips, 0.1 ms to 3 s. */
    public static DurationHistogram forRoundTrips() {
        return doubling(100, 16);
    }

    private static DurationHistogram doubling(long firstMicros, int count) {
        return new DurationHistogram(
                LongStream.range(0, count).map(bucket -> firstMicros << bucket).toArray());
    }

    public void record(long nanos) {
        int bucket = 0;
        while (bucket < limitsNanos.length && nanos > limitsNanos[bucket]) {
            bucket++;
        }
        buckets[bucket].increment();
        sumNanos.add(nanos);
    }

    /** Returns all durations so far. */
    public DurationCounts counts() {
        return new DurationCounts(
                Arrays.stream(limitsNanos).boxed().toList(),
                Arrays.stream(buckets).map(LongAdder::sum).toList(),
                sumNanos.sum());
    }
}
