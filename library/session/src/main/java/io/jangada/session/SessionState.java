package io.jangada.session;

import java.util.Arrays;

/**
 * The state of one session: the time of its last use, and the results that its client has not acknowledged.
 *
 * <p>The results are in two arrays in the order of their sequence numbers. This saves memory, because a group can have
 * many sessions and most have at most one result. A session without results shares empty arrays.
 */
final class SessionState {
    /** The memory for a result in addition to its bytes: its sequence number, reference and array header. */
    static final int RESULT_OVERHEAD_BYTES = 32;

    private static final long[] NO_SEQUENCES = {};
    private static final byte[][] NO_RESULTS = {};

    private long lastUsedMillis;
    private long acknowledged;
    private long[] sequences = NO_SEQUENCES;
    private byte[][] results = NO_RESULTS;
    private int count;

    SessionState(long lastUsedMillis, long acknowledged) {
        this.lastUsedMillis = lastUsedMillis;
        this.acknowledged = acknowledged;
    }

    long lastUsedMillis() {
        return lastUsedMillis;
    }

    void usedAt(long logTimeMillis) {
        lastUsedMillis = logTimeMillis;
    }

    /** Returns the sequence number up to which the client needs no results. */
    long acknowledged() {
        return acknowledged;
    }

    /** Returns the number of stored results. */
    int count() {
        return count;
    }

    /** Returns the position of the result with this sequence number, or a negative number if there is none. */
    int find(long sequence) {
        return Arrays.binarySearch(sequences, 0, count, sequence);
    }

    long sequenceAt(int position) {
        return sequences[position];
    }

    byte[] resultAt(int position) {
        return results[position];
    }

    /** Stores a result. Its sequence number must be new. It is usually the highest, so that nothing is moved. */
    void store(long sequence, byte[] result) {
        if (count == sequences.length) {
            int capacity = count == 0 ? 1 : Math.addExact(count, count);
            sequences = Arrays.copyOf(sequences, capacity);
            results = Arrays.copyOf(results, capacity);
        }
        int position = -find(sequence) - 1;
        System.arraycopy(sequences, position, sequences, position + 1, count - position);
        System.arraycopy(results, position, results, position + 1, count - position);
        sequences[position] = sequence;
        results[position] = result;
        count++;
    }

    /**
     * Removes the results up to a sequence number and returns their size in bytes. Does nothing if a higher number was
     * acknowledged before.
     */
    long acknowledge(long upTo) {
        if (upTo <= acknowledged) {
            return 0;
        }
        acknowledged = upTo;
        int removed = 0;
        long freed = 0;
        while (removed < count && sequences[removed] <= upTo) {
            freed += costOf(results[removed]);
            removed++;
        }
        if (removed == count) {
            sequences = NO_SEQUENCES;
            results = NO_RESULTS;
        } else if (removed > 0) {
            sequences = Arrays.copyOfRange(sequences, removed, count);
            results = Arrays.copyOfRange(results, removed, count);
        }
        count -= removed;
        return freed;
    }

    long cost() {
        long cost = 0;
        for (int position = 0; position < count; position++) {
            cost += costOf(results[position]);
        }
        return cost;
    }

    static long costOf(byte[] result) {
        return (long) RESULT_OVERHEAD_BYTES + result.length;
    }

    /** Returns a copy that later commands do not change. It shares the arrays of the results, which are immutable. */
    SessionState copy() {
        SessionState copy = new SessionState(lastUsedMillis, acknowledged);
        if (count > 0) {
            copy.sequences = Arrays.copyOf(sequences, count);
            copy.results = Arrays.copyOf(results, count);
            copy.count = count;
        }
        return copy;
    }
}
