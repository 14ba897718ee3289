package io.jangada.api.spi;

/** A source of time. */
public interface Clock {

    /** The clock of this machine. */
    Clock SYSTEM = System::nanoTime;

    /** Returns the nanoseconds since an arbitrary but fixed time. The value never decreases. Thread-safe. */
    long nanoTime();

    /** Returns the milliseconds since 1970, which only the timers of a state machine need. Thread-safe. */
    default long epochMillis() {
        return System.currentTimeMillis();
    }
}
