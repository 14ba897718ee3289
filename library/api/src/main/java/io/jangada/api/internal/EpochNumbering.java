package io.jangada.api.internal;

/** A state machine whose counters continue at another number than the first index of an epoch. */
public interface EpochNumbering {
    /**
     * Returns the number that all members get in {@code epochStarted} for the epoch with this start. Only the leader
     * calls this, and the log carries the result, so members of different releases agree. Thread-safe and fast.
     */
    long numberOfEpoch(long start);
}
