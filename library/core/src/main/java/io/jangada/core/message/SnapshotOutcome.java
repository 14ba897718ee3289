package io.jangada.core.message;

/** The result of a {@link SnapshotRequest}. The codes are part of the wire format. */
public enum SnapshotOutcome {
    /** The receiver has everything before {@code nextOffset} and needs the next piece. */
    WANTS_MORE(0),
    /** The whole snapshot is durable, and the receiver's log now equals the leader's up to its last entry. */
    INSTALLED(1),
    /** The receiver has already committed all entries of the snapshot. */
    NOT_NEEDED(2),
    /** The snapshot has a wrong checksum or could not be stored. The leader must start the transfer again. */
    REJECTED(3);

    private final int code;

    SnapshotOutcome(int code) {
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
    public static SnapshotOutcome ofCode(int code) {
        return switch (code) {
            case 0 -> WANTS_MORE;
            case 1 -> INSTALLED;
            case 2 -> NOT_NEEDED;
            case 3 -> REJECTED;
            default -> throw new IllegalArgumentException("unknown snapshot outcome " + code);
        };
    }
}
