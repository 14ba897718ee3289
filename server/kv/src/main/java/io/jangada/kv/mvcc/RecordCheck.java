package io.jangada.kv.mvcc;

import io.jangada.kv.encoding.AuthRecords;
import io.jangada.kv.model.Bytes;

/**
 * Checks that a record from a snapshot or backup has the layout of its type. The store trusts its records, so an
 * invalid one would fail a later read or command instead of the restore.
 */
final class RecordCheck {
    private RecordCheck() {}

    /** Throws an {@link IllegalArgumentException} with the reason if the store could not read the record. */
    static void require(byte[] key, byte[] value) {
        if (!RecordKeys.isWellFormed(key)) {
            throw new IllegalArgumentException(
                    "its key of " + key.length + " bytes does not have the layout of its type");
        }
        switch (key[0]) {
            case RecordKeys.CURRENT, RecordKeys.HISTORY -> requireVersion(value);
            case RecordKeys.EVENT -> requireEvent(key, value);
            case RecordKeys.LEASE -> requireLength(value, LeaseTable.BYTES);
            case RecordKeys.SETTINGS -> AuthRecords.settings(value, Bytes.EMPTY);
            case RecordKeys.USER -> AuthRecords.user("", value);
            case RecordKeys.ROLE -> AuthRecords.role("", value);
            case RecordKeys.TOKEN -> AuthRecords.expiry(value);
            case RecordKeys.ENDED_TOKEN -> AuthRecords.endedToken(value);
            case RecordKeys.RESTORE -> RestoreTable.decode(value);
            default -> {} // the other types allow any value
        }
    }

    private static void requireVersion(byte[] value) {
        requireLength(value, Version.MIN_BYTES);
        if (Version.version(value) < 1 || Version.create(value) < 1 || Version.mod(value) < Version.create(value)) {
            throw new IllegalArgumentException("it has impossible revisions or an impossible version");
        }
    }

    private static void requireEvent(byte[] key, byte[] value) {
        requireLength(value, 1);
        if (RecordKeys.revisionOf(key) < 1 || RecordKeys.subOf(key) < 0) {
            throw new IllegalArgumentException("it has an impossible revision or position");
        }
    }

    private static void requireLength(byte[] value, int minBytes) {
        if (value.length < minBytes) {
            throw new IllegalArgumentException("its value has " + value.length + " bytes instead of " + minBytes);
        }
    }
}
