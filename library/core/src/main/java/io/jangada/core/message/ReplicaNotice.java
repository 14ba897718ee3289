package io.jangada.core.message;

import io.jangada.core.model.NodeId;

/**
 * The response to a message for an earlier replica. Its {@link ReplicaMessage} reports the replica that runs on the
 * host.
 */
public record ReplicaNotice(NodeId from, NodeId to) implements ExtensionMessage {}
