package io.jangada.objects.schema;

import io.jangada.objects.index.IndexCache;
import io.jangada.objects.outcome.OutcomeMachine;
import io.jangada.objects.outcome.Surroundings;
import io.jangada.objects.outcome.TableSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Lets the indexes of a member follow the committed data in the background, so that a call has to index only the latest
 * changes. Thread-safe.
 */
final class IndexKeeper {
    private static final long PAUSE_NANOS = 20_000_000;

    private final OutcomeMachine machine;
    private final Release release;
    private final Surroundings surroundings;
    private final Runnable onBuilt;
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final AtomicLong restores = new AtomicLong();

    /** The number of restores before the latest build, or -1 without one. */
    private volatile long built = -1;

    IndexKeeper(OutcomeMachine machine, Release release, Surroundings surroundings, Runnable onBuilt) {
        this.machine = machine;
        this.release = release;
        this.surroundings = surroundings;
        this.onBuilt = onBuilt;
    }

    /** Builds the indexes in the current thread, and then follows the data. */
    void start() {
        if (!release.indexes.isEmpty()) {
            machine.onRestore(restores::incrementAndGet);
            boolean _ = build(machine.version().data(), restores.get());
            machine.onChange(this::wake);
            wake();
        }
    }

    /** Returns false while a call would have to index all rows. */
    boolean isBuilt() {
        return release.indexes.isEmpty() || built == restores.get();
    }

    void wake() {
        if (!release.indexes.isEmpty() && scheduled.compareAndSet(false, true)) {
            surroundings.clock().after(PAUSE_NANOS, () -> surroundings.threads().execute(this::follow));
        }
    }

    private void follow() {
        // A restore changes the data before the count, so this method reads them in the opposite order.
        long restored = restores.get();
        TableSet data = machine.version().data();
        try {
            if (build(data, restored)) {
                onBuilt.run();
            }
        } finally {
            scheduled.set(false);
        }
        if (data != machine.version().data() || restored != restores.get()) {
            wake();
        }
    }

    /** Returns whether it has built the indexes from the beginning. */
    private boolean build(TableSet data, long restored) {
        Fit fit = release.fitOf(data);
        boolean isFirst = built != restored;
        if (fit == null) {
            return false;
        } else if (!fit.serves() || (isFirst && built >= 0)) {
            built = -1;
            release.indexes.forEach(IndexCache::clear);
        }
        if (fit.serves()) {
            release.indexes.forEach(each -> each.advance(data, fit.ofState()));
            built = restored;
        }
        return isFirst && fit.serves();
    }
}
