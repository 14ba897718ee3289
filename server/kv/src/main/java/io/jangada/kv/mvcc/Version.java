package io.jangada.kv.mvcc;

import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KeyValue;
import java.util.Arrays;

/**
 * One version of a key in a stream: create revision, mod revision, version and lease (8 bytes each, big-endian), then
 * the value. Stores of the formats 1 to 4 have the same records.
 */
public final class Version {
    private static final int CREATE = 0;
    private static final int MOD = 8;
    private static final int VERSION = 16;
    private static final int LEASE = 24;
    private static final int VALUE = 32;

    /** The length of a version with an empty value. */
    static final int MIN_BYTES = VALUE;

    private Version() {}

    public static byte[] encode(KeyValue kv) {
        byte[] value = kv.value().array();
        byte[] out = new byte[VALUE + value.length];
        RecordKeys.putLong(out, CREATE, kv.createRevision());
        RecordKeys.putLong(out, MOD, kv.modRevision());
        RecordKeys.putLong(out, VERSION, kv.version());
        RecordKeys.putLong(out, LEASE, kv.lease());
        System.arraycopy(value, 0, out, VALUE, value.length);
        return out;
    }

    public static KeyValue decode(Bytes key, byte[] record) {
        return new KeyValue(key, create(record), mod(record), version(record), value(record), lease(record));
    }

    static long create(byte[] record) {
        return RecordKeys.getLong(record, CREATE);
    }

    static long mod(byte[] record) {
        return RecordKeys.getLong(record, MOD);
    }

    static long version(byte[] record) {
        return RecordKeys.getLong(record, VERSION);
    }

    static long lease(byte[] record) {
        return RecordKeys.getLong(record, LEASE);
    }

    static Bytes value(byte[] record) {
        return Bytes.wrap(Arrays.copyOfRange(record, VALUE, record.length));
    }
}
