package io.jangada.core.message;

import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;

/**
 * Tells a node without a leader where its group has moved, so that it can send a {@link RemovalQuery} there. A host
 * sends it for a replica that it has removed. It proves nothing.
 *
 * @param members the last membership of that replica, with only the addresses and the identity
 */
public record MovedNotice(NodeId from, NodeId to, Membership members) implements ExtensionMessage {}
