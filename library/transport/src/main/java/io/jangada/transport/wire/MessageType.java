package io.jangada.transport.wire;

import org.jspecify.annotations.Nullable;

/**
 * The types of messages: their codes, which are never reused, and the sizes of the fixed fields in their bodies. The
 * codes 21 and 22 belong to batches. Only an extensible frame can have the types above them.
 */
enum MessageType {
    PRE_VOTE_REQUEST(1, 16),
    PRE_VOTE_RESPONSE(2, 10),
    VOTE_REQUEST(3, 17),
    VOTE_RESPONSE(4, 2),
    /** Followed by the entries. */
    APPEND_REQUEST(5, 28),
    APPEND_RESPONSE(6, 26),
    HEARTBEAT_REQUEST(7, 16),
    HEARTBEAT_RESPONSE(8, 16),
    READ_INDEX_REQUEST(9, 8),
    READ_INDEX_RESPONSE(10, 17),
    /** Followed by the command. */
    FORWARD_REQUEST(11, 12),
    FORWARD_RESPONSE(12, 25),
    COMMIT_NOTICE(13, 8),
    TIMEOUT_NOW(14, 0),
    /** Followed by the membership and the chunk. */
    SNAPSHOT_REQUEST(15, 60),
    SNAPSHOT_RESPONSE(16, 25),
    /** Followed by the change. */
    CHANGE_REQUEST(17, 12),
    CHANGE_RESPONSE(18, 18),
    REPAIR_REQUEST(19, 56),
    /** Followed by the entries. */
    REPAIR_RESPONSE(20, 36),
    REMOVAL_QUERY(23, 0),
    REMOVAL_REPORT(24, 9),
    FOUNDING_QUERY(25, 0),
    FOUNDING_REPORT(26, 1),
    REPLICA_NOTICE(27, 0),
    TRANSFER_NOTICE(28, 0),
    /** Followed by the rows. */
    HOST_HEARTBEAT(29, 21),
    /** Followed by the membership. */
    MOVED_NOTICE(30, 4),
    /** Followed by the membership. */
    HISTORY_NOTICE(31, 14),
    STATE_NOTICE(32, 21);

    static final int GROUP_ROW_BYTES = 33;

    private static final @Nullable MessageType[] BY_CODE = new MessageType[FrameLayout.HAS_REPLICAS];

    static {
        for (MessageType type : values()) {
            BY_CODE[type.code] = type;
        }
    }

    private final int code;
    private final int fixedBytes;

    MessageType(int code, int fixedBytes) {
        this.code = code;
        this.fixedBytes = fixedBytes;
    }

    int code() {
        return code;
    }

    int fixedBytes() {
        return fixedBytes;
    }

    /** Returns the type of a message in an extensible frame, or null if it belongs to a later version. */
    static @Nullable MessageType find(int code) {
        return BY_CODE[code];
    }

    /** Returns the type of a message in a frame that is not extensible. */
    static MessageType ofBaseCode(int code) throws MalformedFrameException {
        MessageType type = code < FrameLayout.BATCH_TYPE ? BY_CODE[code] : null;
        if (type == null) {
            throw new MalformedFrameException("frame with message type " + code + ", which this version does not know");
        }
        return type;
    }
}
