package io.jangada.labs.trace;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Records the events of one run, up to a limit. Later events are only counted. Thread-safe.
 *
 * <p>The recorder keeps the first events, because the later ones cannot be understood without them.
 */
public final class TraceRecorder implements LabTrace {
    /** The default limit. This number of events takes about 60 MB of memory and gives a page of about 25 MB. */
    public static final int LIMIT = 400_000;

    private final int limit;
    private final List<TraceEvent> events = new ArrayList<>();
    private long dropped;

    /** Creates a recorder for at most {@value #LIMIT} events. */
    public TraceRecorder() {
        this(LIMIT);
    }

    /** Creates a recorder for at most this number of events, which must be positive. */
    public TraceRecorder(int limit) {
        if (limit < 1) {
            throw new IllegalArgumentException(
                    "a limit of " + limit + " events records nothing; use LabTrace.NONE for that");
        }
        this.limit = limit;
    }

    @Override
    public boolean isOn() {
        return true;
    }

    @Override
    public synchronized void record(TraceEvent event) {
        if (events.size() < limit) {
            events.add(event);
        } else {
            dropped++;
        }
    }

    /**
     * Returns the events recorded so far in order of time. Events with the same time are in the order of their
     * recording.
     */
    public synchronized List<TraceEvent> events() {
        List<TraceEvent> sorted = new ArrayList<>(events);
        sorted.sort(Comparator.comparingLong(TraceEvent::atNanos));
        return List.copyOf(sorted);
    }

    /** Returns the number of events that came after the limit and were not kept. */
    public synchronized long dropped() {
        return dropped;
    }
}
