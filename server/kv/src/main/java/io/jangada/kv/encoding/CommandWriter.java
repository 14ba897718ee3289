package io.jangada.kv.encoding;

import io.jangada.kv.model.Bytes;
import java.util.Arrays;

/** Writes the fields of an encoded command. */
public final class CommandWriter {
    /** Space for the few fields after a large value, which would otherwise double the buffer. */
    private static final long SPARE_BYTES = 256;

    private byte[] buffer = new byte[64];
    private int length;

    public void octet(int value) {
        room(1);
        buffer[length++] = (byte) value;
    }

    /**
     * Writes seven bits in each byte, the lowest first; the top bit is set in all bytes but the last. Negative numbers
     * take ten bytes.
     */
    public void number(long value) {
        room(10);
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            buffer[length++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        buffer[length++] = (byte) rest;
    }

    public void bytes(Bytes value) {
        number(value.length());
        room(value.length());
        System.arraycopy(value.array(), 0, buffer, length, value.length());
        length += value.length();
    }

    private void room(int more) {
        int needed = Math.addExact(length, more);
        if (needed > buffer.length) {
            buffer = Arrays.copyOf(
                    buffer, (int) Math.min(Integer.MAX_VALUE - 8L, Math.max(needed + SPARE_BYTES, buffer.length * 2L)));
        }
    }

    public byte[] finish() {
        return Arrays.copyOf(buffer, length);
    }
}
