package io.jangada.core.model;

/** The type of a log entry. The codes are part of the log format and of the wire format: never reuse one. */
public enum EntryType {
    /**
     * The first entry of a leader, which lets it commit the entries of earlier terms (§5.4.2, §8), or an
     * {@link Entry#time} or {@link Entry#mark}.
     */
    NO_OP(0),
    /** A command for the state machine. */
    COMMAND(1),
    /** A membership, which is in force as soon as it is appended (§6). {@link MembershipCodec} encodes the payload. */
    MEMBERSHIP(2),
    /** A piece of a backup, or the entry that replaces the state by the pieces before it. */
    RESTORE(3),
    /**
     * An entry without payload, after which the sessions of the state machine keep the order of their commands. Release
     * 0.7.0 refuses a log with it, so that it cannot apply the later commands by its own rule.
     */
    UPGRADE(4);

    private final int code;

    EntryType(int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }

    /**
     * Returns the type with this code.
     *
     * @throws IllegalArgumentException if the code is unknown
     */
    public static EntryType ofCode(int code) {
        return switch (code) {
            case 0 -> NO_OP;
            case 1 -> COMMAND;
            case 2 -> MEMBERSHIP;
            case 3 -> RESTORE;
            case 4 -> UPGRADE;
            default -> throw new IllegalArgumentException("unknown entry type " + code);
        };
    }
}
