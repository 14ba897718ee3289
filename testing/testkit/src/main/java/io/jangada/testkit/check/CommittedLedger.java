package io.jangada.testkit.check;

import io.jangada.core.model.LogBase;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The committed entries of the whole group, in order. For each new one it checks:
 *
 * <ul>
 *   <li>{@code CommittedIsDurable}: The entry is durable on a majority of the voters in the node's membership, and
 *       during a membership change also on a majority of the outgoing voters (§5.3, §6).
 *   <li>{@code CommittedByOwnTerm}: In some term, such a majority had the entry and an entry of that term. Otherwise a
 *       later leader may lack the entry (§5.4.2, Figure 8).
 * </ul>
 *
 * Learners never count.
 */
public final class CommittedLedger {
    private static final String PROMISE = "CommittedIsDurable";

    /** A committed entry, and the term in which a node first reported it as committed. */
    public record Line(Slot slot, long committedInTerm) {}

    private final List<Line> lines = new ArrayList<>();

    /**
     * Records that a node in this term reports all entries up to {@code index} as committed.
     *
     * @param disks the disks of all nodes
     * @param inForce the memberships that the node has used since its previous report; one of them must have the
     *     majority
     */
    public void committed(long index, long term, Collection<LogMirror> disks, List<Membership> inForce) {
        if (index <= last()) {
            return;
        }
        for (long next = last() + 1; next <= index; next++) {
            Map<Slot, Set<NodeId>> copies = new HashMap<>();
            for (LogMirror disk : disks) {
                Slot slot = disk.durable(next);
                if (slot != null) {
                    copies.computeIfAbsent(slot, any -> new HashSet<>()).add(disk.node());
                }
            }
            Slot agreed = agreed(copies, inForce);
            if (agreed == null) {
                throw new SafetyViolation(
                        PROMISE,
                        "entry " + next + " is reported as committed in term " + term
                                + ", but no majority has it on disk; copies: " + copies + ", memberships: " + inForce);
            }
            lines.add(new Line(agreed, term));
        }
        requireOwnTerm(index, term, disks, inForce);
    }

    private static void requireOwnTerm(long index, long term, Collection<LogMirror> disks, List<Membership> inForce) {
        Map<Long, Set<NodeId>> holders = new TreeMap<>();
        for (LogMirror disk : disks) {
            for (long own : disk.termsWithOwnEntryFrom(index)) {
                holders.computeIfAbsent(own, any -> new HashSet<>()).add(disk.node());
            }
        }
        boolean lasting = holders.values().stream()
                .anyMatch(nodes -> inForce.stream().anyMatch(membership -> Majority.of(membership, nodes)));
        if (!lasting) {
            throw new SafetyViolation(
                    "CommittedByOwnTerm",
                    "entry " + index + " is reported as committed in term " + term
                            + ", but in no term did a majority have it together with an entry of that term: " + holders
                            + ", memberships: " + inForce);
        }
    }

    /** The earlier content of damaged disks counts too, so a replaced entry can also have a majority. */
    private static @Nullable Slot agreed(Map<Slot, Set<NodeId>> copies, List<Membership> inForce) {
        Slot latest = null;
        for (Membership membership : inForce) {
            for (Map.Entry<Slot, Set<NodeId>> copy : copies.entrySet()) {
                Slot slot = copy.getKey();
                if ((latest == null || slot.term() > latest.term()) && Majority.of(membership, copy.getValue())) {
                    latest = slot;
                }
            }
        }
        return latest;
    }

    /** Checks that a node truncates no committed entry of its log. */
    public void truncated(LogMirror disk, long truncateAfter) {
        truncated(disk, truncateAfter, Long.MAX_VALUE);
    }

    /**
     * Checks that a node in this term truncates no entry that was committed in this term or before. A lagging node may
     * still follow an earlier leader; entries committed by later leaders rest on the copies of other nodes.
     */
    public void truncated(LogMirror disk, long truncateAfter, long term) {
        long last = Math.min(lines.size(), disk.lastWritten());
        for (long index = Math.max(truncateAfter, disk.base()) + 1; index <= last; index++) {
            if (line(index).committedInTerm() <= term
                    && disk.written(index).equals(line(index).slot())) {
                throw new SafetyViolation(
                        PROMISE, "node " + disk.node() + " truncates its copy of the committed entry " + index);
            }
        }
    }

    /** Checks a change of the position where a node's log begins. */
    public void begins(LogMirror disk, LogBase base) {
        begins(disk, base, Long.MAX_VALUE);
    }

    /** Checks a change of the position where the log of a node in this term begins. */
    public void begins(LogMirror disk, LogBase base, long term) {
        begins(disk, base.index(), base.term());
        if (base.reset()) {
            truncated(disk, base.index(), term);
        }
    }

    /** Checks that the entry before the start of a node's log is committed. */
    public void begins(LogMirror disk, long index, long term) {
        boolean committed = index == 0 || (index <= last() && line(index).slot().term() == term);
        if (!committed) {
            throw new SafetyViolation(
                    PROMISE,
                    "the log of node " + disk.node() + " begins after entry " + index + " of term " + term + ", but "
                            + (index > last() ? "only " + last() + " are committed" : "committed is " + line(index)));
        }
    }

    /** Returns the index of the last committed entry. */
    public long last() {
        return lines.size();
    }

    /** Returns the committed entry at this index, from 1 to {@link #last}. */
    public Line line(long index) {
        return lines.get((int) index - 1);
    }
}
