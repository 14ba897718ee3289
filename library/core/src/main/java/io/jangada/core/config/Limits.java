package io.jangada.core.config;

/**
 * Limits for the memory and the messages of a core. A request over a limit is rejected.
 *
 * <p>Start with the defaults: {@code Limits.DEFAULT.withMaxCommandBytes(4 << 20)}.
 *
 * @param maxCommandBytes the size of the largest command
 * @param maxAppendBytes the payload of one append message; a larger entry is sent alone
 * @param maxInflightAppends the number of unanswered append messages for each follower
 * @param maxInflightBytes the payload of the unanswered append messages for each follower
 * @param maxUncommittedBytes the payload of the leader's entries that are not yet both committed and durable on its
 *     disk
 * @param maxTailBytes the payload of the latest entries that stay in memory for followers and the state machine
 * @param maxPendingReads the number of linearizable reads that wait for confirmation
 */
public record Limits(
        int maxCommandBytes,
        int maxAppendBytes,
        int maxInflightAppends,
        long maxInflightBytes,
        long maxUncommittedBytes,
        long maxTailBytes,
        int maxPendingReads) {

    public static final Limits DEFAULT = new Limits(2 << 20, 1 << 20, 1_024, 16L << 20, 64L << 20, 32L << 20, 100_000);

    public Limits {
        atLeast("maxCommandBytes", maxCommandBytes, 1);
        atLeast("maxAppendBytes", maxAppendBytes, 64);
        atLeast("maxInflightAppends", maxInflightAppends, 1);
        atLeast("maxInflightBytes", maxInflightBytes, 64);
        atLeast("maxUncommittedBytes", maxUncommittedBytes, maxCommandBytes);
        atLeast("maxTailBytes", maxTailBytes, 0);
        atLeast("maxPendingReads", maxPendingReads, 1);
    }

    /** Returns a copy with this value. For a value above {@link #maxUncommittedBytes}, raise that limit first. */
    public Limits withMaxCommandBytes(int value) {
        return new Limits(
                value,
                maxAppendBytes,
                maxInflightAppends,
                maxInflightBytes,
                maxUncommittedBytes,
                maxTailBytes,
                maxPendingReads);
    }

    public Limits withMaxAppendBytes(int value) {
        return new Limits(
                maxCommandBytes,
                value,
                maxInflightAppends,
                maxInflightBytes,
                maxUncommittedBytes,
                maxTailBytes,
                maxPendingReads);
    }

    public Limits withMaxInflightAppends(int value) {
        return new Limits(
                maxCommandBytes,
                maxAppendBytes,
                value,
                maxInflightBytes,
                maxUncommittedBytes,
                maxTailBytes,
                maxPendingReads);
    }

    public Limits withMaxInflightBytes(long value) {
        return new Limits(
                maxCommandBytes,
                maxAppendBytes,
                maxInflightAppends,
                value,
                maxUncommittedBytes,
                maxTailBytes,
                maxPendingReads);
    }

    public Limits withMaxUncommittedBytes(long value) {
        return new Limits(
                maxCommandBytes,
                maxAppendBytes,
                maxInflightAppends,
                maxInflightBytes,
                value,
                maxTailBytes,
                maxPendingReads);
    }

    public Limits withMaxTailBytes(long value) {
        return new Limits(
                maxCommandBytes,
                maxAppendBytes,
                maxInflightAppends,
                maxInflightBytes,
                maxUncommittedBytes,
                value,
                maxPendingReads);
    }

    public Limits withMaxPendingReads(int value) {
        return new Limits(
                maxCommandBytes,
                maxAppendBytes,
                maxInflightAppends,
                maxInflightBytes,
                maxUncommittedBytes,
                maxTailBytes,
                value);
    }

    private static void atLeast(String name, long value, long least) {
        if (value < least) {
            throw new IllegalArgumentException(name + " is " + value + "; it must be at least " + least);
        }
    }
}
