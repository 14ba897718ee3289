package io.jangada.kv.mvcc;

import io.jangada.kv.model.Bytes;

/**
 * Checks in constant memory that the puts among the events of a stream are those of its versions. It compares sums of
 * hashes of key and revision. A stream without any put among its events is valid too.
 */
final class EventCheck {
    private final Meta meta;
    private long difference;
    private boolean hasPuts;

    EventCheck(Meta meta) {
        this.meta = meta;
    }

    /** Adds a record that has passed {@link RecordCheck}. */
    void add(byte[] key, byte[] value) {
        if (key[0] == RecordKeys.CURRENT) {
            difference += hash(RecordKeys.nameOf(key), Version.mod(value));
        } else if (key[0] == RecordKeys.HISTORY) {
            difference += hash(RecordKeys.keyOfHistory(key), Version.mod(value));
        } else if (key[0] == RecordKeys.EVENT && (value[0] & StateRecords.DELETION) == 0) {
            difference -= hash(RecordKeys.nameOf(value), RecordKeys.revisionOf(key));
            hasPuts = true;
        }
    }

    /** Returns 0 for a revision whose events the state does not have. */
    private long hash(Bytes key, long revision) {
        Hasher hasher = new Hasher();
        hasher.add(key.array());
        hasher.add(revision);
        return revision < meta.compactRevision() || revision > meta.revision() ? 0 : hasher.value();
    }

    boolean passes() {
        return difference == 0 || !hasPuts;
    }
}
