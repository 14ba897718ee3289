package io.jangada.api.spi;

/** A source of time. */
public interface Clock {

    /** The clock of this machine. */
    Clock SYSTEM = System::nanoTime;

    /** Returns the nanoseconds since an arbitrary but fixed time. The value never decreases. Thread-safe. */
    long nanoTime();

    /** Returns the milliseconds since 1970, from which the voters compute the time of the group. Thread-safe. */
    default long epochMillis() {
        return System.currentTimeMillis();
    }
}
