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
    /** The number of versions of a key that are tried before its history is scanned. */
    int MAX_STEPS_BACK = 4;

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
        Moment moment = Moment.after(revision);
        return range.single() ? single(keyspace, range.start(), moment) : VersionsAt.open(keyspace, range, moment);
    }

    /** Opens the version of one key at an earlier moment. */
    static Versions single(Keyspace keyspace, Bytes key, Moment moment) {
        byte[] current = keyspace.get(RecordKeys.current(key));
        HistoryLayout history = HistoryLayout.of(keyspace);
        byte[] version = current;
        // Most changes are the first of their revision. Then the previous version is found without a scan.
        for (int steps = 0; version != null && steps < MAX_STEPS_BACK; steps++) {
            if (Version.mod(version) < moment.revision()) {
                return new SingleVersion(key, version);
            }
            boolean later = Version.mod(version) > moment.revision() || moment.sub() == 0;
            version = later ? keyspace.get(history.recordKey(key, Version.mod(version), 0)) : null;
        }
        byte[] replaced = history.firstReplaced(keyspace, key, moment.revision(), moment.sub(), Long.MAX_VALUE);
        version = replaced == null ? current : replaced;
        return new SingleVersion(key, version != null && moment.contains(key, version) ? version : null);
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
