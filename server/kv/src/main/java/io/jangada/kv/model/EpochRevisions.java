package io.jangada.kv.model;

/**
 * The revisions at which epochs start. They stay below 10^14 until 2057, because Lua and other languages write only 14
 * digits of a number. No revision repeats while a cluster averages at most 100,000 writes a second.
 */
public final class EpochRevisions {
    /** The start of the year 2026, in microseconds since 1970. */
    private static final long ORIGIN_MICROS = 1_767_225_600_000_000L;

    private static final long MICROS_PER_REVISION = 10;
    private static final long FIFTEEN_DIGITS = 100_000_000_000_000L;

    private EpochRevisions() {}

    /**
     * Returns the first revision of an epoch.
     *
     * @param revision the revision before the epoch. If it has more than 14 digits, the store counts in microseconds
     * @param startMicros the first index of the epoch
     */
    public static long after(long revision, long startMicros) {
        return revision >= FIFTEEN_DIGITS
                ? startMicros
                : Math.max(0, startMicros - ORIGIN_MICROS) / MICROS_PER_REVISION;
    }
}
