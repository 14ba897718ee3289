package io.jangada.core;

import io.jangada.core.model.Damage;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.RoleName;
import io.jangada.core.protocol.Raft;

/**
 * The state of a {@link Raft} at one moment.
 *
 * @param leader the leader of the current term, or {@link NodeId#NONE} if it is unknown
 * @param firstIndex the first entry that the log still has
 * @param persistedIndex the last durable entry
 * @param snapshotIndex the last entry that the newest snapshot covers; 0 without a snapshot
 * @param membership the latest membership in the log, which is in force whether it is committed or not
 * @param damage the entries that a damaged disk has lost and that are not repaired yet
 */
public record RaftStatus(
        NodeId self,
        RoleName role,
        long term,
        NodeId leader,
        long firstIndex,
        long lastIndex,
        long persistedIndex,
        long commitIndex,
        long snapshotIndex,
        MembershipAt membership,
        Damage damage) {

    /** Returns the membership in force, without the index of its entry. */
    public Membership currentMembership() {
        return membership.membership();
    }

    public boolean leads() {
        return role == RoleName.LEADER;
    }
}
