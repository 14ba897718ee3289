package io.jangada.node.bootstrap;

import io.jangada.core.membership.GroupRelation;
import java.util.Collections;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of two groups stops if they name each other's members. A wrong address on one side stops neither.
 *
 * <p>If the membership of only one group has a node of the other, that group continues: it has its quorum without that
 * node. Otherwise each node stops that sees the other group serve. A recovered group never stops for its predecessor.
 */
public final class SplitBrain {
    private SplitBrain() {}

    /** Returns whether the other instance has an address of this group, and was recovered without this instance. */
    public static boolean yields(InstanceReport own, InstanceReport other) {
        long recorded = own.members().infoOf(own.id()).incarnation();
        return own.lineage().byIdentity(other.lineage()) == GroupRelation.SUCCESSOR
                && !own.lineage().isEmpty()
                && own.members().isMember(own.id())
                && (recorded == 0 || recorded == own.incarnation())
                && own.isOfOtherGroup(other)
                // The settings of a node with ids often name a former member.
                && (own.settings().listed()
                        ? names(own, other)
                        : own.addresses().contains(other.address()));
    }

    /** Returns whether an instance must stop if it has mutual contact with the other one. */
    public static boolean speaksAgainst(InstanceReport own, InstanceReport other) {
        return yields(own, other) || reasonToStop(own, other) != null;
    }

    private static boolean names(InstanceReport own, InstanceReport other) {
        return own.addresses().contains(other.address())
                || own.settings().named().contains(other.address());
    }

    /**
     * Returns whether erased members of the other group have bootstrapped this one, from settings before its growth.
     */
    private static boolean isPartOf(InstanceReport own, InstanceReport other) {
        return own.settings().cluster() == other.settings().cluster()
                && other.joinedAddresses().containsAll(own.addresses())
                && (own.settings().listed()
                        ? other.settings().listed()
                        : other.membersAt(own.address()).contains(own.id()));
    }

    private static boolean isStranger(InstanceReport own, InstanceReport other) {
        // Groups in which both addresses have joined are in different networks. The cluster id of servers depends on
        // their first members, so it separates only lists.
        return (own.joinedAddresses().contains(other.address())
                        && other.joinedAddresses().contains(own.address()))
                || (own.settings().listed()
                        && own.settings().cluster() != other.settings().cluster())
                || !(names(own, other) || isPartOf(own, other));
    }

    /** Returns why an instance must stop after {@linkplain Contacts mutual contact} with another one, or null. */
    public static @Nullable String reasonToStop(InstanceReport own, InstanceReport other) {
        // A new member that replays the log can still have the identity from before a recovery.
        if (!own.members().isMember(own.id())
                || !other.members().isMember(other.id())
                || !other.serves()
                || !own.isOfOtherGroup(other)
                || own.lineage().byIdentity(other.lineage()).isRecovery()
                || isStranger(own, other)) {
            return null;
        }
        // The other group may reuse the addresses of lost members of this one.
        Set<String> ours = own.joinedAddresses();
        ours.removeAll(other.joinedAddresses());
        if (!own.isAt(other.address())) {
            ours.add(own.address());
        }
        boolean claimed = !Collections.disjoint(other.addresses(), ours);
        boolean named = !Collections.disjoint(other.settings().named(), ours);
        if (!claimed && (!named || own.addresses().contains(other.address()))) {
            return null;
        }
        return "Cannot run " + own.address() + " because of a split brain: it belongs to " + own.describeGroup()
                + ", but " + other.address() + " serves " + other.describeGroup()
                + ", and their settings or memberships name each other's members. Nothing was deleted. Choose the"
                + " group that continues. Stop the nodes of the other one, move their data folders away, and restart"
                + " the chosen one. Then "
                + (own.settings().listed() ? "start the emptied nodes" : "add the emptied nodes as new members")
                + ". If the groups are unrelated, remove each other's addresses from their settings";
    }
}
