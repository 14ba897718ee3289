package io.jangada.kv.mvcc;

import io.jangada.kv.engine.Cursor;
import io.jangada.kv.engine.Keyspace;
import io.jangada.kv.model.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * An iterator over the versions of keys that are visible at one revision, in key order. It starts before the first
 * version.
 */
interface Versions extends AutoCloseable {

    boolean next();

    Bytes key();

    /** Returns the stored format of the version (see {@link Version}). It is read only when this method is called. */
    byte[] version();

    @Override
    void close();

    static Versions current(Keyspace keyspace, KeyRange range) {
        if (range.single()) {
            return new SingleVersion(range.start(), keyspace.get(RecordKeys.current(range.start())));
        }
        return range.isEmpty() ? new SingleVersion(range.start(), null) : new CurrentVersions(keyspace, range);
    }

    /** Opens the versions at a revision. Revision 0 or less stands for the current one. */
    static Versions open(Keyspace keyspace, KeyRange range, long revision, long currentRevision) {
        if (revision <= 0 || revision == currentRevision || range.isEmpty()) {
            return current(keyspace, range);
        }
        return range.single()
                ? new SingleVersion(range.start(), at(keyspace, range.start(), revision))
                : new VersionsAt(keyspace, range, revision);
    }

    private static byte @Nullable [] at(Keyspace keyspace, Bytes key, long revision) {
        byte[] current = keyspace.get(RecordKeys.current(key));
        if (current != null && Version.mod(current) <= revision) {
            return current;
        }
        // This is the version that the first change after the revision replaced. It can be newer than the revision
        // itself.
        byte[] replaced = HistoryLayout.of(keyspace).firstReplaced(keyspace, key, revision + 1, 0, Long.MAX_VALUE);
        return replaced != null && Version.mod(replaced) <= revision ? replaced : null;
    }

    /** An iterator over one version or none. */
    final class SingleVersion implements Versions {
        private final Bytes key;
        private final byte @Nullable [] version;
        private boolean ahead;

        SingleVersion(Bytes key, byte @Nullable [] version) {
            this.key = key;
            this.version = version;
            this.ahead = version != null;
        }

        @Override
        public boolean next() {
            boolean here = ahead;
            ahead = false;
            return here;
        }

        @Override
        public Bytes key() {
            return key;
        }

        @Override
        public byte[] version() {
            byte[] here = version;
            if (here == null) {
                throw new IllegalStateException("the key " + key + " has no version");
            }
            return here;
        }

        @Override
        public void close() {}
    }

    /** An iterator over the current versions in a range. */
    final class CurrentVersions implements Versions {
        private final Cursor cursor;

        CurrentVersions(Keyspace keyspace, KeyRange range) {
            this.cursor = keyspace.scan(range.currentFrom(), range.currentTo());
        }

        @Override
        public boolean next() {
            return cursor.next();
        }

        @Override
        public Bytes key() {
            return RecordKeys.keyOfCurrent(cursor.key());
        }

        @Override
        public byte[] version() {
            return cursor.value();
        }

        @Override
        public void close() {
            cursor.close();
        }
    }
}
