package io.jangada.api.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.api.GroupId;
import io.jangada.core.membership.GroupRelation;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;

/** The {@linkplain Membership#identity identity} of a group that starts from a backup. */
public final class FirstIdentity {
    public static final String ORIGIN_PREFIX = "ORIGIN-";

    private FirstIdentity() {}

    /** Returns these members with the identity of a group that they start from this backup. */
    public static Membership given(Membership first, SnapshotMeta backup, GroupId group) {
        return new Membership(
                first.voters(),
                first.learners(),
                first.outgoing(),
                first.promotions(),
                first.info(),
                of(backup, group, first.members()));
    }

    /** Returns a number other than 0. It must stay the same in all releases, because each member computes it. */
    public static long of(SnapshotMeta backup, GroupId group, Collection<NodeId> members) {
        String facts = backup.fingerprint() + " " + backup.index() + " " + backup.term() + " " + group + " "
                + new TreeSet<>(members);
        return UUID.nameUUIDFromBytes(facts.getBytes(UTF_8)).getLeastSignificantBits();
    }

    /** Returns the number that identifies the backup with which a data folder began. */
    public static long origin(SnapshotMeta backup, GroupId group) {
        return of(backup, group, List.of());
    }

    /** Returns the name of the file that records an {@link #origin}. */
    public static String originFile(long origin) {
        return ORIGIN_PREFIX + Long.toHexString(origin);
    }

    /** Returns whether a group has an earlier identity, or has had it before a recovery. */
    public static boolean continues(long current, long earlier) {
        return current == earlier || GroupRelation.between(earlier, current) == GroupRelation.SUCCESSOR;
    }
}
