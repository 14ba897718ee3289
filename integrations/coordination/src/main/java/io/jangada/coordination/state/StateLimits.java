package io.jangada.coordination.state;

/** The limits of the state. They decide the results of commands, so all members must have the same. */
public final class StateLimits {
    public static final int NAME_CHARS = 200;
    public static final int VALUE_CHARS = 16_384;
    public static final long LEAST_TIME_TO_LIVE_MILLIS = 1_000;
    public static final long MOST_TIME_TO_LIVE_MILLIS = 3_600_000;

    /** The rows in an answer about claims. */
    public static final int ROWS = 1_000;

    /** A name with its kind, or a description of an instance or a thread. */
    public static final int TEXT_CHARS = 256;

    static final int OWNERS = 4_096;
    static final int CLAIMS = 250_000;
    static final int COUNTERS = 100_000;

    /** With three bytes for each character, a whole map still fits into one message to a remote client. */
    static final int MAP_CHARS = 500_000;

    static final int ALL_MAPS_CHARS = 16_000_000;

    /** The size of an entry in addition to its key and value. */
    static final int ENTRY_CHARS = 64;

    private StateLimits() {}
}
