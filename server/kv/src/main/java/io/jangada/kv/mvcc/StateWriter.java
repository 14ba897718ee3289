package io.jangada.kv.mvcc;

import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Writes the state of a store as a stream (docs/internals/formats/store.md describes the format). The same state
 * produces the same bytes on every node: compacted versions are left out, whether or not a node has already removed
 * them. Keeps one record in memory.
 */
public final class StateWriter {
    static final byte[] MAGIC = "JKVS".getBytes(StandardCharsets.US_ASCII);
    private static final int BUFFER_BYTES = 64 << 10;

    private final DataOutputStream out;
    private byte[] previous = {};
    private long records;

    private StateWriter(DataOutputStream out) {
        this.out = out;
    }

    /** Writes everything in this view. Flushes the stream but does not close it. */
    public static void write(View view, OutputStream target) throws IOException {
        try (StateRecords records = new StateRecords(view)) {
            write(records, target, RecordKeys.storeEnd());
        }
    }

    /**
     * Writes a state as {@link #write(View, OutputStream)} does, for a backup: without the key for tokens, with which
     * everyone who can read the backup could identify as any user.
     */
    public static void writeBackup(StateRecords records, OutputStream target) throws IOException {
        write(records, target, RecordKeys.TOKEN_KEY);
    }

    private static void write(StateRecords records, OutputStream target, byte[] end) throws IOException {
        StateWriter writer = begin(target, records.streamVersion(), records.meta());
        records.sendUpTo(end, writer::record);
        writer.end();
    }

    /** Starts a stream with this format version. Add the records in the order of their keys. */
    public static StateWriter begin(OutputStream target, int version, Meta meta) throws IOException {
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(target, BUFFER_BYTES));
        out.write(MAGIC);
        out.writeInt(version);
        out.write(meta.encode());
        return new StateWriter(out);
    }

    /** Ends and flushes the stream. */
    public void end() throws IOException {
        number(0);
        number(0);
        out.writeLong(records);
        out.flush();
    }

    /**
     * Writes only the part of the key that differs from the previous key, because neighbors share most of their bytes.
     */
    public void record(byte[] key, byte[] value) throws IOException {
        int shared = Arrays.mismatch(previous, key);
        number(shared);
        number(key.length - shared);
        out.write(key, shared, key.length - shared);
        number(value.length);
        out.write(value);
        previous = key;
        records++;
    }

    private void number(int value) throws IOException {
        int rest = value;
        while (rest >= 0x80) {
            out.write((rest & 0x7F) | 0x80);
            rest >>>= 7;
        }
        out.write(rest);
    }
}
