package io.jangada.cli.bench;

import org.HdrHistogram.Histogram;

/** The measured events of one connection. Thread-safe. */
final class Delays {
    private static final long MAX_NANOS = 60_000_000_000L;

    private final long firstMeasured;
    private final Histogram nanos = newHistogram();
    private long misplaced;

    /** Creates an object that measures the updates from this number on. */
    Delays(long firstMeasured) {
        this.firstMeasured = firstMeasured;
    }

    static Histogram newHistogram() {
        return new Histogram(MAX_NANOS, 2);
    }

    /** Records events that were received at this time. */
    synchronized void add(Events events, long nowNanos) {
        for (int event = 0; event < events.count(); event++) {
            if (events.number(event) >= firstMeasured) {
                nanos.recordValue(Math.max(0, Math.min(MAX_NANOS, nowNanos - events.dueNanos(event))));
            }
        }
    }

    /** Records that an event did not follow the previous one of its watch. */
    synchronized void addMisplaced() {
        misplaced++;
    }

    synchronized long misplaced() {
        return misplaced;
    }

    synchronized long count() {
        return nanos.getTotalCount();
    }

    synchronized void addTo(Histogram all) {
        all.add(nanos);
    }
}
