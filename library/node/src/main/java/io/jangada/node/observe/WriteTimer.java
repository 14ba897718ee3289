package io.jangada.node.observe;

import io.jangada.core.model.Entry;
import io.jangada.core.step.WriteBatch;
import org.jspecify.annotations.Nullable;

/**
 * Measures the writes to the log, for the metrics listeners and for JFR. Only for the thread of the {@code Journal}.
 */
public final class WriteTimer {
    private final Meters meters;
    private boolean writing;
    private boolean measures;
    private @Nullable LogWriteEvent event;
    private int entries;
    private long bytes;
    private long startNanos;
    private long syncStartNanos;

    public WriteTimer(Meters meters) {
        this.meters = meters;
    }

    /** Records that this batch is written next. The first one after a sync starts the measurement. */
    public void writing(WriteBatch batch) {
        if (!writing) {
            writing = true;
            start();
        }
        if (measures) {
            entries += batch.entries().size();
            for (Entry entry : batch.entries()) {
                bytes += entry.weight();
            }
        }
    }

    private void start() {
        event = null;
        measures = meters.isOn();
        if (Meters.hasRecorder() && new LogWriteEvent().isEnabled()) {
            measures = true;
            LogWriteEvent next = new LogWriteEvent();
            next.begin();
            event = next;
        }
        if (measures) {
            entries = 0;
            bytes = 0;
            startNanos = meters.nanoTime();
        }
    }

    /** Records that the sync begins. */
    public void syncing() {
        syncStartNanos = measures ? meters.nanoTime() : 0;
    }

    /** Records that all batches are durable. */
    public void synced() {
        writing = false;
        if (!measures) {
            return;
        }
        long writeNanos = syncStartNanos - startNanos;
        long syncNanos = meters.nanoTime() - syncStartNanos;
        meters.each(listener -> listener.entriesWritten(entries, bytes, writeNanos, syncNanos));
        LogWriteEvent ended = event;
        if (ended != null) {
            ended.entries = entries;
            ended.bytes = bytes;
            ended.syncTime = syncNanos;
            ended.commit();
        }
    }
}
