package io.jangada.core.notice;

import java.util.Arrays;
import java.util.List;

/**
 * A position in the big-endian bytes of a notice. A read beyond their end throws an {@link IllegalArgumentException}.
 * The core does not use {@code java.nio}.
 */
public final class NoticeBytes {

    private final byte[] bytes;
    private int at;

    public NoticeBytes(byte[] bytes) {
        this.bytes = bytes;
    }

    /** Returns the bytes of these numbers, eight for each. */
    public static byte[] of(long... numbers) {
        return withRoom(0, numbers).bytes;
    }

    /** Returns the bytes of these numbers, the count of the arrays, and each array after its length. */
    static byte[] withList(List<byte[]> arrays, long... numbers) {
        int size = Long.BYTES;
        for (byte[] array : arrays) {
            size += Integer.BYTES + array.length;
        }
        NoticeBytes out = withRoom(size, numbers).put(arrays.size());
        arrays.forEach(out::putSized);
        return out.bytes;
    }

    static NoticeBytes withRoom(int followingBytes, long... numbers) {
        NoticeBytes out = new NoticeBytes(new byte[numbers.length * Long.BYTES + followingBytes]);
        for (long number : numbers) {
            out.put(number);
        }
        return out;
    }

    public byte[] array() {
        return bytes;
    }

    public NoticeBytes put(boolean flag) {
        return put(flag ? 1 : 0, 1);
    }

    public NoticeBytes put(long number) {
        return put(number, Long.BYTES);
    }

    private NoticeBytes put(long number, int size) {
        for (int i = size - 1; i >= 0; i--) {
            bytes[at++] = (byte) (number >>> (i * Byte.SIZE));
        }
        return this;
    }

    public NoticeBytes put(byte[] array) {
        System.arraycopy(array, 0, bytes, at, array.length);
        at += array.length;
        return this;
    }

    /** Writes an array after its length. */
    void putSized(byte[] array) {
        put(array.length, Integer.BYTES).put(array);
    }

    public int remaining() {
        return bytes.length - at;
    }

    public boolean flag() {
        return number(1) != 0;
    }

    public long number() {
        return number(Long.BYTES);
    }

    private long number(int size) {
        long number = 0;
        for (int left = atMost(remaining(), size); left > 0; left--) {
            number = number << Byte.SIZE | (bytes[at++] & 0xff);
        }
        return number;
    }

    int count(int limit) {
        return atMost(limit, number());
    }

    /** Reads what {@link #putSized} has written. */
    byte[] sized() {
        return take(number(Integer.BYTES));
    }

    List<byte[]> sizedList(int limit) {
        byte[][] arrays = new byte[count(limit)][];
        Arrays.setAll(arrays, i -> sized());
        return Arrays.asList(arrays);
    }

    public byte[] take(long length) {
        int from = at;
        at += atMost(remaining(), length);
        return Arrays.copyOfRange(bytes, from, at);
    }

    private static int atMost(int limit, long value) {
        if (value < 0 || value > limit) {
            throw new IllegalArgumentException(value + " is not between 0 and " + limit);
        }
        return (int) value;
    }
}
