package io.jangada.storage.file;

import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Writes and detects unused space, which consists of zeros. */
public final class Zeros {
    private static final int CHUNK_BYTES = 256 << 10;

    private static final ByteBuffer BLOCK = ByteBuffer.allocate(16 << 10).asReadOnlyBuffer();

    private Zeros() {}

    /** Returns the index of the first byte from this index on that is not zero, or the limit of the buffer. */
    public static int skip(ByteBuffer bytes, int from) {
        for (int at = from; at < bytes.limit(); at += BLOCK.capacity()) {
            int length = Math.min(BLOCK.capacity(), bytes.limit() - at);
            int zeros = bytes.slice(at, length).mismatch(BLOCK.slice(0, length));
            if (zeros >= 0) {
                return at + zeros;
            }
        }
        return bytes.limit();
    }

    /** Puts this number of zeros into the target. */
    public static void put(ByteBuffer target, int count) {
        for (int left = count; left > 0; left -= BLOCK.capacity()) {
            target.put(BLOCK.slice(0, Math.min(left, BLOCK.capacity())));
        }
    }

    /** Returns whether the file has only zeros from this offset to its end. */
    public static boolean fill(Disk disk, DiskFile file, long from) throws IOException {
        long size = file.size();
        if (size <= from) {
            return true;
        }
        ByteBuffer chunk = disk.allocate((int) Math.min(CHUNK_BYTES, size - from));
        for (long at = from; at < size; at += chunk.capacity()) {
            chunk.clear().limit((int) Math.min(chunk.capacity(), size - at));
            file.read(chunk, at);
            if (skip(chunk.flip(), 0) < chunk.limit()) {
                return false;
            }
        }
        return true;
    }
}
