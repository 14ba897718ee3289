package io.jangada.server.measure;

import io.grpc.Status;
import java.util.Arrays;
import java.util.concurrent.atomic.LongAdder;

/** The counters of the calls of one gRPC method. Thread-safe. */
public final class MethodCounts {
    private final LongAdder started = new LongAdder();
    private final LongAdder[] ended = new LongAdder[Status.Code.values().length];
    private final DurationHistogram durations = DurationHistogram.forCalls();

    MethodCounts() {
        Arrays.setAll(ended, code -> new LongAdder());
    }

    /** Counts a new call, and returns the current {@link System#nanoTime}. */
    public long begin() {
        started.increment();
        return System.nanoTime();
    }

    /** Counts the end of a call. Call this once for each result of {@link #begin}. */
    public void end(Status.Code code, long beginNanos) {
        durations.record(System.nanoTime() - beginNanos);
        ended[code.value()].increment();
    }

    public long started() {
        return started.sum();
    }

    public long ended(Status.Code code) {
        return ended[code.value()].sum();
    }

    /** Returns the number of calls in progress. */
    public long open() {
        long all = Arrays.stream(ended).mapToLong(LongAdder::sum).sum();
        return started() - all;
    }

    public DurationCounts durations() {
        return durations.counts();
    }
}
