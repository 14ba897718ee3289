package io.jangada.rocksdb;

import io.jangada.api.StateSnapshot;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** Views of the committed data of one database, for digests. They neither flush it nor fill its cache. Thread-safe. */
final class RocksViews {
    /** The length and the bytes of each key and value, in the order of the keys. */
    static final int FORMAT = 1;

    private final RocksDB db;
    private final Set<View> open = ConcurrentHashMap.newKeySet();

    RocksViews(RocksDB db) {
        this.db = db;
    }

    StateSnapshot open() {
        View view = new View();
        open.add(view);
        return view;
    }

    /** Makes the open views fail. Native code would crash the process after the database is closed. */
    void closeAll() {
        open.forEach(View::close);
    }

    private final class View implements StateSnapshot {
        private final ReadOptions reads = new ReadOptions().setFillCache(false);

        /** An iterator shows the database as it was at its creation. */
        private final RocksIterator cursor = db.newIterator(reads);

        private volatile boolean closed;

        @Override
        public boolean isFrozen() {
            return true;
        }

        @Override
        public synchronized void writeTo(OutputStream stream) throws IOException {
            DataOutputStream out = new DataOutputStream(stream);
            for (cursor().seek(new byte[] {RocksGeneration.DATA}); cursor().isValid(); cursor.next()) {
                for (byte[] part : List.of(cursor.key(), cursor.value())) {
                    out.writeInt(part.length);
                    out.write(part);
                }
            }
            try {
                cursor.status();
            } catch (RocksDBException e) {
                throw new IOException(
                        "Cannot read " + db.getName() + ": " + e.getMessage() + ". Rebuild this replica", e);
            }
        }

        private RocksIterator cursor() throws IOException {
            if (closed) {
                throw new IOException("The database was closed, or replaced by a snapshot");
            }
            return cursor;
        }

        @Override
        public void close() {
            closed = true;
            synchronized (this) {
                cursor.close();
                reads.close();
            }
            open.remove(this);
        }
    }
}
