package io.jangada.core.membership;

/** The number with which a member announces its release to its peers: 9 for 0.9.x. */
public final class ReleaseNumber {
    public static final int OWN = 9;

    /** The oldest release beside which a member runs. */
    public static final int LAST = 8;

    private ReleaseNumber() {}

    /** Returns the reason for refusing a peer before {@link #LAST}. Both sides log it. */
    public static String tooOld(String peer) {
        return peer + " runs a release before 0.8.0, which cannot share a group with 0.9.0. Upgrade to 0.8.0 first, or"
                + " stop all members and start them with 0.9.0. For the first way, begin by starting the members of"
                + " 0.9.0 with 0.8.0, so that the group keeps its quorum";
    }
}
