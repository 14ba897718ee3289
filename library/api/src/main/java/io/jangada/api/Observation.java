package io.jangada.api;

/**
 * The registration of an observer with {@link RaftNode#observe}, or of a job with {@link RaftNode#whileLeading}.
 * Thread-safe.
 */
public interface Observation extends AutoCloseable {

    /** Returns the number of events that the observer has missed because it was too slow. */
    long droppedEvents();

    /** Removes the observer. An event that is being reported may still arrive. Later calls have no effect. */
    @Override
    void close();
}
