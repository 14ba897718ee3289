package io.jangada.core.membership;

/** The number with which a member announces its release to its peers: 8 for 0.8.x. */
public final class ReleaseNumber {
    public static final int OWN = 8;

    /** The oldest release beside which a member runs. That release announces no number. */
    public static final int LAST = 7;

    private ReleaseNumber() {}

    /** Returns the reason for refusing a peer before {@link #LAST}. Both sides log it. */
    public static String tooOld(String peer) {
        return peer + " runs a release before 0.7.0, which cannot share a group with 0.8.0. Upgrade to 0.7.0 first, or"
                + " stop all members and start them with 0.8.0. For the first way, begin by starting the members of"
                + " 0.8.0 with 0.7.0, so that the group keeps its quorum";
    }
}
