package io.jangada.kv.mvcc;

import io.jangada.kv.engine.Cursor;
import io.jangada.kv.engine.Keyspace;
import io.jangada.kv.model.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The versions in a range that were visible at an earlier moment.
 *
 * <p>This merges two iterations in key order: over replaced versions and over current ones. For each key, the first
 * change after the moment decides. The version that it replaced was visible, unless that version is newer than the
 * moment; then the key did not exist. Without such a change, the current version is the visible one.
 */
final class VersionsAt implements Versions {
    private final Moment moment;
    private final Cursor current;
    private final Cursor history;
    private @Nullable Bytes currentKey;
    private @Nullable Bytes historyKey;
    private @Nullable Bytes key;
    private byte @Nullable [] version;

    /** Takes over a cursor with at least the versions in the range that were replaced after the moment. */
    VersionsAt(Keyspace keyspace, KeyRange range, Moment moment, Cursor history) {
        this.moment = moment;
        this.history = history;
        this.current = keyspace.scan(range.currentFrom(), range.currentTo());
        advanceCurrent();
        advanceHistory();
    }

    /** Opens the versions by a scan of the range's history. */
    static Versions open(Keyspace keyspace, KeyRange range, Moment moment) {
        Cursor history =
                HistoryLayout.of(keyspace).scan(keyspace, range.historyFrom(), range.historyTo(), moment.revision());
        return new VersionsAt(keyspace, range, moment, history);
    }

    @Override
    public boolean next() {
        while (true) {
            Bytes candidate = lower(currentKey, historyKey);
            if (candidate == null) {
                return false;
            }
            key = candidate;
            version = visible(candidate);
            if (same(candidate, currentKey)) {
                advanceCurrent();
            }
            if (version != null) {
                return true;
            }
        }
    }

    /** Returns the visible version of the key and moves the history cursor past that key. */
    private byte @Nullable [] visible(Bytes candidate) {
        boolean decided = false;
        byte[] found = null;
        while (same(candidate, historyKey)) {
            if (!decided && moment.precedes(history.key())) {
                decided = true;
                byte[] replaced = history.value();
                found = moment.contains(candidate, replaced) ? replaced : null;
            }
            advanceHistory();
        }
        if (decided || !same(candidate, currentKey)) {
            return found;
        }
        byte[] record = current.value();
        return moment.contains(candidate, record) ? record : null;
    }

    private static boolean same(Bytes one, @Nullable Bytes other) {
        return other != null && one.equals(other);
    }

    private static @Nullable Bytes lower(@Nullable Bytes one, @Nullable Bytes other) {
        if (one == null || other == null) {
            return one == null ? other : one;
        }
        return one.compareTo(other) <= 0 ? one : other;
    }

    private void advanceCurrent() {
        currentKey = current.next() ? RecordKeys.keyOfCurrent(current.key()) : null;
    }

    private void advanceHistory() {
        historyKey = history.next() ? RecordKeys.keyOfHistory(history.key()) : null;
    }

    @Override
    public Bytes key() {
        Bytes here = key;
        if (here == null) {
            throw new IllegalStateException("the cursor is not at a key");
        }
        return here;
    }

    @Override
    public byte[] version() {
        byte[] here = version;
        if (here == null) {
            throw new IllegalStateException("the cursor is not at a version");
        }
        return here;
    }

    @Override
    public void close() {
        current.close();
        history.close();
    }
}
