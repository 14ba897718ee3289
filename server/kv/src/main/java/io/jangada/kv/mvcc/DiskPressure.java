package io.jangada.kv.mvcc;

/**
 * A flag that tells the store that its disk is nearly full, and an action that runs after disk space was freed.
 * Thread-safe.
 */
public final class DiskPressure {
    private volatile boolean high;
    private volatile Runnable whenReclaimed = () -> {};

    public void setHigh(boolean isHigh) {
        high = isHigh;
    }

    public boolean isHigh() {
        return high;
    }

    public void whenReclaimed(Runnable action) {
        whenReclaimed = action;
    }

    void reclaimed() {
        whenReclaimed.run();
    }
}
