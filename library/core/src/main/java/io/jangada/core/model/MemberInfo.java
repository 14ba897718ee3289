package io.jangada.core.model;

import java.util.Objects;

/**
 * The properties of one member, which are replicated with the membership.
 *
 * @param address the address for the transport and the users of the group. The protocol does not interpret it
 * @param priority members with a higher priority are preferred as leaders; see also {@link #NEVER_LEADS}.
 *     {@link #WITNESS} marks a witness
 * @param incarnation the random number of the member's data folder; 0 while it is unknown. A member with another number
 *     has lost its data
 */
public record MemberInfo(String address, int priority, long incarnation) {
    /** The properties of a member without an address, with the default priority. */
    public static final MemberInfo UNKNOWN = new MemberInfo("", 0, 0);

    /**
     * The priority of a member that votes but should not lead. It stands for election last, and transfers leadership at
     * once if it wins. It serves as the leader only on request, or while no voter with a higher priority takes over.
     */
    public static final int NEVER_LEADS = -1;

    /** The priority of a witness: a member that votes and stores the log, but has no state. */
    public static final int WITNESS = -2;

    /** The maximum length of an address, in characters. */
    public static final int MAX_ADDRESS = 4_096;

    public MemberInfo {
        if (address.length() > MAX_ADDRESS) {
            throw new IllegalArgumentException(
                    "the address has " + address.length() + " characters; use at most " + MAX_ADDRESS);
        }
        if (priority < WITNESS) {
            throw new IllegalArgumentException(
                    "priority " + priority + " is invalid; use 0 or more, NEVER_LEADS or WITNESS");
        }
    }

    /** Returns the properties of a member with this address and the default priority. */
    public static MemberInfo at(String address) {
        return new MemberInfo(address, 0, 0);
    }

    /** Returns the properties of a witness with this address. */
    public static MemberInfo witnessAt(String address) {
        return new MemberInfo(address, WITNESS, 0);
    }

    public boolean isWitness() {
        return priority == WITNESS;
    }

    public MemberInfo withIncarnation(long known) {
        return new MemberInfo(address, priority, known);
    }

    // The first call of a generated method takes milliseconds, which would delay each start.
    @Override
    public boolean equals(Object other) {
        return other instanceof MemberInfo that
                && address.equals(that.address)
                && priority == that.priority
                && incarnation == that.incarnation;
    }

    @Override
    public int hashCode() {
        return Objects.hash(address, priority, incarnation);
    }
}
