package io.jangada.bench;

import java.util.Arrays;
import org.openjdk.jmh.annotations.AuxCounters;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/**
 * The write times of the plain file and the log. Both are written alternately, so that changes in the speed of the disk
 * affect both equally.
 *
 * <p>The median shows the cost of a batch; the mean includes the cost of new segments.
 */
@State(Scope.Thread)
@AuxCounters(AuxCounters.Type.EVENTS)
public class WriteTimes {
    private static final int MAX_TURNS = 1 << 20;

    private final long[] bareNanos = new long[MAX_TURNS];
    private final long[] logNanos = new long[MAX_TURNS];
    private int count;

    @Setup(Level.Iteration)
    public void begin() {
        count = 0;
    }

    void took(long bare, long log) {
        if (count < MAX_TURNS) {
            bareNanos[count] = bare;
            logNanos[count] = log;
            count++;
        }
    }

    public double bareMedian() {
        return median(bareNanos);
    }

    public double logMedian() {
        return median(logNanos);
    }

    public double bareMean() {
        return Arrays.stream(bareNanos, 0, count).average().orElse(0);
    }

    public double logMean() {
        return Arrays.stream(logNanos, 0, count).average().orElse(0);
    }

    private double median(long[] nanos) {
        long[] sorted = Arrays.copyOf(nanos, count);
        Arrays.sort(sorted);
        return count == 0 ? 0 : sorted[count / 2];
    }
}
