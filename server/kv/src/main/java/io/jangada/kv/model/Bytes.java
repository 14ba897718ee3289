package io.jangada.kv.model;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** An immutable byte string: a key or a value. Byte strings are compared byte by byte as unsigned numbers. */
public final class Bytes implements Comparable<Bytes> {
    public static final Bytes EMPTY = new Bytes(new byte[0]);

    private final byte[] content;

    private Bytes(byte[] content) {
        this.content = content;
    }

    /** Returns a byte string that uses the array without copying it. Do not modify the array after this call. */
    public static Bytes wrap(byte[] content) {
        return content.length == 0 ? EMPTY : new Bytes(content);
    }

    public static Bytes of(String text) {
        return wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    public int length() {
        return content.length;
    }

    public boolean isEmpty() {
        return content.length == 0;
    }

    public byte at(int position) {
        return content[position];
    }

    /** Returns the internal array, not a copy. Do not modify it. */
    public byte[] array() {
        return content;
    }

    @Override
    public int compareTo(Bytes other) {
        return Arrays.compareUnsigned(content, other.content);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Bytes that && Arrays.equals(content, that.content);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(content);
    }

    /** Returns the content as UTF-8 text, for logs and tests. */
    @Override
    public String toString() {
        return new String(content, StandardCharsets.UTF_8);
    }
}
