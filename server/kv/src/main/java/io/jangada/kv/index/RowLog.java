package io.jangada.kv.index;

import java.util.Arrays;

/**
 * The rows of a store in the order of their events. Each has a position that does not change.
 *
 * <p>A {@linkplain #copy copy} shares the rows, and appends after the end of the original. So only the newest copy may
 * be changed.
 */
public final class RowLog {
    private static final int CHUNK_ROWS = 1_024;

    private Row[][] chunks = {};
    /** The position of the first row in the first chunk. */
    private long base;

    private long start;
    private long end;

    RowLog() {}

    RowLog copy() {
        RowLog copy = new RowLog();
        copy.chunks = chunks;
        copy.base = base;
        copy.start = start;
        copy.end = end;
        return copy;
    }

    /** Returns the position of the oldest row. */
    public long start() {
        return start;
    }

    /** Returns the position after the newest row. */
    public long end() {
        return end;
    }

    public Row get(long position) {
        return chunks[(int) ((position - base) / CHUNK_ROWS)][(int) (position % CHUNK_ROWS)];
    }

    /** Returns the position of the first row from a moment on; {@link #end} if there is none. */
    public long find(Moment moment) {
        // Most searches are for recent events, so the search begins at the end.
        long distance = 1;
        while (end - distance > start && !moment.follows(get(end - distance))) {
            distance *= 2;
        }
        long low = Math.max(start, end - distance);
        long high = end;
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (moment.follows(get(middle))) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    void append(Row row) {
        int chunk = (int) ((end - base) / CHUNK_ROWS);
        if (chunk == chunks.length) {
            chunks = Arrays.copyOf(chunks, chunk + 1);
            chunks[chunk] = new Row[CHUNK_ROWS];
        }
        chunks[chunk][(int) (end++ % CHUNK_ROWS)] = row;
    }

    /** Removes the rows before a position. */
    void removeBefore(long position) {
        if (position == start) {
            return;
        }
        start = position;
        int unused = (int) ((start - base) / CHUNK_ROWS);
        chunks = Arrays.copyOfRange(chunks, unused, chunks.length);
        base += (long) unused * CHUNK_ROWS;
        if (start > base) {
            // The removed rows can have long keys. Earlier copies still read the original chunk.
            chunks[0] = chunks[0].clone();
            Arrays.fill(chunks[0], 0, (int) (start - base), null);
        }
    }
}
