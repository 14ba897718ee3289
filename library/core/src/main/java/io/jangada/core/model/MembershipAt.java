package io.jangada.core.model;

import java.util.Objects;

/**
 * A membership and its position in the log.
 *
 * @param index the index of the entry with this membership; 0 for the initial one
 */
public record MembershipAt(long index, Membership membership) {
    // The first call of a generated method takes milliseconds, which would delay each start.
    @Override
    public boolean equals(Object other) {
        return this == other
                || (other instanceof MembershipAt that && index == that.index && membership.equals(that.membership));
    }

    @Override
    public int hashCode() {
        return Objects.hash(index, membership);
    }
}
