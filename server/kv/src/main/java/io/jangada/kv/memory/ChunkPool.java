package io.jangada.kv.memory;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A bounded pool of equal chunks of direct memory, which are allocated on first use. Data in them costs the garbage
 * collector nothing. Thread-safe.
 */
public final class ChunkPool {
    /** Holds the largest value that a server accepts by default. */
    private static final int CHUNK_BYTES = 2 << 20;

    private static final int MOST_CHUNKS_AT_ONCE = 8;
    private static final long MAX_BYTES = 128L << 20;

    /** The write buffers of all stores in this JVM. */
    public static final ChunkPool FOR_BUFFERS = ofShare(0.6);

    /** The caches of all stores in this JVM. */
    public static final ChunkPool FOR_CACHES = ofShare(0.4);

    private final int chunkBytes;
    private final Deque<ByteBuffer> free = new ArrayDeque<>();
    private volatile int capacity;
    private int used;

    /** The share of this pool while its capacity is only an estimate; otherwise 0. */
    private double estimatedShare;

    /** Creates a pool of at most {@code capacity} chunks. */
    public ChunkPool(int chunkBytes, int capacity) {
        this.chunkBytes = chunkBytes;
        this.capacity = capacity;
    }

    /** Reading the limit of the JVM would delay the start, so its default is assumed for the first chunk. */
    private static ChunkPool ofShare(double share) {
        ChunkPool pool =
                new ChunkPool(CHUNK_BYTES, chunks(share, Runtime.getRuntime().maxMemory()));
        pool.estimatedShare = share;
        return pool;
    }

    /** Returns the size of both shared pools in a JVM with this limit for direct memory. */
    public static long sharedBytes(long directBytes) {
        return Math.min(MAX_BYTES, directBytes / 3);
    }

    private static int chunks(double share, long directBytes) {
        return (int) (share * (double) sharedBytes(directBytes) / CHUNK_BYTES);
    }

    private static long directBytes() {
        long limit;
        try {
            HotSpotDiagnosticMXBean options = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            limit = options == null
                    ? 0
                    : Long.parseLong(options.getVMOption("MaxDirectMemorySize").getValue());
        } catch (IllegalArgumentException | LinkageError e) {
            // This JVM is not HotSpot, or lacks the module jdk.management.
            limit = 0;
        }
        return limit > 0 ? limit : Runtime.getRuntime().maxMemory();
    }

    public int chunkBytes() {
        return chunkBytes;
    }

    public long capacityBytes() {
        return (long) capacity * chunkBytes;
    }

    public synchronized long availableBytes() {
        return (long) (capacity - used) * chunkBytes;
    }

    /** Returns a chunk with any content, or null if all are in use. */
    public synchronized @Nullable ByteBuffer take() {
        if (used > 0 && estimatedShare > 0) {
            capacity = chunks(estimatedShare, directBytes());
            estimatedShare = 0;
        }
        if (used >= capacity) {
            return null;
        }
        try {
            if (free.isEmpty()) {
                allocate();
            }
            used++;
            return free.pop();
        } catch (OutOfMemoryError e) {
            // The application uses the direct memory. Each further attempt would wait for a garbage collection.
            capacity = used;
            return null;
        }
    }

    /** Allocates several chunks together, because only aligned ranges of 2 MiB can become huge pages. */
    private void allocate() {
        int count = Math.max(1, Math.min(Math.min(used, MOST_CHUNKS_AT_ONCE), capacity - used));
        ByteBuffer block = ByteBuffer.allocateDirect(count * chunkBytes);
        for (int i = 0; i < count; i++) {
            free.add(block.slice(i * chunkBytes, chunkBytes));
        }
    }

    /** Takes back chunks. Do not use them after this call. */
    public synchronized void release(List<ByteBuffer> chunks) {
        for (ByteBuffer chunk : chunks) {
            free.push(chunk);
        }
        used -= chunks.size();
    }
}
