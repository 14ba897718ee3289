package io.jangada.testkit.explore;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Numbers distinct byte strings from 0. It compares all bytes, so a collision of hashes never merges two strings. */
final class Dictionary {
    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final int PAGE_BYTES = 1 << 16;

    /** Each string is in one page, after two bytes with its length. */
    private final List<byte[]> pages = new ArrayList<>();

    private final IntColumn offsets = new IntColumn();
    private int usedBytes = PAGE_BYTES;
    /** The hash of a string in the upper half, and its number plus 1 in the lower half; 0 for a free slot. */
    private long[] slots = new long[1 << 10];

    int size() {
        return offsets.size();
    }

    /** Returns the number of the content of this buffer. A new string gets the previous {@link #size}. */
    int numberOf(Varints buffer) {
        int hash = hash(buffer.array(), buffer.length());
        int slot = hash & (slots.length - 1);
        for (; slots[slot] != 0; slot = (slot + 1) & (slots.length - 1)) {
            if ((int) (slots[slot] >>> 32) == hash && isEqual((int) slots[slot] - 1, buffer)) {
                return (int) slots[slot] - 1;
            }
        }
        store(buffer);
        slots[slot] = (long) hash << 32 | size();
        if (size() > slots.length / 5 * 4) {
            grow();
        }
        return size() - 1;
    }

    /** Loads the string with this number into the buffer. */
    void load(int number, Varints buffer) {
        int offset = offsets.get(number);
        byte[] page = pages.get(offset / PAGE_BYTES);
        int at = offset % PAGE_BYTES;
        buffer.load(page, at + 2, lengthAt(page, at));
    }

    private static int lengthAt(byte[] page, int at) {
        return (page[at] & 0xff) << 8 | (page[at + 1] & 0xff);
    }

    private boolean isEqual(int number, Varints buffer) {
        int offset = offsets.get(number);
        byte[] page = pages.get(offset / PAGE_BYTES);
        int at = offset % PAGE_BYTES;
        return Arrays.equals(page, at + 2, at + 2 + lengthAt(page, at), buffer.array(), 0, buffer.length());
    }

    private void store(Varints buffer) {
        int length = buffer.length();
        if (usedBytes + 2 + length > PAGE_BYTES) {
            pages.add(new byte[PAGE_BYTES]);
            usedBytes = 0;
        }
        byte[] page = pages.get(pages.size() - 1);
        offsets.add(Math.toIntExact((pages.size() - 1L) * PAGE_BYTES + usedBytes));
        page[usedBytes] = (byte) (length >> 8);
        page[usedBytes + 1] = (byte) length;
        System.arraycopy(buffer.array(), 0, page, usedBytes + 2, length);
        usedBytes += 2 + length;
    }

    private void grow() {
        long[] larger = new long[2 * slots.length];
        for (long entry : slots) {
            if (entry != 0) {
                int slot = (int) (entry >>> 32) & (larger.length - 1);
                while (larger[slot] != 0) {
                    slot = (slot + 1) & (larger.length - 1);
                }
                larger[slot] = entry;
            }
        }
        slots = larger;
    }

    private static int hash(byte[] bytes, int length) {
        long hash = length;
        int at = 0;
        for (; at + Long.BYTES <= length; at += Long.BYTES) {
            hash = mix(hash ^ (long) WORDS.get(bytes, at));
        }
        long rest = 0;
        for (; at < length; at++) {
            rest = rest << 8 | (bytes[at] & 0xff);
        }
        return (int) mix(mix(hash ^ rest));
    }

    static long mix(long value) {
        long mixed = value * 0x9e3779b97f4a7c15L;
        return mixed ^ (mixed >>> 32);
    }
}
