package io.jangada.kv.memory;

import java.util.concurrent.ThreadLocalRandom;

/** A hash for tables in memory. It differs between processes, so that clients cannot prepare keys that collide. */
public final class SeededHash {
    private static final long SEED = ThreadLocalRandom.current().nextLong();
    private static final long MULTIPLIER = 0x9E37_79B9_7F4A_7C15L;

    private SeededHash() {}

    public static int of(byte[] bytes, int from, int to) {
        long hash = SEED;
        for (int at = from; at < to; at++) {
            hash = (hash ^ (hash >>> 32) ^ (bytes[at] & 0xFF)) * MULTIPLIER;
        }
        return (int) (hash >>> 32);
    }
}
