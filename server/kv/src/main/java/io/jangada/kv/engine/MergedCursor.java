package io.jangada.kv.engine;

import java.util.Arrays;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/** The entries of several cursors in key order. Of equal keys, the first cursor decides. */
final class MergedCursor implements Cursor {
    private final List<Cursor> cursors;
    private final PriorityQueue<Source> waiting = new PriorityQueue<>();
    private @Nullable Source current;
    private boolean started;

    MergedCursor(List<Cursor> cursors) {
        this.cursors = cursors;
    }

    @Override
    public boolean next() {
        if (!started) {
            started = true;
            for (int rank = 0; rank < cursors.size(); rank++) {
                enqueue(new Source(cursors.get(rank), rank));
            }
        }
        current = current == null ? waiting.poll() : after(current);
        return current != null;
    }

    /** Moves all cursors past the key of this source, and returns the source of the next key. */
    private @Nullable Source after(Source source) {
        while (!waiting.isEmpty() && Arrays.equals(waiting.element().key, source.key)) {
            enqueue(waiting.remove());
        }
        if (source.advance()) {
            if (waiting.isEmpty() || source.compareTo(waiting.element()) < 0) {
                return source;
            }
            waiting.add(source);
        }
        return waiting.poll();
    }

    private void enqueue(Source source) {
        if (source.advance()) {
            waiting.add(source);
        }
    }

    @Override
    public byte[] key() {
        return source().key;
    }

    @Override
    public byte[] value() {
        return source().cursor.value();
    }

    private Source source() {
        Source source = current;
        if (source == null) {
            throw new NoSuchElementException("the cursor is not at an entry");
        }
        return source;
    }

    @Override
    public void close() {
        for (Cursor cursor : cursors) {
            cursor.close();
        }
    }

    private static final class Source implements Comparable<Source> {
        private final Cursor cursor;
        private final int rank;
        private byte[] key = {};

        Source(Cursor cursor, int rank) {
            this.cursor = cursor;
            this.rank = rank;
        }

        boolean advance() {
            boolean found = cursor.next();
            if (found) {
                key = cursor.key();
            }
            return found;
        }

        @Override
        public int compareTo(Source other) {
            int order = Arrays.compareUnsigned(key, other.key);
            return order != 0 ? order : Integer.compare(rank, other.rank);
        }
    }
}
