package io.jangada.server.cluster;

import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

/**
 * Reports whether all members of the cluster have a {@link ClusterFeature}. A member stops at a command or file that it
 * cannot read, so the server asks here before it creates one of a newer kind. Thread-safe.
 *
 * <p>After its start, each member stores {@link #OWN_LEVEL} in the membership ({@link MemberAnnouncement}). A feature
 * is available if all members, including learners, have at least its level. A member that was added but not started has
 * level 0, so a feature can become unavailable again.
 *
 * <p>Level 1 is older than these announcements. Its proof is the {@linkplain Membership#identity identity} of the
 * group: a leader creates it when all members can read it, and a version below level 1 cannot join after that.
 *
 * <p>To add a feature:
 *
 * <ol>
 *   <li>Add a constant to {@link ClusterFeature}, with a level above those of all released versions.
 *   <li>Call {@link #isAvailable} before you propose the new command or write the new format. Do not call it while you
 *       apply a command: all members must get the same result, but their memberships can differ at that moment.
 *   <li>If a client needs the feature, ask {@link FeatureWait}, and name {@link #membersWithout} in the error.
 *   <li>If the feature must stay on after its first use, record that use in the store, as the first user does.
 * </ol>
 *
 * Formats of the Raft library, such as witnesses, are checked by the library
 * ({@link io.jangada.core.model.PeerFeature}).
 */
public final class ClusterFeatures {
    /** The level of this version: the highest level of all features. */
    public static final int OWN_LEVEL = Arrays.stream(ClusterFeature.values())
            .mapToInt(ClusterFeature::level)
            .max()
            .orElseThrow();

    private static final int IDENTITY_LEVEL = 1;

    private final Supplier<Membership> membership;

    ClusterFeatures(Supplier<Membership> membership) {
        this.membership = membership;
    }

    /**
     * Returns whether all members have the feature. Returns false while this node knows no members. Above level 1, each
     * call parses the addresses of all members.
     */
    public boolean isAvailable(ClusterFeature feature) {
        Membership current = membership.get();
        if (feature.level() == IDENTITY_LEVEL) {
            return current.identity() != 0;
        }
        return !current.isNone() && membersBelow(feature.level(), current).isEmpty();
    }

    /** Returns the members that have not announced the level of an unavailable feature; otherwise an empty list. */
    public List<NodeId> membersWithout(ClusterFeature feature) {
        return isAvailable(feature) ? List.of() : membersBelow(feature.level(), membership.get());
    }

    private static List<NodeId> membersBelow(int level, Membership current) {
        return current.members().stream()
                .filter(id -> Member.of(id, current).level() < level)
                .toList();
    }
}
