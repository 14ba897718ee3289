package io.jangada.kv.engine;

import io.jangada.kv.memory.ChunkPool;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * A log of changes in direct memory. One thread at a time appends, and any number of threads read.
 *
 * <p>A change consists of the lengths of its key and value, the key and the value. Its address is its offset in the
 * log. A reader sees a fixed state, because it ignores all changes from some address on.
 *
 * <p>Keys with the same first byte form a section with its own index, so sections that are not read cost little.
 */
final class WriteBuffer {
    private static final int HEADER_BYTES = 8;
    private static final int DELETED = -1;
    private static final int SECTIONS = 256;

    /** The approximate heap that the indexes need for a change, in addition to its key. */
    private static final int INDEX_BYTES = 32;

    private final ChunkPool pool;
    private final int chunkBytes;
    private final List<ByteBuffer> chunks = new CopyOnWriteArrayList<>();
    private final AtomicReferenceArray<@Nullable KeyIndex> sections = new AtomicReferenceArray<>(SECTIONS);
    private final int[] sectionBytes = new int[SECTIONS];
    private final boolean[] sectionDeletes = new boolean[SECTIONS];
    private final AtomicInteger holders = new AtomicInteger();
    private long heapBytes;
    private volatile int end;

    /** The changes of one section, their size, and whether one is a deletion. */
    record Section(KeyIndex index, int bytes, boolean deletes) {}

    WriteBuffer(ChunkPool pool) {
        this.pool = pool;
        this.chunkBytes = pool.chunkBytes();
    }

    /** Appends all changes of the batch. If there is too little memory, appends none and returns false. */
    boolean tryAppend(Batch batch) {
        if (!reserve(batch)) {
            return false;
        }
        int address = end;
        for (int i = 0; i < batch.size(); i++) {
            address = append(batch.keyAt(i), batch.valueAt(i), address);
        }
        end = address;
        return true;
    }

    private boolean reserve(Batch batch) {
        int address = end;
        for (int i = 0; i < batch.size(); i++) {
            int size = sizeOf(batch.keyAt(i), batch.valueAt(i));
            if (size > chunkBytes) {
                return false;
            }
            address = align(address, size) + size;
            if (address > chunks.size() * chunkBytes) {
                ByteBuffer chunk = pool.take();
                if (chunk == null) {
                    return false;
                }
                chunks.add(chunk);
            }
        }
        return true;
    }

    private int append(byte[] key, byte @Nullable [] value, int after) {
        int size = sizeOf(key, value);
        int address = align(after, size);
        int at = address % chunkBytes;
        ByteBuffer chunk = chunkOf(address);
        chunk.putInt(at, key.length).putInt(at + 4, value == null ? DELETED : value.length);
        chunk.put(at + HEADER_BYTES, key);
        if (value != null) {
            chunk.put(at + HEADER_BYTES + key.length, value);
        }
        int section = sectionOf(key);
        KeyIndex index = sections.get(section);
        if (index == null) {
            index = new KeyIndex();
            sections.set(section, index);
        }
        index.add(key, address);
        sectionBytes[section] += size;
        sectionDeletes[section] |= value == null;
        heapBytes += key.length + INDEX_BYTES;
        return address + size;
    }

    private static int sizeOf(byte[] key, byte @Nullable [] value) {
        return HEADER_BYTES + key.length + (value == null ? 0 : value.length);
    }

    /** Returns the next address at which a change of this size lies within one chunk. */
    private int align(int address, int size) {
        int rest = chunkBytes - address % chunkBytes;
        return size <= rest ? address : address + rest;
    }

    private static int sectionOf(byte[] key) {
        return key.length == 0 ? 0 : key[0] & 0xFF;
    }

    /** Returns the address after the last complete batch. */
    int end() {
        return end;
    }

    /** Returns whether the changes have this size, or their indexes a quarter of it. Only for the appending thread. */
    boolean exceeds(long bytes) {
        return end >= bytes || heapBytes >= bytes / 4;
    }

    /** Returns the address of the last change of the key before this address, or {@link KeyIndex#NONE}. */
    int find(byte[] key, int before) {
        KeyIndex index = sections.get(sectionOf(key));
        return index == null ? KeyIndex.NONE : index.find(key, before);
    }

    /** Adds cursors over the changes in a range before this address. For each key, the newest change comes first. */
    void scan(byte[] from, byte[] to, int before, List<Cursor> cursors) {
        for (int section = sectionOf(from); section <= sectionOf(to); section++) {
            KeyIndex index = sections.get(section);
            for (SortedRun run : index == null ? List.<SortedRun>of() : index.runs()) {
                int first = run.search(from, 0);
                int last = run.search(to, 0);
                if (first < last) {
                    cursors.add(new ChangeCursor(this, run, first, last, before));
                }
            }
        }
    }

    /** Returns the sections with changes, in key order. Call it only after the last append. */
    List<Section> sections() {
        List<Section> all = new ArrayList<>();
        for (int section = 0; section < SECTIONS; section++) {
            KeyIndex index = sections.get(section);
            if (index != null) {
                all.add(new Section(index, sectionBytes[section], sectionDeletes[section]));
            }
        }
        return all;
    }

    boolean isDeletion(int address) {
        return chunkOf(address).getInt(address % chunkBytes + 4) == DELETED;
    }

    ByteBuffer key(int address) {
        ByteBuffer chunk = chunkOf(address);
        int at = address % chunkBytes;
        return chunk.slice(at + HEADER_BYTES, chunk.getInt(at));
    }

    ByteBuffer value(int address) {
        ByteBuffer chunk = chunkOf(address);
        int at = address % chunkBytes;
        return chunk.slice(at + HEADER_BYTES + chunk.getInt(at), chunk.getInt(at + 4));
    }

    byte[] copyOfValue(int address) {
        ByteBuffer value = value(address);
        byte[] copy = new byte[value.remaining()];
        value.get(0, copy);
        return copy;
    }

    private ByteBuffer chunkOf(int address) {
        return chunks.get(address / chunkBytes);
    }

    void hold() {
        holders.incrementAndGet();
    }

    /** Ends one {@link #hold}. After the last one, the memory returns to the pool and reads throw an exception. */
    void release() {
        if (holders.decrementAndGet() == 0) {
            List<ByteBuffer> free = List.copyOf(chunks);
            chunks.clear();
            pool.release(free);
        }
    }
}
