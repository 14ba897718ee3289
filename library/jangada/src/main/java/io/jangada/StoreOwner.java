package io.jangada;

import io.jangada.api.ClusterId;
import io.jangada.api.GroupId;
import io.jangada.core.model.NodeId;

/** The node for which a {@link StoreFactory} opens a store. No two owners may see each other's data. */
public record StoreOwner(ClusterId cluster, NodeId node, GroupId group) {}
