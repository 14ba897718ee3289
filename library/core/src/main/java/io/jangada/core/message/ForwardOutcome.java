package io.jangada.core.message;

/** The result of a forwarded request. The codes are part of the wire format. */
public enum ForwardOutcome {
    /** The leader has appended it to its log. */
    APPENDED(0),
    /** Rejected: the receiver is not the leader. */
    NOT_LEADER(1),
    /** Rejected: the leader has reached a limit. */
    OVERLOADED(2),
    /** Rejected for the reason in the response. */
    REFUSED(3),
    /** Rejected: the leader's disk is nearly full. */
    NO_SPACE(4);

    private final int code;

    ForwardOutcome(int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }

    /**
     * Returns the outcome with this code.
     *
     * @throws IllegalArgumentException if the code is unknown
     */
    public static ForwardOutcome ofCode(int code) {
        return switch (code) {
            case 0 -> APPENDED;
            case 1 -> NOT_LEADER;
            case 2 -> OVERLOADED;
            case 3 -> REFUSED;
            case 4 -> NO_SPACE;
            default -> throw new IllegalArgumentException("unknown forward outcome " + code);
        };
    }
}
