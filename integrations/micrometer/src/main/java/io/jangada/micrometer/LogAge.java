package io.jangada.micrometer;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Estimates the age of the first entry of a log from samples of its last index, because entries have no times. Entries
 * from before the first sample count from that sample. Thread-safe.
 */
final class LogAge {
    /** Samples are at least this part of the age apart, so that a year without compaction needs less than 2,000. */
    private static final int RESOLUTION = 100;

    private final Deque<Sample> samples = new ArrayDeque<>();

    private record Sample(long lastIndex, long nanos) {}

    synchronized void record(long firstIndex, long lastIndex, long nowNanos) {
        samples.removeIf(sample -> sample.lastIndex() < firstIndex || sample.lastIndex() > lastIndex);
        Sample latest = samples.peekLast();
        if (latest == null
                ? lastIndex >= firstIndex
                : lastIndex > latest.lastIndex() && nowNanos - latest.nanos() >= nanos(nowNanos) / RESOLUTION) {
            samples.add(new Sample(lastIndex, nowNanos));
        }
    }

    /** Returns the age, or 0 if the log is empty. */
    synchronized long nanos(long nowNanos) {
        return samples.isEmpty() ? 0 : nowNanos - samples.getFirst().nanos();
    }
}
