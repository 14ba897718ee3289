package io.jangada.kv.mvcc;

import io.jangada.kv.model.Bytes;
import java.util.Arrays;

/**
 * One record in the log of changes: a put or a deletion of a key. It does not contain the value. The value of a put is
 * the key's current version or, if a later change {@code (revision, sub)} replaced it, in the history under the
 * position of that later change. The version that this change replaced is in the history under this change's own
 * position.
 */
record KeyChange(boolean deletion, boolean replaced, Bytes key) {
    private static final int DELETION = 1;
    private static final int REPLACED = 2;

    byte[] encode() {
        byte[] raw = key.array();
        byte[] out = new byte[1 + raw.length];
        out[0] = (byte) ((deletion ? DELETION : 0) | (replaced ? REPLACED : 0));
        System.arraycopy(raw, 0, out, 1, raw.length);
        return out;
    }

    static KeyChange decode(byte[] record) {
        return new KeyChange(
                (record[0] & DELETION) != 0,
                (record[0] & REPLACED) != 0,
                Bytes.wrap(Arrays.copyOfRange(record, 1, record.length)));
    }
}
