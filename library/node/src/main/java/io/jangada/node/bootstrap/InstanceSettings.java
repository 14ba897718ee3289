package io.jangada.node.bootstrap;

import java.util.SortedSet;

/**
 * The settings that an instance shows to the others. All addresses have the form {@code host:port}.
 *
 * @param named the addresses in the list of members, or those of {@code self} and {@code peer}
 * @param listed whether the instance has a list without ids. Only such instances change the members automatically
 * @param removed the addresses whose members must leave the group
 * @param moved whether the named addresses replace those in the membership
 * @param initialState the fingerprint of the backup for a new group; 0 if there is none
 */
public record InstanceSettings(
        long cluster,
        String address,
        SortedSet<String> named,
        boolean listed,
        SortedSet<String> removed,
        boolean moved,
        long initialState) {
    public boolean leaves() {
        return removed.contains(address);
    }
}
