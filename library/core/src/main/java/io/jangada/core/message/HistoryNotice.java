package io.jangada.core.message;

import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import java.util.List;

/**
 * Shows to which group the log of the sender belongs. Indexes and terms cannot show that, because each group counts
 * them from 1.
 *
 * @param latest the membership in force, with the identity of the group and the incarnations of its members
 * @param asks whether the receiver must answer with its own notice
 */
public record HistoryNotice(NodeId from, NodeId to, Stage stage, MembershipAt latest, boolean asks)
        implements ExtensionMessage {
    /** The progress of a log from its creation to a committed identity. The order is part of the wire format. */
    public enum Stage {
        /** The log has no entry and no snapshot. */
        EMPTY,
        /** The log has entries, but no identity that is known to be committed. */
        STARTED,
        /** The identity is committed. */
        IDENTIFIED,
        /** The log begins with an initial state, which contains the identity. */
        SEEDED;

        /** Returns the number of this stage on the wire. */
        public int code() {
            return List.of(values()).indexOf(this);
        }

        /** Returns the stage with this number, or throws an {@link IllegalArgumentException}. */
        public static Stage ofCode(long code) {
            if (code < 0 || code >= values().length) {
                throw new IllegalArgumentException("stage " + code + " is unknown");
            }
            return values()[(int) code];
        }
    }
}
