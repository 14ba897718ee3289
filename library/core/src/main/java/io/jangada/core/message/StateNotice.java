package io.jangada.core.message;

import io.jangada.core.model.NodeId;

/**
 * A question or an answer about the state machine of a member. The node handles it, and the core ignores it.
 *
 * @param id the {@linkplain io.jangada.core.model.Entry#markId() id of a mark}, or the number of a query for versions
 * @param format the format of a digest; 2 in a query for a skip, and its {@code value} in the answer; 1 with the clock
 *     of a member that has an agreed time; otherwise 0
 */
public record StateNotice(NodeId from, NodeId to, Kind kind, long id, int format, long value)
        implements ExtensionMessage {
    /** The meaning of a notice. The codes are part of the wire format. */
    public enum Kind {
        /** A kind of a later version. */
        UNKNOWN(0),
        /** Asks the leader for a mark after the index in {@code value}. */
        MARK_REQUEST(1),
        /** Asks for the digest at a mark. Only a member whose latest mark is this one answers. */
        DIGEST_QUERY(2),
        /** The sender still computes its digest. */
        COMPUTING(3),
        /** The sender has no digest for this mark. */
        NO_DIGEST(4),
        /** The digest of the sender is {@code value}. */
        DIGEST(5),
        /** Asks for the version of the state machine. */
        VERSION_QUERY(6),
        /** The version of the sender is {@code value}. */
        VERSION(7),
        /** Asks whether the receiver waits to skip the command whose index is {@code id}. */
        SKIP_QUERY(8),
        /**
         * The {@code value} is 1 if the sender waits to skip the command, 3 if it has also failed at it and never
         * applied it, 2 if it has applied it, and otherwise 0.
         */
        SKIP(9),
        /** Asks for the clock. The {@code value} is the time on which the voters have agreed, or 0. */
        CLOCK_QUERY(10),
        /** The clock of the sender is {@code value}, in milliseconds since 1970; with id 0, the agreed time. */
        CLOCK(11),
        /** As {@link #DIGEST}, but the state is from a snapshot that no comparison has confirmed. */
        DIGEST_OF_COPY(12);

        private final int code;

        Kind(int code) {
            this.code = code;
        }

        public int code() {
            return code;
        }

        /** Returns the kind with this code, or {@link #UNKNOWN}. */
        public static Kind ofCode(long code) {
            for (Kind kind : values()) {
                if (kind.code == code) {
                    return kind;
                }
            }
            return UNKNOWN;
        }
    }
}
