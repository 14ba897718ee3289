package io.jangada.core.step;

/** The result of a leadership transfer or of a requested step-down. */
public enum TransferOutcome {
    /**
     * This node is no longer the leader. After a transfer, the target was asked to take over and a later term has a
     * leader. A transfer to the node that already leads ends with this outcome at once.
     */
    DONE("done"),
    /** This node is not the leader. */
    NOT_LEADER("this node is not the leader; send the request to the leader"),
    /** The target is not a voter, or is not allowed to lead. */
    BAD_TARGET("the target is not a voter that may lead; choose another voter"),
    /** No other voter has answered recently. */
    NO_TARGET("no other voter can be reached; start one, then try again"),
    /** Another transfer is in progress. */
    BUSY("another leadership transfer is in progress; wait until it ends or abort it"),
    /** A change of the voters is in progress. */
    CHANGE_OPEN("a membership change or a restore is in progress; try again when it is finished"),
    /** The target did not catch up or take over in time. This node is still the leader. */
    TIMED_OUT("the target did not take over in time, and this node still leads; check the target, then try again"),
    /** The transfer was aborted on request. This node is still the leader. */
    ABORTED("the transfer was aborted; this node still leads");

    private final String advice;

    TransferOutcome(String advice) {
        this.advice = advice;
    }

    /** Returns an explanation for the user, with advice. */
    public String advice() {
        return advice;
    }
}
