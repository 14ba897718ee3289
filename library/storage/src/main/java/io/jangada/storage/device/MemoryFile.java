package io.jangada.storage.device;

import io.jangada.storage.disk.DiskFile;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A file of a {@link MemoryDisk}. It consists of blocks, so that it can grow without being copied. Thread-safe. */
final class MemoryFile implements DiskFile {
    private static final int BLOCK_BYTES = 64 << 10;

    private final List<byte[]> blocks = new ArrayList<>();
    private long size;

    @Override
    public synchronized long size() {
        return size;
    }

    @Override
    public synchronized int read(ByteBuffer target, long position) {
        int total = 0;
        for (long at = position; target.hasRemaining() && at < size; at = position + total) {
            int offset = (int) (at % BLOCK_BYTES);
            int count = (int) Math.min(Math.min(target.remaining(), BLOCK_BYTES - offset), size - at);
            target.put(blocks.get((int) (at / BLOCK_BYTES)), offset, count);
            total += count;
        }
        return total;
    }

    @Override
    public synchronized void write(ByteBuffer source, long position) {
        long end = position + source.remaining();
        while ((long) blocks.size() * BLOCK_BYTES < end) {
            blocks.add(new byte[BLOCK_BYTES]);
        }
        for (long at = position; at < end; at = end - source.remaining()) {
            int offset = (int) (at % BLOCK_BYTES);
            int count = Math.min(source.remaining(), BLOCK_BYTES - offset);
            source.get(blocks.get((int) (at / BLOCK_BYTES)), offset, count);
        }
        size = Math.max(size, end);
    }

    @Override
    public void force(boolean metadata) {}

    @Override
    public synchronized void truncate(long length) {
        if (length >= size) {
            return;
        }
        int kept = (int) ((length + BLOCK_BYTES - 1) / BLOCK_BYTES);
        blocks.subList(kept, blocks.size()).clear();
        int end = (int) (length % BLOCK_BYTES);
        if (end > 0) {
            // A later write after the end must find zeros before it.
            Arrays.fill(blocks.get(kept - 1), end, BLOCK_BYTES, (byte) 0);
        }
        size = length;
    }

    @Override
    public void close() {}
}
