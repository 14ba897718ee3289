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
    private static final byte[] RELEASED = {};

    private long lastUsedMillis;
    private long acknowledged;
    private long[] sequences = NO_SEQUENCES;
    private byte[][] results = NO_RESULTS;

    /** The index of the oldest result in the arrays. With it, an acknowledgement need not move the later results. */
    private int first;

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
        int index = Arrays.binarySearch(sequences, first, first + count, sequence);
        return index >= 0 ? index - first : index + first;
    }

    long sequenceAt(int position) {
        return sequences[first + position];
    }

    byte[] resultAt(int position) {
        return results[first + position];
    }

    /** Stores a result. Its sequence number must be new. It is usually the highest, so that nothing is moved. */
    void store(long sequence, byte[] result) {
        if (first + count == sequences.length) {
            resize(count == 0 ? 1 : Math.addExact(count, count));
        }
        int index = first - find(sequence) - 1;
        System.arraycopy(sequences, index, sequences, index + 1, first + count - index);
        System.arraycopy(results, index, results, index + 1, first + count - index);
        sequences[index] = sequence;
        results[index] = result;
        count++;
    }

    private void resize(int capacity) {
        sequences = capacity == 0 ? NO_SEQUENCES : Arrays.copyOfRange(sequences, first, first + capacity);
        results = capacity == 0 ? NO_RESULTS : Arrays.copyOfRange(results, first, first + capacity);
        first = 0;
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
        long freed = 0;
        while (count > 0 && sequences[first] <= upTo) {
            freed += costOf(results[first]);
            results[first++] = RELEASED;
            count--;
        }
        if (count <= sequences.length / 4) {
            resize(count);
        }
        return freed;
    }

    long cost() {
        long cost = 0;
        for (int position = 0; position < count; position++) {
            cost += costOf(resultAt(position));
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
            copy.sequences = Arrays.copyOfRange(sequences, first, first + count);
            copy.results = Arrays.copyOfRange(results, first, first + count);
            copy.count = count;
        }
        return copy;
    }
}
