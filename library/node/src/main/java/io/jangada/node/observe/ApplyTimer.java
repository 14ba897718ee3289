package io.jangada.node.observe;

import org.jspecify.annotations.Nullable;

/**
 * Measures the batches that the state machine applies, for the metrics listeners and for JFR. Only for the thread of
 * the {@code Applier}.
 */
public final class ApplyTimer {
    private final Meters meters;
    private boolean measures;
    private @Nullable ApplyBatchEvent event;
    private long startNanos;

    public ApplyTimer(Meters meters) {
        this.meters = meters;
    }

    public void restored(long bytes, long restoreStartNanos) {
        meters.restored(bytes, meters.nanoTime() - restoreStartNanos);
    }

    public void batchStarts() {
        event = null;
        measures = meters.isOn();
        if (Meters.hasRecorder() && new ApplyBatchEvent().isEnabled()) {
            measures = true;
            ApplyBatchEvent next = new ApplyBatchEvent();
            next.begin();
            event = next;
        }
        if (measures) {
            startNanos = meters.nanoTime();
        }
    }

    public void batchEnded(long entries, long lastIndex) {
        if (!measures) {
            return;
        }
        measures = false;
        long nanos = meters.nanoTime() - startNanos;
        meters.each(listener -> listener.entriesApplied(entries, nanos));
        ApplyBatchEvent ended = event;
        if (ended != null) {
            ended.entries = entries;
            ended.lastIndex = lastIndex;
            ended.commit();
        }
    }
}
