package io.jangada.kv.engine;

import io.jangada.kv.memory.SeededHash;
import java.util.Arrays;

/**
 * Keys in the order of their changes, each with the address of its change. An entry is a number in this order.
 *
 * <p>Not thread-safe. Entries never change, so other threads can read a {@link #prefix} while the list grows.
 */
final class KeyList {
    private byte[] bytes;

    /** Each key ends at the start of the next one. */
    private int[] starts;

    private int[] addresses;
    private int size;

    KeyList() {
        this(new byte[256], new int[16], new int[16], 0);
    }

    private KeyList(byte[] bytes, int[] starts, int[] addresses, int size) {
        this.bytes = bytes;
        this.starts = starts;
        this.addresses = addresses;
        this.size = size;
    }

    /** Adds a key. The address must be higher than all earlier ones. */
    void add(byte[] key, int address) {
        int start = starts[size];
        if (start + key.length > bytes.length) {
            bytes = Arrays.copyOf(bytes, 2 * (start + key.length));
        }
        if (size + 1 == starts.length) {
            starts = Arrays.copyOf(starts, 2 * starts.length);
            addresses = Arrays.copyOf(addresses, starts.length);
        }
        System.arraycopy(key, 0, bytes, start, key.length);
        addresses[size] = address;
        starts[++size] = start + key.length;
    }

    /** Returns the current entries without copying them. Do not add to the result. */
    KeyList prefix() {
        return new KeyList(bytes, starts, addresses, size);
    }

    int size() {
        return size;
    }

    int address(int entry) {
        return addresses[entry];
    }

    byte[] key(int entry) {
        return Arrays.copyOfRange(bytes, starts[entry], starts[entry + 1]);
    }

    int length(int entry) {
        return starts[entry + 1] - starts[entry];
    }

    /**
     * Returns the length of the common prefix of two keys.
     *
     * @param least a length that the keys are known to share
     * @param most the limit of the result; at most the length of the first key
     */
    int sharedBytes(int entry, int other, int least, int most) {
        int end = Math.min(most, length(other));
        int shared = Arrays.mismatch(
                bytes, starts[entry] + least, starts[entry] + end, bytes, starts[other] + least, starts[other] + end);
        return shared >= 0 ? least + shared : end;
    }

    /** Returns four bytes of a key, big-endian, with zeros after its end. */
    int intAt(int entry, int offset) {
        int number = 0;
        int from = starts[entry] + offset;
        for (int at = from; at < from + Integer.BYTES; at++) {
            number = number << 8 | (at < starts[entry + 1] ? bytes[at] & 0xFF : 0);
        }
        return number;
    }

    int hash(int entry) {
        return SeededHash.of(bytes, starts[entry], starts[entry + 1]);
    }

    int compare(int entry, byte[] key) {
        return Arrays.compareUnsigned(bytes, starts[entry], starts[entry + 1], key, 0, key.length);
    }

    int compare(int entry, int other) {
        return Arrays.compareUnsigned(bytes, starts[entry], starts[entry + 1], bytes, starts[other], starts[other + 1]);
    }
}
