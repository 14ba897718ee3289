package io.jangada.node.bootstrap;

import java.util.Collections;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of two groups stops if they name each other's members. A wrong address on one side stops neither.
 *
 * <p>If the membership of only one group has a node of the other, that group continues: it has its quorum without that
 * node. Otherwise each node stops that sees the other group serve.
 */
public final class SplitBrain {
    private SplitBrain() {}

    /** Returns why an instance must stop after this answer from an address that it names, or null. */
    public static @Nullable String reasonToStop(InstanceReport own, InstanceReport other) {
        // A new member that replays the log can still have the identity from before a recovery.
        if (!own.members().isMember(own.id())
                || !other.members().isMember(other.id())
                || !other.serves()
                || !own.isOfOtherGroup(other)) {
            return null;
        }
        // The other group may reuse the addresses of lost members of this one.
        Set<String> ours = own.joinedAddresses();
        ours.removeAll(other.joinedAddresses());
        if (!own.address().equals(other.address())) {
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
