package io.jangada.kv.engine;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the writes of a store wait while its disk is full. RocksDB keeps the memory tables whose flush has found no
 * space, rejects further writes, and repeats the flush when there is space again. Thread-safe.
 */
final class DiskWait {
    private static final Logger LOG = LoggerFactory.getLogger(DiskWait.class);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    /** The free space with which RocksDB can flush all its memory tables. */
    private static final long ENOUGH_BYTES = 4 * RocksTuning.MEMORY_TABLE_BYTES;
    /** RocksDB looks for space every five seconds. If it fails for a minute beside free space, it needs a restart. */
    private static final int MAX_PAUSES_WITH_SPACE = 600;

    private final Path folder;
    private volatile boolean ended;

    /** A call of RocksDB that has no effect if it fails. */
    interface Call {
        void run() throws RocksDBException;
    }

    DiskWait(Path folder) {
        this.folder = folder;
    }

    /** Repeats a call as long as it fails for lack of space. */
    void repeat(Call call) throws RocksDBException {
        int pausesWithSpace = 0;
        for (boolean first = true; ; first = false) {
            try {
                call.run();
                return;
            } catch (RocksDBException e) {
                Status status = e.getStatus();
                if (status == null
                        || status.getSubCode() != Status.SubCode.NoSpace
                        || ended
                        || pausesWithSpace > MAX_PAUSES_WITH_SPACE) {
                    throw e;
                }
                if (first) {
                    LOG.warn("the key-value store in {} waits, because its disk is full. Free space there", folder);
                }
                pausesWithSpace = folder.toFile().getUsableSpace() < ENOUGH_BYTES ? 0 : pausesWithSpace + 1;
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }

    /** Makes all current and later waits fail. */
    void end() {
        ended = true;
    }
}
