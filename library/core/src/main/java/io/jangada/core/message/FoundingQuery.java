package io.jangada.core.message;

import io.jangada.core.model.NodeId;

/**
 * Asks an initial member whether the group already exists. A node with an empty log sends it before it votes, so that
 * it does not found a second group. The response is a {@link FoundingReport}.
 */
public record FoundingQuery(NodeId from, NodeId to) implements ExtensionMessage {}
