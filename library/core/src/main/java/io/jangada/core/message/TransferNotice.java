package io.jangada.core.message;

import io.jangada.core.model.NodeId;

/**
 * Announces a leadership transfer that the sender's host has chosen, not a user. The receiver's host may then move the
 * leadership again soon. The message is for that host, so {@code Raft} ignores it.
 */
public record TransferNotice(NodeId from, NodeId to) implements ExtensionMessage {}
