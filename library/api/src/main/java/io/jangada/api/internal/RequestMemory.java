package io.jangada.api.internal;

import io.jangada.api.error.OverloadedException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory for the requests in progress of one session or remote client. All of them share an eighth of the heap.
 * Each stops when it has as much as remains free, so a stalled group leaves memory for the others. Thread-safe.
 */
public final class RequestMemory {
    /** Only their number limits smaller requests, so large ones never block the renewal of a lease. */
    private static final int SMALL_BYTES = 4_096;

    private static final long OVERHEAD_BYTES = 512;
    private static final long LIMIT_BYTES = Runtime.getRuntime().maxMemory() / 8;
    private static final AtomicLong FREE_BYTES = new AtomicLong(LIMIT_BYTES);

    private final AtomicLong ownBytes = new AtomicLong();

    /** Returns the bytes to reserve for a request. The number of waiting requests has no other limit. */
    public static long costOf(int length, boolean waits) {
        return waits ? length + OVERHEAD_BYTES : length > SMALL_BYTES ? length : 0;
    }

    /** Reserves the bytes of a request, and returns whether they were available. */
    public boolean reserve(long bytes) {
        if (bytes > 0 && ownBytes.getAndAdd(bytes) >= FREE_BYTES.getAndAdd(-bytes)) {
            release(bytes);
            return false;
        }
        return true;
    }

    public void release(long bytes) {
        if (bytes > 0) {
            ownBytes.addAndGet(-bytes);
            FREE_BYTES.addAndGet(bytes);
        }
    }

    public OverloadedException rejection() {
        return new OverloadedException("The requests in progress have " + ownBytes + " bytes, and all sessions of this"
                + " process share " + LIMIT_BYTES + ". Wait until one completes, or raise the heap size (-Xmx)");
    }
}
