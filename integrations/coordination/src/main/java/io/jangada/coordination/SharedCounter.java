package io.jangada.coordination;

import io.jangada.coordination.state.EpochCounters;
import io.jangada.coordination.state.GroupAnswer;
import io.jangada.coordination.state.GroupRequest;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * A number that all instances share. It starts at 0, and each operation is linearizable and takes effect once.
 * Thread-safe. The methods fail as {@link Coordination} describes.
 */
public final class SharedCounter {
    private final Instance instance;
    private final String name;

    /** @param name starts with the kind, because schedules are counters too */
    SharedCounter(Instance instance, String name) {
        this.instance = instance;
        this.name = name;
    }

    /** Returns the value. */
    public long get() {
        return instance.query(new GroupRequest.GetCount(name)).number();
    }

    /** Adds a number, and returns the sum. If that exceeds a long, throws an {@link IllegalStateException}. */
    public long addAndGet(long delta) {
        return instance.command(new GroupRequest.Add(name, delta)).number();
    }

    /** Sets the value if it is the expected one, and returns whether it was. */
    public boolean compareAndSet(long expected, long value) {
        return instance.command(new GroupRequest.Swap(name, expected, value)).status() == GroupAnswer.Status.DONE;
    }

    /**
     * Returns a thread-safe source of ids, which are unique among all instances while the counter only grows. It takes
     * a block of ids with one request, so keep the source. The unused ids of a block are never handed out. Ids also
     * rise across restores and recoveries: they then need all 64 bits, and differ from the value of the counter.
     *
     * @param blockSize the number of ids in a block, at least 1
     */
    public LongSupplier ids(int blockSize) {
        if (blockSize < 1) {
            throw new IllegalArgumentException("blockSize is " + blockSize + "; it must be at least 1");
        }
        return new LongSupplier() {
            private long last;
            private int rest;
            private boolean isProtected;

            @Override
            public synchronized long getAsLong() {
                while (rest == 0) {
                    if (!isProtected) {
                        instance.command(EpochCounters.protect(name));
                    }
                    OptionalLong end = EpochCounters.lastId(instance.command(new GroupRequest.Add(name, blockSize)));
                    isProtected = end.isPresent();
                    last = end.orElse(0);
                    rest = isProtected ? blockSize : 0;
                }
                rest--;
                return last - rest;
            }
        };
    }
}
