package io.jangada.core.message;

import io.jangada.core.model.NodeId;

/**
 * The response to a {@link RemovalQuery}: the latest membership of the sender is committed and lacks the receiver. That
 * alone proves no removal, because the membership can be older than the addition of the receiver. A leader on a host
 * also sends it to a former member that still follows it.
 *
 * @param term the current term of the sender
 * @param membershipIndex the index of that membership
 */
public record RemovalReport(NodeId from, NodeId to, long term, long membershipIndex, Source source)
        implements ExtensionMessage {

    /** The role of the sender. A leader also reports whether its log shows that the receiver was a member. */
    public enum Source {
        NON_LEADER,
        LEADER,
        /** The sender leads, and an earlier committed membership in its log contains the receiver. */
        LEADER_OF_FORMER_MEMBER
    }
}
