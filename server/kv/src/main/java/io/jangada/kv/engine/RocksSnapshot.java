package io.jangada.kv.engine;

import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/** A snapshot of a RocksDB database. */
final class RocksSnapshot implements Snapshot {
    private final RocksDatabase database;
    private final RocksDB db;
    private final org.rocksdb.Snapshot moment;
    private final ReadOptions options;

    RocksSnapshot(RocksDatabase database, RocksDB db) {
        this.db = db;
        this.database = database;
        this.moment = db.getSnapshot();
        this.options = new ReadOptions().setSnapshot(moment);
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        try {
            return db.get(options, key);
        } catch (RocksDBException e) {
            throw database.failed("read", e);
        }
    }

    @Override
    public Cursor scan(byte[] from, byte[] to) {
        return new RocksCursor(from, to);
    }

    @Override
    public void close() {
        options.close();
        db.releaseSnapshot(moment);
        moment.close();
    }

    private final class RocksCursor implements Cursor {
        private final Slice bound;
        private final ReadOptions bounded;
        private final RocksIterator iterator;
        private final byte[] from;
        private boolean started;
        private boolean ended;

        RocksCursor(byte[] from, byte[] to) {
            this.from = from;
            this.bound = new Slice(to);
            this.bounded = new ReadOptions().setSnapshot(moment).setIterateUpperBound(bound);
            this.iterator = db.newIterator(bounded);
        }

        @Override
        public boolean next() {
            // RocksDB does not check calls after the end; they crash the process.
            if (ended) {
                return false;
            }
            if (started) {
                iterator.next();
            } else {
                iterator.seek(from);
                started = true;
            }
            if (iterator.isValid()) {
                return true;
            }
            ended = true;
            try {
                iterator.status();
            } catch (RocksDBException e) {
                throw database.failed("read", e);
            }
            return false;
        }

        @Override
        public byte[] key() {
            requireEntry();
            return iterator.key();
        }

        @Override
        public byte[] value() {
            requireEntry();
            return iterator.value();
        }

        private void requireEntry() {
            if (!started || ended) {
                throw new NoSuchElementException("the cursor is not at an entry");
            }
        }

        @Override
        public void close() {
            iterator.close();
            bounded.close();
            bound.close();
        }
    }
}
