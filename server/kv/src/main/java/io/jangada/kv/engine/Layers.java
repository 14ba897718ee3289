package io.jangada.kv.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of the database, and the write buffers with all later changes. It is reference-counted, and starts with
 * one holder. Thread-safe.
 */
final class Layers {
    private final Snapshot database;
    private final List<WriteBuffer> buffers;
    private final AtomicInteger holders = new AtomicInteger(1);

    /** Takes over the snapshot. The newest buffer comes first, and only this one may grow. */
    Layers(Snapshot database, List<WriteBuffer> buffers) {
        this.database = database;
        this.buffers = List.copyOf(buffers);
        for (WriteBuffer buffer : buffers) {
            buffer.hold();
        }
    }

    List<WriteBuffer> buffers() {
        return buffers;
    }

    /** Returns the current state. Only a holder may call this. */
    State snapshot() {
        holders.incrementAndGet();
        return new State(buffers.isEmpty() ? 0 : buffers.get(0).end());
    }

    void release() {
        if (holders.decrementAndGet() == 0) {
            database.close();
            for (WriteBuffer buffer : buffers) {
                buffer.release();
            }
        }
    }

    /** The layers up to some batch. */
    final class State implements Snapshot {
        private final int endOfNewest;
        private boolean closed;

        private State(int endOfNewest) {
            this.endOfNewest = endOfNewest;
        }

        @Override
        public byte @Nullable [] get(byte[] key) {
            for (int i = 0; i < buffers.size(); i++) {
                WriteBuffer buffer = buffers.get(i);
                int address = buffer.find(key, endOf(i));
                if (address != KeyIndex.NONE) {
                    return buffer.isDeletion(address) ? null : buffer.copyOfValue(address);
                }
            }
            return database.get(key);
        }

        @Override
        public Cursor scan(byte[] from, byte[] to) {
            List<Cursor> cursors = changes(from, to);
            cursors.add(database.scan(from, to));
            return cursors.size() == 1 ? cursors.get(0) : new MergedCursor(cursors);
        }

        /** Returns the size of the entries of the buffers in this range. */
        long bufferedBytes(byte[] from, byte[] to) {
            long bytes = 0;
            try (Cursor entries = new MergedCursor(changes(from, to))) {
                while (entries.next()) {
                    bytes += entries.key().length + entries.value().length;
                }
            }
            return bytes;
        }

        private List<Cursor> changes(byte[] from, byte[] to) {
            List<Cursor> cursors = new ArrayList<>();
            for (int i = 0; i < buffers.size(); i++) {
                buffers.get(i).scan(from, to, endOf(i), cursors);
            }
            return cursors;
        }

        private int endOf(int buffer) {
            return buffer == 0 ? endOfNewest : Integer.MAX_VALUE;
        }

        @Override
        public void close() {
            if (!closed) {
                closed = true;
                release();
            }
        }
    }
}
