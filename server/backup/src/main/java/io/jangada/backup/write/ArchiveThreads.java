package io.jangada.backup.write;

import io.jangada.backup.store.ObjectStore;
import java.io.IOException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Runs the writer of an archive in real time. */
public final class ArchiveThreads implements AutoCloseable {
    private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long LAST_ROUND_MILLIS = 3_000;

    private final ExecutorService background =
            Executors.newCachedThreadPool(task -> daemon(task, "jangada-archive-task"));
    private final ArchiveWriter writer;
    private final Thread thread;
    private volatile boolean stopping;

    /** Starts the work. Close it before the node and the store. */
    public ArchiveThreads(ArchiveSettings settings, RecordingStore source, ArchivingMember member) throws IOException {
        this(settings, source, member, settings.url().open(settings.room()));
    }

    ArchiveThreads(ArchiveSettings settings, RecordingStore source, ArchivingMember member, ObjectStore objects) {
        long pauseNanos = Math.min(MAX_PAUSE_NANOS, settings.intervals(0.05));
        writer = new ArchiveWriter(settings, source, member, objects, background);
        thread = daemon(() -> write(objects, pauseNanos), "jangada-archive");
        thread.start();
        source.buffer.times.confirm(member);
        // The thread of the writer can wait for the store.
        background.execute(() -> {
            while (!Thread.currentThread().isInterrupted()) {
                source.buffer.times.confirm(member);
                LockSupport.parkNanos(MAX_PAUSE_NANOS);
            }
        });
    }

    private static Thread daemon(Runnable task, String name) {
        Thread created = new Thread(task, name);
        created.setDaemon(true);
        return created;
    }

    private void write(ObjectStore objects, long pauseNanos) {
        try (objects) {
            while (!stopping) {
                writer.runOnce(false);
                LockSupport.parkNanos(pauseNanos);
            }
            writer.runOnce(true);
        }
    }

    /** Returns the current state without waiting. Thread-safe. */
    public ArchiveStatus status() {
        return writer.status();
    }

    /** Asks for a full backup, unless this writer has issued the ticket. Returns the ticket of the request. */
    public long requestFullBackup(long ticket) {
        return writer.fulls.request(ticket);
    }

    public boolean hasFullBackup(long ticket) {
        return writer.fulls.hasServed(ticket);
    }

    /** Writes the last changes, if the archive accepts them within a few seconds. */
    @Override
    public void close() {
        stopping = true;
        LockSupport.unpark(thread);
        try {
            thread.join(LAST_ROUND_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        // The interrupt releases the store's state soon, although a call of the archive can hang.
        background.shutdownNow();
        thread.interrupt();
    }
}
