package io.jangada.objects.outcome;

import java.util.HashMap;
import java.util.Map;

/**
 * The memory budget of all queries of a member. Thread-safe.
 *
 * <p>The query that holds the most rows can always grow to the limit. The others share a quarter of the limit, and wait
 * if that is used. So the sum is bounded, no deadlock occurs, and no query fails because of the rows of another one.
 */
final class QueryMemory {
    /** The limit for the rows of one query. It also applies to all requests, and to all replaced rows. */
    final long limitBytes;

    /** Each query can use this much without waiting. */
    final long freeBytes;

    /** The bytes above {@link #freeBytes}, for each query that has some. */
    private final Map<QueryCall, Long> excess = new HashMap<>();

    private long requestBytes;

    QueryMemory(long limitBytes) {
        this.limitBytes = limitBytes;
        this.freeBytes = limitBytes / 128;
    }

    /** Reserves the bytes of a request if they fit, and returns whether they did. */
    synchronized boolean admit(long bytes) {
        boolean fits = requestBytes == 0 || requestBytes + bytes <= limitBytes;
        requestBytes += fits ? bytes : 0;
        return fits;
    }

    synchronized void release(long bytes) {
        requestBytes -= bytes;
    }

    /** Sets the size of the rows that a query holds. Waits until they fit, or until the query is over. */
    synchronized void use(QueryCall query, long bytes) throws InterruptedException {
        long wanted = Math.max(0, bytes - freeBytes);
        while (!query.isOver() && !fits(query, wanted)) {
            wait();
        }
        if (!query.isOver()) {
            Long previous = excess.put(query, wanted);
            if (previous != null && previous > wanted) {
                notifyAll();
            }
        }
    }

    private boolean fits(QueryCall query, long wanted) {
        long sum = wanted;
        long largest = wanted;
        for (Map.Entry<QueryCall, Long> each : excess.entrySet()) {
            if (!each.getKey().equals(query)) {
                sum += each.getValue();
                largest = Math.max(largest, each.getValue());
            }
        }
        return sum - largest <= limitBytes / 4;
    }

    /** Wakes the waiting threads, because a query is over. */
    synchronized void wake() {
        notifyAll();
    }

    /** Frees the rows of a query that is over. */
    synchronized void remove(QueryCall query) {
        excess.remove(query);
        notifyAll();
    }
}
