package io.jangada.node.bootstrap;

import io.jangada.api.internal.Addresses;
import java.util.SortedSet;
import java.util.function.UnaryOperator;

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
    public InstanceSettings {
        named = Addresses.setOf(named);
        removed = Addresses.setOf(removed);
    }

    /** Returns equal settings with the spellings of a group. Its members of older releases compare the texts. */
    public InstanceSettings spelledAsIn(InstanceReport group) {
        SortedSet<String> known = group.addresses();
        UnaryOperator<String> spell = text -> Addresses.spelledAsIn(known, text);
        return new InstanceSettings(
                cluster,
                spell.apply(address),
                Addresses.setOf(named.stream().map(spell).toList()),
                listed,
                Addresses.setOf(removed.stream().map(spell).toList()),
                moved,
                initialState);
    }

    public boolean leaves() {
        return removed.contains(address);
    }
}
