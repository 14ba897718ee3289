package io.jangada.core.membership;

/**
 * The relation of another group to this one. {@link #between} finds it from two identities, and
 * {@link Lineage#relationTo} from two logs. The logs also separate two groups that have started from one backup.
 */
public enum GroupRelation {
    SAME,

    /** This group was recovered from the other one. */
    PREDECESSOR,

    /** The other group was recovered from this one. */
    SUCCESSOR,

    OTHER,

    /** The evidence is insufficient. */
    UNKNOWN;

    /** Compares two identities. A group without one has 0: two such groups count as the same, and can be recovered. */
    public static GroupRelation between(long own, long other) {
        if (own == other) {
            return SAME;
        } else if (Succession.follows(own, other)) {
            return PREDECESSOR;
        } else if (Succession.follows(other, own)) {
            return SUCCESSOR;
        }
        return own == 0 || other == 0 ? UNKNOWN : OTHER;
    }

    /** Returns whether one group was recovered from the other. */
    public boolean isRecovery() {
        return this == PREDECESSOR || this == SUCCESSOR;
    }

    /** Returns whether the groups have a common history. */
    public boolean isRelated() {
        return this == SAME || isRecovery();
    }

    /** Returns whether these are two groups, whose logs can have different entries with equal index and term. */
    public boolean isSeparate() {
        return this == OTHER || isRecovery();
    }
}
