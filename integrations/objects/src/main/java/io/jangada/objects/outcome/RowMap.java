package io.jangada.objects.outcome;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sorted map of encoded rows. A changed copy shares all other rows.
 *
 * @param bytes the sum of {@link #costOf} for all rows
 */
public record RowMap(SharedTree<byte[]> rows, long bytes) {
    public static final RowMap EMPTY = new RowMap(new SharedTree<>(), 0);

    /** The memory of a tree node, a string and two array headers. */
    private static final int OVERHEAD_BYTES = 128;

    /** A boxed number in a hash table needs 64 bytes, and the limits for reads expect four times the size of a row. */
    private static final int ITEM_BYTES = 16;

    /** Returns the size with which a row counts towards limits. */
    public static long costOf(String key, byte @Nullable [] value) {
        return value == null ? 0 : (long) OVERHEAD_BYTES + key.length() + value.length;
    }

    /** Returns the size with which a decoded row counts. Small items need far more memory than their JSON. */
    public static long decodedCostOf(String key, byte[] value) {
        long items = 0;
        for (byte each : value) {
            items += each == ',' ? 1 : 0;
        }
        return Math.max(costOf(key, value), items * ITEM_BYTES);
    }

    /** Returns a key with the order of this number, which must not be negative. */
    public static String keyOf(long number) {
        return new String(ByteBuffer.allocate(Long.BYTES).putLong(number).array(), StandardCharsets.ISO_8859_1);
    }

    /** Returns the number at the start of a key. */
    public static long numberOf(String key) {
        return ByteBuffer.wrap(key.getBytes(StandardCharsets.ISO_8859_1)).getLong();
    }

    /** Returns a copy with this row, or without the key if the value is null. */
    public RowMap with(String key, byte @Nullable [] value) {
        return new RowMap(rows.with(key, value), bytes + costOf(key, value) - costOf(key, rows.get(key)));
    }

    /** Returns whether another map has the same keys and bytes. */
    public boolean hasSameRows(RowMap other) {
        return bytes == other.bytes
                && rows.entrySet().stream()
                        .allMatch(row -> Arrays.equals(row.getValue(), other.rows.get(row.getKey())));
    }

    /** Returns the first row whose key is at least this number, or null. */
    Map.@Nullable Entry<String, byte[]> from(long number) {
        return rows.isEmpty() ? null : rows.at(rows.countBelow(keyOf(number)));
    }

    void writeTo(DataOutputStream out) throws IOException {
        out.writeInt(rows.size());
        for (Map.Entry<String, byte[]> row : rows.entrySet()) {
            out.writeUTF(row.getKey());
            writeBlock(out, row.getValue());
        }
    }

    static RowMap readFrom(DataInputStream in) throws IOException {
        RowMap map = EMPTY;
        for (int left = in.readInt(); left > 0; left--) {
            map = map.with(in.readUTF(), readBlock(in));
        }
        return map;
    }

    static void writeBlock(DataOutputStream out, byte[] bytes) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    static byte[] readBlock(DataInputStream in) throws IOException {
        int length = in.readInt();
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException("The data of the replicated object is truncated. Use an intact copy");
        }
        return bytes;
    }
}
