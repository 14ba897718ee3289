package io.jangada.core.model;

/**
 * The state of a disk that hangs: writes neither complete nor fail.
 *
 * @param forNanos the time since the last progress; 0 if the disk works
 * @param waitingWrites the number of writes that wait
 */
public record DiskStall(long forNanos, long waitingWrites) {
    public static final DiskStall NONE = new DiskStall(0, 0);

    /** Returns whether the disk hangs. */
    public boolean isThere() {
        return forNanos > 0;
    }
}
