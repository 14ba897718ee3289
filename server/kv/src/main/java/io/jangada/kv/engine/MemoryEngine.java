package io.jangada.kv.engine;

import java.io.IOException;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/** An engine that keeps all data in memory only, for simulations and tests. Deterministic. */
public final class MemoryEngine implements Engine {
    private volatile TreePMap<byte[], byte[]> tree = TreePMap.empty(Arrays::compareUnsigned);
    private volatile long bytes;

    @Override
    public String place() {
        return "memory";
    }

    @Override
    public Snapshot snapshot() {
        return new MemorySnapshot(tree);
    }

    @Override
    public synchronized void write(Batch batch) {
        TreePMap<byte[], byte[]> next = tree;
        long size = bytes;
        for (int i = 0; i < batch.size(); i++) {
            byte[] key = batch.keyAt(i);
            byte[] value = batch.valueAt(i);
            byte[] old = next.get(key);
            if (old != null) {
                size -= key.length + old.length;
            }
            if (value != null) {
                size += key.length + value.length;
                next = next.plus(key, value);
            } else if (old != null) {
                next = next.minus(key);
            }
        }
        tree = next;
        bytes = size;
    }

    /** Has no effect: memory does not survive a crash. */
    @Override
    public void flush() {}

    /** Has no effect: the garbage collector frees the space. */
    @Override
    public void reclaim(byte[] from, byte[] to) {}

    @Override
    public long sizeBytes() {
        return bytes;
    }

    @Override
    public long sizeInUseBytes() {
        return bytes;
    }

    @Override
    public Engine replaceBy(Filling filling) throws IOException {
        Engine fresh = new MemoryEngine();
        filling.into(fresh);
        return fresh;
    }

    @Override
    public void close() {}

    private record MemorySnapshot(TreePMap<byte[], byte[]> tree) implements Snapshot {

        @Override
        public byte @Nullable [] get(byte[] key) {
            return tree.get(key);
        }

        @Override
        public Cursor scan(byte[] from, byte[] to) {
            return new MemoryCursor(tree, from, to);
        }

        @Override
        public void close() {}
    }

    private static final class MemoryCursor implements Cursor {
        private final Iterator<Map.Entry<byte[], byte[]>> entries;
        private Map.@Nullable Entry<byte[], byte[]> current;

        MemoryCursor(TreePMap<byte[], byte[]> tree, byte[] from, byte[] to) {
            this.entries = tree.tailMap(from).headMap(to).entrySet().iterator();
        }

        @Override
        public boolean next() {
            current = entries.hasNext() ? entries.next() : null;
            return current != null;
        }

        @Override
        public byte[] key() {
            return entry().getKey();
        }

        @Override
        public byte[] value() {
            return entry().getValue();
        }

        private Map.Entry<byte[], byte[]> entry() {
            if (current == null) {
                throw new NoSuchElementException("the cursor is not at an entry");
            }
            return current;
        }

        @Override
        public void close() {}
    }
}
