package io.jangada.kv.engine;

import io.jangada.kv.memory.ChunkPool;
import io.jangada.kv.thread.BackgroundThread;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Collects batches in {@link WriteBuffer}s, and adds each full buffer to the database as sorted tables
 * (docs/internals/decisions/0030-the-store-sorts-its-changes-late.md). Thread-safe.
 *
 * <ul>
 *   <li>Order: one thread adds the buffers, the oldest first and each atomically. After a failure, it adds no more.
 *   <li>Memory: snapshots keep their buffers. If the pool is exhausted, a batch waits until all buffers are in the
 *       database, and then goes to the memory table of RocksDB. That table is flushed before the next buffer is added.
 * </ul>
 */
final class BufferedWrites implements AutoCloseable {
    /** One buffer is filled, one is written, and one can stay with slow readers. */
    private static final int BUFFERS_PER_POOL = 3;

    /** With less memory, the tables would be too small to be worth a sync. */
    private static final int LEAST_CHUNKS = 6;

    private final RocksDatabase database;
    private final ChunkPool pool;
    private final BackgroundThread thread = new BackgroundThread("jangada-kv-tables");

    /** Guards {@code layers}. Writers hold the lock of this object instead, also while they wait for the disk. */
    private final Object layersLock = new Object();

    private final AtomicLong flushes = new AtomicLong();
    private Layers layers;
    private @Nullable WriteBuffer filling;

    /** The last task of the thread. Each task runs only if the one before has succeeded. */
    private CompletableFuture<?> lastTask = CompletableFuture.completedFuture(null);

    BufferedWrites(RocksDatabase database, ChunkPool pool) {
        this.database = database;
        this.pool = pool;
        this.layers = new Layers(database.snapshot(), List.of());
    }

    Layers.State snapshot() {
        synchronized (layersLock) {
            return layers.snapshot();
        }
    }

    synchronized void write(Batch batch) {
        if (lastTask.isCompletedExceptionally()) {
            await(lastTask);
        }
        WriteBuffer buffer = filling;
        if (buffer == null && pool.availableBytes() >= (long) LEAST_CHUNKS * pool.chunkBytes()) {
            buffer = new WriteBuffer(pool);
            filling = buffer;
            replaceLayers(buffer, null);
        }
        if (buffer == null || !buffer.tryAppend(batch)) {
            seal();
            await(lastTask);
            database.write(batch);
            replaceLayers(null, null);
        } else if (buffer.exceeds(pool.capacityBytes() / BUFFERS_PER_POOL - pool.chunkBytes())) {
            await(lastTask);
            seal();
        }
    }

    /** Ends the buffer that is being filled, and adds it to the database in the background. */
    private void seal() {
        WriteBuffer buffer = filling;
        if (buffer != null) {
            filling = null;
            flushes.incrementAndGet();
            lastTask = lastTask.thenRunAsync(() -> add(buffer), thread);
        }
    }

    private void add(WriteBuffer buffer) {
        if (buffer.end() > 0) {
            database.add(buffer);
        }
        replaceLayers(null, buffer);
    }

    /** The new snapshot of the database may already contain the oldest buffer. That changes no result. */
    private void replaceLayers(@Nullable WriteBuffer added, @Nullable WriteBuffer removed) {
        Layers old;
        synchronized (layersLock) {
            old = layers;
            List<WriteBuffer> buffers = new ArrayList<>(old.buffers());
            buffers.remove(removed);
            if (added != null) {
                buffers.add(0, added);
            }
            layers = new Layers(database.snapshot(), buffers);
        }
        old.release();
    }

    /**
     * Makes all batches durable in the background, and then runs the action. Later batches reach the database only
     * after the action.
     */
    synchronized CompletableFuture<?> flushAndRun(Runnable action) {
        flushes.incrementAndGet();
        seal();
        lastTask = lastTask.thenRunAsync(
                () -> {
                    database.flush();
                    action.run();
                },
                thread);
        return lastTask;
    }

    long flushes() {
        return flushes.get();
    }

    void flush() {
        await(flushAndRun(() -> {}));
    }

    private static void await(CompletableFuture<?> task) {
        try {
            task.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof EngineException cause ? new EngineException(cause) : e;
        }
    }

    /** Returns the size of the changes that are not in the database. */
    long sizeBytes() {
        long bytes = 0;
        synchronized (layersLock) {
            for (WriteBuffer buffer : layers.buffers()) {
                bytes += buffer.end();
            }
        }
        return bytes;
    }

    /** Tries to write the remaining changes, and releases the memory. */
    @Override
    public synchronized void close() {
        seal();
        // A failed task has lost only changes that were not flushed.
        lastTask.handle((result, failure) -> true).join();
        lastTask = CompletableFuture.failedFuture(new EngineException("the key-value store is closed"));
        thread.close();
        synchronized (layersLock) {
            layers.release();
        }
    }
}
