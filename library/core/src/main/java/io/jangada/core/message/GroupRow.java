package io.jangada.core.message;

import io.jangada.core.model.NodeId;

/**
 * The state of one group in a {@link HostHeartbeat}.
 *
 * @param identity the identity in the latest membership, or else the latest committed one; 0 if there is none
 * @param committed whether the identity is known to be committed. Before that, a new leader can replace it
 * @param leader {@link NodeId#NONE} if it is unknown
 */
public record GroupRow(long identity, boolean committed, long term, NodeId leader) {
    /** Returns whether the other row is certainly of an unrelated group that has the same id. */
    public boolean isForeign(GroupRow other) {
        return committed && other.committed && identity != other.identity;
    }

    /** Returns whether both rows name the same leader in the same term of the same group. */
    public boolean hasSameLeader(GroupRow other) {
        return term == other.term && leader.equals(other.leader) && !leader.isNone() && !isForeign(other);
    }
}
