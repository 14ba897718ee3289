package io.jangada.core.log;

import io.jangada.core.internal.Invariants;

/** A first-in, first-out queue of numbers. Unlike a queue of objects, it causes no work for the garbage collector. */
public final class LongQueue {
    private long[] ring = new long[4];
    private int first;
    private int size;

    public int size() {
        return size;
    }

    public void add(long value) {
        if (size == ring.length) {
            long[] larger = new long[2 * size];
            for (int i = 0; i < size; i++) {
                larger[i] = get(i);
            }
            ring = larger;
            first = 0;
        }
        ring[(first + size++) & (ring.length - 1)] = value;
    }

    /** Returns the number at this position, where 0 is the oldest. */
    public long get(int position) {
        Invariants.require(position < size, "a queue is read after its end");
        return ring[(first + position) & (ring.length - 1)];
    }

    /** Removes and returns the oldest number. */
    public long remove() {
        long oldest = get(0);
        first = (first + 1) & (ring.length - 1);
        size--;
        return oldest;
    }
}
