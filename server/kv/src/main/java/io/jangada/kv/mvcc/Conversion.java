package io.jangada.kv.mvcc;

import io.jangada.kv.engine.Cursor;
import io.jangada.kv.engine.Engine;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.engine.Keyspace;
import io.jangada.kv.engine.Snapshot;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts a store with the format 1 to 4. It fills a new engine, which then replaces the old one in one atomic step.
 * So a crash leaves either of them complete.
 */
public final class Conversion {
    private static final Logger LOG = LoggerFactory.getLogger(Conversion.class);
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(5);
    /** The space on disk for a row and for the address of its value. */
    private static final long ROW_BYTES = 64;
    /** The space that the log of the node needs meanwhile. */
    private static final long KEPT_BYTES = 32L << 20;

    private final Engine old;
    private final Meta meta;
    private final IndexRoom room;
    private long records;

    private Conversion(Engine old, Meta meta, IndexRoom room) {
        this.room = room;
        this.old = old;
        this.meta = meta;
    }

    /**
     * Returns the engine if its store has the current format. Otherwise converts it, and closes the old engine.
     *
     * @throws EngineException if that fails, also for lack of disk space or memory; the old engine is then unchanged
     */
    public static Engine ifNeeded(Engine engine, IndexRoom room) {
        Meta meta = Meta.load(engine);
        Engine fresh;
        try (Snapshot state = engine.snapshot()) {
            int format = Meta.formatOf(state);
            if (format >= Meta.FORMAT) {
                return engine;
            }
            Conversion conversion = new Conversion(engine, meta, room);
            conversion.requireSpace(state);
            fresh = engine.replaceBy(target -> conversion.copy(state, target, format));
        } catch (IOException e) {
            throw new EngineException(
                    "cannot convert the key-value store in " + engine.place() + ": " + e.getMessage()
                            + ". Nothing was changed",
                    e);
        }
        engine.close();
        LOG.info("converted the key-value store in {}", fresh.place());
        return fresh;
    }

    private static Cursor data(Keyspace state) {
        return state.scan(new byte[] {RecordKeys.CURRENT}, RecordKeys.storeEnd());
    }

    private void requireSpace(Keyspace state) throws IOException {
        LOG.info("checking the space for the conversion of the key-value store in {}", old.place());
        long heapBytes = 0;
        long rawBytes = 0;
        long rows = 0;
        try (Cursor all = data(state)) {
            while (all.next()) {
                records++;
                byte[] record = RecordKeys.withoutPeriod(all.key());
                rawBytes += record.length + all.value().length;
                heapBytes += IndexMemory.ofRecord(record, all.value(), meta.compactRevision());
                rows += record[0] == RecordKeys.CURRENT || record[0] == RecordKeys.HISTORY ? 1 : 0;
            }
        }
        room.require(heapBytes);
        // Values that are compressed one by one can need more space than in the blocks of the old store.
        long needed = Math.min(rawBytes, 2 * old.sizeBytes()) + rows * ROW_BYTES + KEPT_BYTES;
        if (old.usableBytes() < needed) {
            throw new IOException("it needs " + ((needed >> 20) + 1) + " MiB of free disk space, but the disk has only "
                    + (old.usableBytes() >> 20) + " MiB. Free some space, and start again");
        }
    }

    private void copy(Keyspace state, Engine target, int streamVersion) throws IOException {
        LOG.info("converting the key-value store in {}: {} records", old.place(), records);
        RecordImport imported = new RecordImport(target, meta, room);
        long reported = System.nanoTime();
        try (Cursor all = data(state)) {
            for (long done = 1; all.next(); done++) {
                imported.add(RecordKeys.withoutPeriod(all.key()), all.value());
                if (System.nanoTime() - reported > REPORT_NANOS) {
                    reported = System.nanoTime();
                    LOG.info("converting the key-value store: {} % done", 100 * done / records);
                }
            }
        } catch (IllegalArgumentException e) {
            throw EngineException.ofDamage(
                    "the key-value store in " + old.place() + " is damaged: " + e.getMessage(), "", e);
        }
        imported.finish(streamVersion);
    }
}
