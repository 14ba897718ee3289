package io.jangada.kv.mvcc;

import io.jangada.kv.model.Bytes;
import java.util.Set;

/**
 * The state of the keys just before the event {@code (revision, sub)}, which need not exist.
 *
 * @param ownKeys the keys that earlier events of the same revision have put and not deleted again. A version does not
 *     contain its sub, so only this set shows whether a version of that revision existed
 */
record Moment(long revision, int sub, Set<Bytes> ownKeys) {

    /** Returns the state at a revision, after all its events. */
    static Moment after(long revision) {
        return new Moment(revision + 1, 0, Set.of());
    }

    /** Returns whether the version with this key in the history was replaced only after this moment. */
    boolean precedes(byte[] historyKey) {
        long replacedAt = RecordKeys.revisionOfHistory(historyKey);
        return replacedAt > revision || (replacedAt == revision && RecordKeys.subOfHistory(historyKey) >= sub);
    }

    /** Returns whether a version existed. It must be the first one of its key that was not replaced yet. */
    boolean contains(Bytes key, byte[] version) {
        long mod = Version.mod(version);
        return mod < revision || (mod == revision && ownKeys.contains(key));
    }
}
