package io.jangada.core.message;

import io.jangada.core.model.NodeId;

/**
 * Asks a member whether the sender was removed from the group. A node without a leader sends it, because leaders send
 * nothing to former members. The response is a {@link RemovalReport}, or none.
 */
public record RemovalQuery(NodeId from, NodeId to) implements ExtensionMessage {}
