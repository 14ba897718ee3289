package io.jangada.node;

import io.jangada.core.model.NodeId;

/**
 * The state of one group in the heartbeat of its host.
 *
 * @param identity the identity in the latest membership, or else the latest committed one; 0 if there is none
 * @param committed whether the identity is known to be committed. Before that, a new leader can replace it
 * @param leader {@link NodeId#NONE} if it is unknown
 */
record GroupRow(long identity, boolean committed, long term, NodeId leader) {
    /** Returns whether the other row is certainly of an unrelated group that has the same id. */
    boolean isForeign(GroupRow other) {
        return committed && other.committed && identity != other.identity;
    }

    boolean hasSameLeader(GroupRow other) {
        return term == other.term && leader.equals(other.leader) && !leader.isNone() && !isForeign(other);
    }
}
