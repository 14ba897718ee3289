package io.jangada.core.model;

/** The reason why a membership change was rejected. Nothing has changed. The codes are part of the wire format. */
public enum ChangeRefusal {
    CHANGE_OPEN(1, "another membership change or a restore is in progress; try again when it is finished"),
    NO_COMMIT_IN_TERM(2, "the leader has not committed an entry of its term yet; try again in a moment"),
    INDEX_MISMATCH(3, "the membership has changed since it was read; read it again and check the change"),
    WOULD_LOSE_QUORUM(
            4,
            "the group would stop, because the leader reaches no majority of the new voters, or a majority with the"
                    + " witness would lack entries; repair or remove the unreachable or lagging voters first, or"
                    + " force the change"),
    ALREADY_MEMBER(
            5,
            "the node is already a member; a single node that has lost its data needs a new ID, and a new replica"
                    + " on a RaftHost needs the removal of the previous member"),
    NOT_A_MEMBER(6, "the node is not a member"),
    NOT_A_LEARNER(7, "the node is already a voter"),
    NOT_A_VOTER(8, "the node is not a voter"),
    LEARNER_BEHIND(9, "the learner lags too far behind the leader; try again when it has caught up"),
    NO_VOTER_LEFT(10, "the group would have no voters"),
    TRANSFER_OPEN(11, "leadership is being transferred; send the change to the next leader"),
    TOO_LARGE(12, "the new membership is larger than the largest log entry; shorten the addresses"),
    CATCH_UP_FAILED(
            13, "the new member did not catch up in time and stays a learner; promote it when it has caught up"),
    NOTHING_TO_CHANGE(14, "the membership already is as requested"),
    NO_QUORUM(15, "the leader reaches no majority of the voters; repair the network or the nodes, then try again"),
    TOO_MANY_WITNESSES(16, "the voters can have at most one witness, and need a full member; use full members"),
    WITNESS_IS_PERMANENT(
            17,
            "a member cannot become or cease to be a witness; replace it by a node with a new ID, or on a RaftHost by"
                    + " a new replica");

    private final int code;
    private final String advice;

    ChangeRefusal(int code, String advice) {
        this.code = code;
        this.advice = advice;
    }

    public int code() {
        return code;
    }

    /** Returns an explanation for the user, with advice. */
    public String advice() {
        return advice;
    }

    /**
     * Returns the reason with this code.
     *
     * @throws IllegalArgumentException if the code is unknown
     */
    public static ChangeRefusal ofCode(int code) {
        for (ChangeRefusal refusal : values()) {
            if (refusal.code == code) {
                return refusal;
            }
        }
        throw new IllegalArgumentException("unknown reason " + code + " for rejecting a membership change");
    }
}
