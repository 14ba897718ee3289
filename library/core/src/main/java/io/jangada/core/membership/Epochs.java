package io.jangada.core.membership;

/**
 * The numbers of epochs. After a recovery or a start from a backup, a group continues at an index and a term above all
 * that the lost group has used ({@code docs/internals/decisions.md}: "Each restore starts an epoch").
 */
public final class Epochs {
    /** The value of {@code NodeStatus.waitingFor} while a node has a leader and awaits an epoch. */
    public static final String WAIT = "the start of an epoch after the restore or recovery. If this lasts, check that"
            + " the clocks of the members agree";

    /** The lowest start of an epoch: the year 2001, in microseconds since 1970. */
    private static final long LOWEST_START = 1_000_000_000_000_000L;

    /** The entries and elections that a lost group can have had since the backup, if the clocks show nothing. */
    private static final long BLIND_STEP = 1_000_000_000;

    /** The elections that can take place until all members have entered the epoch. */
    private static final long TERM_RESERVE = 100_000;

    /** The terms of an epoch that has just started are ahead of the time by at most this amount. */
    private static final long LONGEST_WAIT_MICROS = 10_000_000;

    private Epochs() {}

    /**
     * Returns the terms that the first election skips, which mark the log as one that awaits an epoch. Release 0.7.0
     * skips a million, so the mark of the first epoch is larger. Later ones must stay close to the time.
     *
     * @param lastTerm the term before that election
     */
    public static long skippedTerms(long lastTerm) {
        return lastTerm < LOWEST_START ? BLIND_STEP : Succession.SKIPPED_TERMS;
    }

    /** Returns whether a log with an entry of this term awaits an epoch. Only the epoch's snapshot may cover it. */
    public static boolean awaits(long snapshotTerm, long term) {
        return term - snapshotTerm >= skippedTerms(snapshotTerm);
    }

    /**
     * Returns the index and term at which an epoch starts after this entry, or 0 if the caller must ask again later.
     *
     * <p>A counter cannot separate two restores of one backup, so the start is the time. It is never later than the
     * time unless the log already is, because the next restore can use an older backup.
     */
    public static long start(long lastIndex, long term, long epochMillis) {
        long used = Math.max(LOWEST_START, Math.max(lastIndex, term + TERM_RESERVE));
        long micros = Math.min(epochMillis, 1L << 49) * 1_000;
        if (micros > used) {
            return micros;
        }
        return used - micros < LONGEST_WAIT_MICROS ? 0 : used + BLIND_STEP;
    }

    /**
     * Returns whether an epoch can start at this position. The entries before it can have any term, because a member
     * that has not entered the epoch can still win an election.
     */
    public static boolean mayStartAt(long index, long term) {
        return index == term && isInEpoch(index);
    }

    public static boolean isInEpoch(long index) {
        return index >= LOWEST_START;
    }
}
