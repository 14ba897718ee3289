package io.jangada.kv.memory;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A map from bytes to bytes in direct memory that can lose any entry, but never returns a replaced value. Thread-safe.
 *
 * <p>Records are appended to chunks, and overwritten in place if the new value fits. If the pool is empty, the oldest
 * chunk is used again. A record has three integers (space for the value, length of the key, length of the value), the
 * key and the value. Its position counts all bytes that were ever appended, so it also shows whether the record exists.
 */
public final class RecordCache implements AutoCloseable {
    private static final int KEY_LENGTH = 4;
    private static final int VALUE_LENGTH = 8;
    private static final int HEADER_BYTES = 12;

    /** Records start at multiples of this. The low bits of a slot are therefore free for a part of the hash. */
    private static final int ALIGNMENT = 64;

    private static final long TAG = ALIGNMENT - 1;

    /** The number of slots in which a key can be: one cache line of the processor. */
    private static final int WAYS = 8;

    private static final int BYTES_PER_SLOT = 96;

    private final ChunkPool pool;
    private final int chunkBytes;
    private final List<ByteBuffer> chunks = new ArrayList<>();
    private long[] slots = new long[WAYS];

    /** The position of the oldest chunk. It is never 0, which marks an empty slot. */
    private long start;

    private long end;
    private boolean closed;

    public RecordCache(ChunkPool pool) {
        this.pool = pool;
        this.chunkBytes = pool.chunkBytes();
        this.start = chunkBytes;
        this.end = start;
    }

    /** Returns a copy of the value, or null if it is not cached. */
    public synchronized byte @Nullable [] get(byte[] key) {
        int slot = find(key, SeededHash.of(key, 0, key.length));
        if (slot < 0) {
            return null;
        }
        ByteBuffer chunk = chunkOf(slots[slot]);
        int at = offsetOf(slots[slot]);
        byte[] value = new byte[chunk.getInt(at + VALUE_LENGTH)];
        chunk.get(at + HEADER_BYTES + key.length, value);
        return value;
    }

    /** Replaces the value of a key. Null removes the key. */
    public synchronized void set(byte[] key, byte @Nullable [] value) {
        int hash = SeededHash.of(key, 0, key.length);
        int slot = find(key, hash);
        if (slot >= 0 && (value == null || value.length > chunkOf(slots[slot]).getInt(offsetOf(slots[slot])))) {
            slots[slot] = 0;
            slot = -1;
        }
        if (value == null) {
            return;
        }
        long position = slot >= 0 ? slots[slot] : append(key, hash, value.length);
        if (position > 0) {
            int at = offsetOf(position);
            chunkOf(position).putInt(at + VALUE_LENGTH, value.length).put(at + HEADER_BYTES + key.length, value);
        }
    }

    /** Appends a record without its value and returns its position; 0 if it cannot be cached. */
    private long append(byte[] key, int hash, int valueLength) {
        int size = (HEADER_BYTES + key.length + valueLength + ALIGNMENT - 1) & -ALIGNMENT;
        // A large record would evict many small ones, and reading it from disk costs little for its size.
        if (closed || size > chunkBytes / 32 || (end + size > endOfChunks() && !addChunk())) {
            return 0;
        }
        long position = end;
        end += size;
        int at = offsetOf(position);
        chunkOf(position)
                .putInt(at, size - HEADER_BYTES - key.length)
                .putInt(at + KEY_LENGTH, key.length)
                .put(at + HEADER_BYTES, key);
        int first = firstSlot(hash);
        int oldest = first;
        for (int slot = first + 1; slot < first + WAYS; slot++) {
            oldest = slots[slot] < slots[oldest] ? slot : oldest;
        }
        slots[oldest] = position | (hash & TAG);
        return position;
    }

    private boolean addChunk() {
        ByteBuffer chunk = pool.take();
        if (chunks.isEmpty()) {
            if (chunk == null) {
                return false;
            }
            slots = new long[Math.max(WAYS, Integer.highestOneBit((int) (pool.capacityBytes() / BYTES_PER_SLOT)))];
        }
        if (chunk == null) {
            chunk = chunks.remove(0);
            start += chunkBytes;
        }
        end = endOfChunks();
        chunks.add(chunk);
        return true;
    }

    private long endOfChunks() {
        return start + (long) chunks.size() * chunkBytes;
    }

    private int find(byte[] key, int hash) {
        int first = firstSlot(hash);
        for (int slot = first; slot < first + WAYS; slot++) {
            long position = slots[slot];
            if ((position & TAG) == (hash & TAG) && position >= start && hasKey(position, key)) {
                return slot;
            }
        }
        return -1;
    }

    private boolean hasKey(long position, byte[] key) {
        ByteBuffer chunk = chunkOf(position);
        int at = offsetOf(position);
        byte[] stored = new byte[chunk.getInt(at + KEY_LENGTH)];
        chunk.get(at + HEADER_BYTES, stored);
        return Arrays.equals(stored, key);
    }

    private int firstSlot(int hash) {
        return (hash / ALIGNMENT) & (slots.length - WAYS);
    }

    private ByteBuffer chunkOf(long position) {
        return chunks.get((int) (position - start) / chunkBytes);
    }

    private int offsetOf(long position) {
        return (int) ((position & ~TAG) - start) % chunkBytes;
    }

    /** Releases the memory. The cache stays empty after this call. */
    @Override
    public synchronized void close() {
        closed = true;
        slots = new long[WAYS];
        pool.release(chunks);
        chunks.clear();
    }
}
