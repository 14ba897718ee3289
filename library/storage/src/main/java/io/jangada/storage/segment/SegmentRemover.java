package io.jangada.storage.segment;

import io.jangada.storage.disk.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Removes segments that the log no longer needs, the oldest first: keeps them as spare ones or deletes them. Deleting a
 * large file takes time, so an executor does it.
 *
 * <p>For the journal thread only. Before a segment is removed, the base that makes it unnecessary must be durable. A
 * crash can undo any of the removals. Recovery therefore starts with the last unbroken sequence of segment numbers.
 */
public final class SegmentRemover implements Closeable {
    private final Disk disk;
    private final Executor executor;
    private final SpareSegments spares;
    /** All segments except the one that is being written. */
    private final TreeSet<Long> numbers;

    private boolean checkNeeded;
    private long firstNeeded;
    private @Nullable CompletableFuture<Void> running;

    public SegmentRemover(Disk disk, Executor executor, SpareSegments spares, Collection<Long> numbers) {
        this.disk = disk;
        this.executor = executor;
        this.spares = spares;
        this.numbers = new TreeSet<>(numbers);
    }

    /** Adds a segment that is complete. */
    public void add(long number) {
        numbers.add(number);
    }

    /** Requests a call of {@link #keepFrom}, because the log may need fewer segments now. */
    public void requestCheck() {
        checkNeeded = true;
    }

    /** Returns whether {@link #keepFrom} must be called. */
    public boolean isCheckNeeded() {
        return checkNeeded;
    }

    /** Declares that the segments before this one are not needed. {@link #proceed} removes them. */
    public void keepFrom(long number) {
        checkNeeded = false;
        firstNeeded = Math.max(firstNeeded, number);
    }

    /** Returns the first segment that the log needs. */
    public long firstNeeded() {
        return firstNeeded;
    }

    /** Returns whether unnecessary segments wait for {@link #proceed}. */
    public boolean hasWaiting() {
        return !numbers.isEmpty() && numbers.first() < firstNeeded;
    }

    /**
     * Starts to remove unnecessary segments, unless a removal is in progress.
     *
     * @throws IOException if the previous removal has failed
     */
    public void proceed() throws IOException {
        CompletableFuture<Void> before = running;
        if (before != null && before.isDone()) {
            finish(before);
        }
        if (running == null && hasWaiting()) {
            List<Long> unnecessary = List.copyOf(numbers.headSet(firstNeeded));
            numbers.headSet(firstNeeded).clear();
            CompletableFuture<Void> started = CompletableFuture.runAsync(() -> remove(unnecessary), executor);
            running = started;
            if (started.isDone()) {
                finish(started);
            }
        }
    }

    private void remove(List<Long> unnecessary) {
        try {
            List<String> kept = new ArrayList<>();
            for (long number : unnecessary) {
                String spare = spares.retire(number);
                if (spare != null) {
                    kept.add(spare);
                }
            }
            disk.sync();
            kept.forEach(spares::add);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void finish(CompletableFuture<Void> removal) throws IOException {
        running = null;
        try {
            removal.join();
        } catch (CompletionException e) {
            throw new IOException("cannot remove old segments: " + e.getMessage(), e);
        }
    }

    /** Waits for a removal in progress. */
    @Override
    public void close() throws IOException {
        if (running != null) {
            finish(running);
        }
    }
}
