package io.jangada.core.model;

/**
 * The end of the entries that a node with a damaged disk may have acknowledged. The positions are known, although the
 * entries are lost.
 *
 * <p>The node votes as if it still had the entries up to {@code certain} (§5.4.1). Otherwise, the loss of one copy
 * could let a candidate without a committed entry win (FAST'18, "Protocol-Aware Recovery"). The positions are deleted
 * when the log has reached them again.
 *
 * @param certain the last entry that was certainly durable, and may have been acknowledged; index 0 if there is none
 * @param possible the last entry that an incomplete write may have reached; never before {@code certain}. The entries
 *     after {@code certain} count as not acknowledged
 */
public record Promised(LogPosition certain, LogPosition possible) {
    private static final LogPosition NOWHERE = new LogPosition(0, 0);

    /** No lost entries. */
    public static final Promised NOTHING = new Promised(NOWHERE, NOWHERE);

    public Promised {
        if (certain.isAfter(possible)) {
            throw new IllegalArgumentException(
                    "the certain position " + certain + " is after the possible one " + possible);
        }
    }

    public boolean isNothing() {
        return possible.index() == 0;
    }
}
