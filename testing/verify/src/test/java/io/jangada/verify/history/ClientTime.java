package io.jangada.verify.history;

/** Runs the actions of clients one after the other, in virtual or in real time. */
interface ClientTime {
    /** Returns the current time in nanoseconds. */
    long now();

    /** Runs an action after this delay. Can be called by any thread. */
    void after(long delayNanos, Runnable action);
}
