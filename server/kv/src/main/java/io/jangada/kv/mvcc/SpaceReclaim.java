package io.jangada.kv.mvcc;

import io.jangada.kv.engine.Engine;
import io.jangada.kv.engine.EngineException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when the engine frees the disk space of removed changes. Call it only on the thread that removes changes.
 *
 * <p>Freeing space needs some free space first, because the engine writes new files before it deletes the old ones. It
 * is never necessary for correctness. So a failure is logged and the attempt is repeated later.
 */
final class SpaceReclaim {
    private static final Logger LOG = LoggerFactory.getLogger(SpaceReclaim.class);
    /** With this number of removed rows or bytes, space is freed even if the disk has enough. */
    private static final long ENOUGH_CHANGES = 10_000;

    private static final long ENOUGH_BYTES = 1 << 20;
    /** The work grows with the store, so it waits until the removed data is at least this fraction of the store. */
    private static final long LEAST_FRACTION = 8;

    private final Engine engine;
    private final Views views;
    private final DiskPressure pressure;
    private long pendingChanges;
    private long pendingBytes;
    private boolean failureLogged;
    private boolean keptForReaders;

    SpaceReclaim(Engine engine, Views views, DiskPressure pressure) {
        this.engine = engine;
        this.views = views;
        this.pressure = pressure;
    }

    /**
     * Counts removed changes and frees their space if there are enough of them.
     *
     * @return whether no work is left; if not, call {@link #everything} later
     */
    boolean removed(long changes, long bytes, long lastRevision) {
        pendingBytes += bytes;
        pendingChanges += changes;
        if (pressure.isHigh()) {
            return pendingChanges == 0 || everything();
        }
        boolean enough = (pendingChanges >= ENOUGH_CHANGES || pendingBytes >= ENOUGH_BYTES)
                && pendingBytes >= engine.sizeBytes() / LEAST_FRACTION;
        return !enough
                || attempt(() -> engine.tryReclaim(RecordKeys.row(0, 0), RecordKeys.row(lastRevision + 1, 0))
                        && engine.tryReclaim(RecordKeys.value(0, 0), RecordKeys.value(lastRevision + 1, 0)));
    }

    /** Frees the space of all deleted data and returns whether that succeeded. */
    boolean everything() {
        return attempt(engine::tryReclaimAll);
    }

    /** Returns whether deleted data was kept for readers. If so, call {@link #finish} later. */
    boolean isUnfinished() {
        return keptForReaders;
    }

    /** Frees the space of the data whose readers have ended. */
    void finish() {
        keptForReaders = false;
        try {
            keptForReaders = !tryFinish();
            if (!keptForReaders) {
                pressure.reclaimed();
            }
        } catch (EngineException e) {
            views.report(e);
            LOG.warn(
                    "cannot free the disk space of deleted data in {}; the next compaction tries again",
                    engine.place(),
                    e);
        }
    }

    /** The engine may move data in one call, and free its old place in the next, if no view is older than the move. */
    private boolean tryFinish() {
        for (int call = 0; call < 2; call++) {
            views.refresh();
            if (engine.finishReclaim()) {
                return true;
            }
        }
        return false;
    }

    private boolean attempt(BooleanSupplier attempt) {
        boolean done;
        try {
            boolean prepared = engine.prepareReclaim();
            views.refresh();
            done = prepared && attempt.getAsBoolean();
            keptForReaders = done && !tryFinish();
        } catch (EngineException e) {
            views.report(e);
            LOG.warn(
                    "cannot free the disk space of deleted data in {}; the store tries again later", engine.place(), e);
            return false;
        }
        if (done) {
            pendingChanges = 0;
            pendingBytes = 0;
            failureLogged = false;
            pressure.reclaimed();
        } else if (!failureLogged) {
            failureLogged = true;
            LOG.warn(
                    "cannot free the disk space of deleted data in {}: new files must be written first, and only"
                            + " {} bytes are left. Free some space on the disk; the store tries again every minute",
                    engine.place(),
                    engine.usableBytes());
        }
        return done;
    }
}
