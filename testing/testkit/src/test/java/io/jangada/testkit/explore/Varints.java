package io.jangada.testkit.explore;

import java.util.Arrays;

/** A growing buffer of numbers in a variable-length encoding. Numbers from 0 to 127 take one byte. */
final class Varints {
    private byte[] bytes = new byte[64];
    private int length;
    private int position;

    void clear() {
        length = 0;
        position = 0;
    }

    void write(long value) {
        if (length + 10 > bytes.length) {
            bytes = Arrays.copyOf(bytes, 2 * length + 10);
        }
        long rest = value;
        for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
            bytes[length++] = (byte) (rest | 0x80);
        }
        bytes[length++] = (byte) rest;
    }

    long read() {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = bytes[position++];
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }

    int readInt() {
        return (int) read();
    }

    boolean hasMore() {
        return position < length;
    }

    /** Replaces the content by these bytes. */
    void load(byte[] source, int from, int count) {
        if (count > bytes.length) {
            bytes = new byte[2 * count];
        }
        System.arraycopy(source, from, bytes, 0, count);
        length = count;
        position = 0;
    }

    byte[] array() {
        return bytes;
    }

    int length() {
        return length;
    }
}
