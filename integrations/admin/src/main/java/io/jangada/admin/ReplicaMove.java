package io.jangada.admin;

import io.jangada.api.GroupId;
import io.jangada.core.model.NodeId;

/**
 * One step of a plan.
 *
 * @param to the host that gets the replica, or {@link NodeId#NONE} to delete a replica that is no member
 */
public record ReplicaMove(GroupId group, NodeId from, NodeId to) {
    /** Returns the step as a sentence for people. */
    @Override
    public String toString() {
        return to.isNone()
                ? "delete the unused replica of group " + group + " on host " + from
                : "move group " + group + " from host " + from + " to host " + to;
    }
}
