package io.jangada.kv.mvcc;

import io.jangada.kv.engine.Batch;
import io.jangada.kv.engine.Engine;
import io.jangada.kv.index.Index;
import io.jangada.kv.index.Moment;
import io.jangada.kv.index.Row;
import io.jangada.kv.index.RowLog;
import io.jangada.kv.index.ValueCache;

/**
 * One pass that removes the versions which no read at or after a revision can see. It walks the events up to that
 * revision, and removes the version that each has replaced. The events of the revision itself stay for watches.
 */
final class VersionRemoval {
    static final int EVENTS_PER_STEP = 1_000;

    private final Engine engine;
    private final ValueCache values;
    private final RowLog log;
    private final long revision;
    private final long end;
    private long position;
    private long rows;
    private long dataBytes;
    private long freedBytes;
    private long keptBytes;

    /** @param done the revision of the previous pass */
    VersionRemoval(Engine engine, ValueCache values, RowLog log, long done, long revision) {
        this.engine = engine;
        this.values = values;
        this.log = log;
        this.revision = revision;
        this.position = log.find(new Moment(done, 0));
        this.end = log.find(Moment.after(revision));
    }

    boolean isDone() {
        return position >= end;
    }

    /** Removes some versions in one batch. A deletion never disappears before the version that it has deleted. */
    void step() {
        Batch batch = new Batch();
        for (long last = Math.min(end, position + EVENTS_PER_STEP); position < last; position++) {
            Row event = log.get(position);
            Row previous = event.previous();
            if (previous != null && previous.mod() < revision) {
                event.unlink();
                if (!previous.isDeletion()) {
                    delete(batch, previous);
                    freedBytes += Index.VERSION_BYTES;
                }
            }
            if (event.isDeletion() && event.mod() < revision) {
                delete(batch, event);
                freedBytes += Index.bytesOfKey(event.key().length());
            } else if (event.isDeletion()) {
                keptBytes += Index.bytesOfKey(event.key().length());
            }
        }
        if (batch.size() > 0) {
            engine.write(batch);
        }
    }

    private void delete(Batch batch, Row row) {
        RowRecords.delete(batch, row);
        values.remove(row);
        rows++;
        dataBytes += row.diskBytes();
    }

    long rows() {
        return rows;
    }

    /** Returns the disk space of the removed rows. */
    long dataBytes() {
        return dataBytes;
    }

    long freedBytes() {
        return freedBytes;
    }

    /** Returns the memory of the deletions that stay for watches. */
    long keptBytes() {
        return keptBytes;
    }
}
