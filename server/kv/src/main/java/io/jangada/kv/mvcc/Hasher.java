package io.jangada.kv.mvcc;

/** Computes a 64-bit hash of a sequence of numbers and byte strings. It is fast and not cryptographic. */
final class Hasher {
    private static final long MULTIPLIER = 0x9E37_79B9_7F4A_7C15L;

    private long hash = 0x4A61_6E67_6164_61L;

    void add(long number) {
        hash = Long.rotateLeft((hash ^ number) * MULTIPLIER, 29);
        hash ^= hash >>> 31;
    }

    /** Includes the length, so that different sequences of entries do not produce the same input. */
    void add(byte[] bytes) {
        add(bytes.length);
        int at = 0;
        for (; at + 8 <= bytes.length; at += 8) {
            add(RecordKeys.getLong(bytes, at));
        }
        long rest = 0;
        for (; at < bytes.length; at++) {
            rest = rest << 8 | (bytes[at] & 0xFF);
        }
        add(rest);
    }

    long value() {
        return hash;
    }
}
