package io.jangada.core.message;

import io.jangada.core.model.NodeId;

/** The response to a {@link FoundingQuery}. */
public record FoundingReport(NodeId from, NodeId to, Finding finding) implements ExtensionMessage {

    /** The state of the group, as the log of the sender shows it. */
    public enum Finding {
        /** The sender is empty, or is a learner that knows no committed entry. */
        NO_GROUP,
        GROUP_EXISTS,
        /** The group exists, and the receiver is not a member or has another incarnation than the member. */
        REJECTED
    }
}
