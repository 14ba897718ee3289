package io.jangada.core.membership;

import io.jangada.core.internal.Invariants;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The memberships in the log, each with the index of its entry.
 *
 * <p>The latest one is in force as soon as its entry is appended, committed or not (§6). If that entry is truncated,
 * the previous one is in force again.
 */
public final class MembershipLog {
    /** In ascending order and never empty. The first one comes from the snapshot or from the start of the group. */
    private final List<MembershipAt> memberships = new ArrayList<>();

    private MembershipAt latest;

    /**
     * @param base the membership before the first entry of the log
     * @param later the memberships in the log; those at or before the index of {@code base} are ignored
     */
    public MembershipLog(MembershipAt base, List<MembershipAt> later) {
        memberships.add(base);
        latest = base;
        for (MembershipAt at : later) {
            if (at.index() > base.index()) {
                append(at);
            }
        }
    }

    /**
     * Returns the membership before the first entry of a log that starts after this snapshot, or with entry 1. A
     * snapshot has none if its node joined the group and had not received an entry with a membership.
     */
    public static MembershipAt base(@Nullable SnapshotMeta snapshot, Membership configured) {
        if (snapshot == null || snapshot.membership().membership().isNone()) {
            return new MembershipAt(0, configured);
        }
        return snapshot.membership();
    }

    /** Returns the membership in force. */
    public Membership current() {
        return latest().membership();
    }

    /** Returns the membership in force with the index of its entry. */
    public MembershipAt latest() {
        return latest;
    }

    /** Returns the membership before the latest one, or the latest one if no other is known. */
    public Membership previous() {
        return memberships.get(Math.max(0, memberships.size() - 2)).membership();
    }

    /** Returns the latest membership at or before this index, or the oldest known one if all are later. */
    public MembershipAt at(long index) {
        int found = memberships.size() - 1;
        while (found > 0 && memberships.get(found).index() > index) {
            found--;
        }
        return memberships.get(found);
    }

    /**
     * Returns the index of the latest committed membership that has this node, or -1 if none is known. A leader appends
     * a membership only after the previous one is committed.
     */
    public long lastCommittedWith(NodeId node, long commitIndex) {
        long found = -1;
        for (MembershipAt at : memberships) {
            boolean committed = at.index() <= commitIndex || at.index() < latest().index();
            found = committed && at.membership().isMember(node) ? at.index() : found;
        }
        return found;
    }

    public void append(MembershipAt at) {
        if (at.index() <= latest().index()) {
            throw Invariants.violated("the membership of entry " + at.index() + " does not follow " + latest());
        }
        memberships.add(at);
        latest = at;
    }

    /** Removes the memberships after this index. Returns whether another one is in force now. */
    public boolean truncateAfter(long index) {
        boolean changed = false;
        while (memberships.size() > 1 && latest().index() > index) {
            memberships.remove(memberships.size() - 1);
            latest = memberships.get(memberships.size() - 1);
            changed = true;
        }
        return changed;
    }

    /** Removes the memberships that were replaced at or before this index, which a snapshot covers. */
    public void compactTo(long index) {
        while (memberships.size() > 1 && memberships.get(1).index() <= index) {
            memberships.remove(0);
        }
    }

    /** Replaces all memberships, because a snapshot has replaced the log. */
    public void resetTo(MembershipAt base) {
        memberships.clear();
        memberships.add(base);
        latest = base;
    }
}
