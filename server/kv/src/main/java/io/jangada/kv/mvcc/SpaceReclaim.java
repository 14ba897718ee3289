package io.jangada.kv.mvcc;

import io.jangada.kv.engine.Engine;
import io.jangada.kv.engine.EngineException;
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
    /** With this number of removed changes, space is freed even if the disk has enough. */
    private static final long ENOUGH_CHANGES = 10_000;

    private final Engine engine;
    private final Views views;
    private final DiskPressure pressure;
    private long pendingChanges;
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
    boolean removed(long changes, long lastRevision) {
        pendingChanges += changes;
        if (pressure.isHigh()) {
            return pendingChanges == 0 || everything();
        }
        return pendingChanges < ENOUGH_CHANGES
                || attempt(() -> engine.tryReclaim(RecordKeys.event(0, 0), RecordKeys.event(lastRevision + 1, 0))
                        && engine.tryReclaim(
                                RecordKeys.historyBegin(), views.history().endOf(lastRevision)));
    }

    /** Frees the space of all deleted data and returns whether that succeeded. */
    boolean everything() {
        // One step would also rewrite the data between the deletions of two sections. Snapshots keep the old copy.
        return attempt(() ->
                engine.tryReclaim(RecordKeys.historyBegin(), views.history().endOf(Long.MAX_VALUE))
                        && engine.tryReclaim(RecordKeys.currentBegin(), RecordKeys.currentEnd())
                        && engine.tryReclaim(RecordKeys.event(0, 0), RecordKeys.eventEnd()));
    }

    /** Returns whether deleted data was kept for readers. If so, call {@link #finish} later. */
    boolean isUnfinished() {
        return keptForReaders;
    }

    /** Frees the space of the data whose readers have ended. */
    void finish() {
        keptForReaders = false;
        views.refresh();
        try {
            keptForReaders = !engine.finishReclaim();
            if (!keptForReaders) {
                pressure.reclaimed();
            }
        } catch (EngineException e) {
            LOG.warn(
                    "cannot free the disk space of deleted data in {}; the next compaction tries again",
                    engine.place(),
                    e);
        }
    }

    private interface Attempt {
        boolean succeeds();
    }

    private boolean attempt(Attempt attempt) {
        boolean done;
        try {
            boolean prepared = engine.prepareReclaim();
            views.refresh();
            done = prepared && attempt.succeeds();
            keptForReaders = done && !engine.finishReclaim();
        } catch (EngineException e) {
            LOG.warn(
                    "cannot free the disk space of deleted data in {}; the store tries again later", engine.place(), e);
            return false;
        }
        if (done) {
            pendingChanges = 0;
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
