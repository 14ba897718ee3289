package io.jangada.core;

import io.jangada.core.harness.CoreGroup;
import io.jangada.core.harness.CoreNode;
import io.jangada.core.harness.LogImage;
import io.jangada.core.model.Entry;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;

/** Damages the logs and snapshots of stopped nodes, as far as {@link Copies} allows. */
final class DiskDamage {

    /** The copies of a lost entry that must survive. */
    enum Copies {
        /** One other node has each lost part and the entries next to it, so the group must repair itself. */
        WITH_NEIGHBOURS,
        /**
         * A member that the damaged node knows has each lost entry or has applied it. The group may be unable to prove
         * which copy is right, but no committed entry may change.
         */
        SOMEWHERE,
        /** Every copy can be lost. */
        NONE
    }

    private final CoreGroup group;
    private final SplittableRandom random;
    private final Copies copies;
    /** The entries that each node has lost and does not have again yet. */
    private final Map<NodeId, Map<Long, Entry>> lost = new HashMap<>();

    long damagedLogs;
    long damagedWrites;
    long lostSnapshots;

    DiskDamage(CoreGroup group, SplittableRandom random, Copies copies) {
        this.group = group;
        this.random = random;
        this.copies = copies;
    }

    /** Damages the disk of a stopped node, unless that would lose more copies than allowed. */
    void strike(CoreNode node) {
        LogImage disk = node.disk();
        if (random.nextInt(10) == 0) {
            loseSnapshots(node);
        } else if (copies != Copies.NONE && random.nextInt(3) < (copies == Copies.SOMEWHERE ? 2 : 1)) {
            losePartsOfLatestWrite(node);
        } else {
            for (int times = random.nextInt(1, 4); times > 0; times--) {
                long span = disk.isDamaged() ? 30 : disk.lastIndex() - disk.baseIndex();
                if (span > 0) {
                    long first = disk.baseIndex() + 1 + random.nextLong(span);
                    lose(node, present(node, first, first + random.nextInt(3)));
                }
            }
        }
    }

    /** Damages any entries of the latest write, which a checkpoint has proven durable. */
    private void losePartsOfLatestWrite(CoreNode node) {
        Set<Long> chosen = present(node, node.latestWriteFrom(), node.disk().lastIndex());
        chosen.removeIf(index -> chosen.size() > 1 && random.nextBoolean());
        damagedWrites += lose(node, chosen) ? 1 : 0;
    }

    private static Set<Long> present(CoreNode node, long first, long last) {
        Set<Long> present = new TreeSet<>();
        for (long index = first; index <= last; index++) {
            if (node.disk().find(index) != null) {
                present.add(index);
            }
        }
        return present;
    }

    /** Returns whether enough copies survive; otherwise the disk stays as it is. */
    private boolean lose(CoreNode node, Set<Long> chosen) {
        LogImage disk = node.disk();
        LogImage before = disk.copy();
        Map<Long, Entry> missing = lostBy(node);
        for (long index : chosen) {
            missing.put(index, Objects.requireNonNull(disk.find(index)));
        }
        disk.lose(chosen);
        if (!chosen.isEmpty() && group.nodes().stream().allMatch(this::isAllowed)) {
            damagedLogs++;
            return true;
        }
        disk.copyFrom(before);
        return false;
    }

    /** Returns whether a damaged node may need an entry that a compaction would remove from another log. */
    boolean needsEveryLog() {
        return copies == Copies.WITH_NEIGHBOURS
                && group.nodes().stream().anyMatch(node -> node.disk().isDamaged());
    }

    /**
     * Returns whether other nodes still have what each node lacks. They may have overwritten an uncommitted entry since
     * it was lost.
     */
    boolean isRepairable() {
        return group.nodes().stream().allMatch(node -> hasNeighbours(node) && hasAcknowledged(node));
    }

    private boolean hasAcknowledged(CoreNode node) {
        LogPosition end = node.disk().promised().certain();
        return !end.isAfter(node.disk().last())
                || group.nodes().stream()
                        .map(other -> other.disk().find(end.index()))
                        .anyMatch(entry -> entry != null && entry.term() == end.term());
    }

    private boolean isAllowed(CoreNode node) {
        return switch (copies) {
            case WITH_NEIGHBOURS -> hasNeighbours(node);
            case SOMEWHERE -> lostBy(node).values().stream().allMatch(entry -> isSomewhere(node, entry));
            case NONE -> true;
        };
    }

    private Map<Long, Entry> lostBy(CoreNode node) {
        Map<Long, Entry> missing = lost.computeIfAbsent(node.id(), id -> new TreeMap<>());
        missing.keySet()
                .removeIf(index -> !node.disk().isDamaged() || node.disk().find(index) != null);
        return missing;
    }

    private boolean isSomewhere(CoreNode node, Entry entry) {
        Set<NodeId> known = knownTo(node);
        return group.nodes().stream()
                .filter(other -> known.contains(other.id()))
                .anyMatch(other -> (other.keepsState() && other.appliedIndex() >= entry.index()) || has(other, entry));
    }

    /** Returns the members that the disk of this node still names. */
    private static Set<NodeId> knownTo(CoreNode node) {
        SnapshotMeta newest = node.newestSnapshot();
        MembershipAt latest = newest == null ? node.firstMembership() : newest.membership();
        List<MembershipAt> inLog = LogImage.membershipsOf(node.disk().entries());
        if (!inLog.isEmpty()) {
            latest = inLog.get(inLog.size() - 1);
        }
        Set<NodeId> known = new HashSet<>(latest.membership().members());
        LogImage.membershipsOf(node.disk().entriesAfterGaps())
                .forEach(at -> known.addAll(at.membership().members()));
        return known;
    }

    /**
     * Returns whether, for each gap of this node, one other node has the lost entries and their neighbours. The
     * neighbours prove that they are the right ones.
     */
    private boolean hasNeighbours(CoreNode node) {
        Map<Long, Entry> missing = lostBy(node);
        for (long index : missing.keySet()) {
            long first = index;
            while (missing.containsKey(first - 1)) {
                first--;
            }
            long last = index;
            while (missing.containsKey(last + 1)) {
                last++;
            }
            long from = first - 1;
            long to = last + 1;
            if (group.nodes().stream().noneMatch(other -> other != node && hasAll(other, node, from, to))) {
                return false;
            }
        }
        return true;
    }

    private boolean hasAll(CoreNode other, CoreNode node, long from, long to) {
        if (!hasBeginning(other)) {
            return false;
        }
        for (long index = from; index <= to; index++) {
            Entry missing = lostBy(node).get(index);
            Entry wanted = missing == null ? node.disk().find(index) : missing;
            if (wanted != null && !Objects.equals(wanted, other.disk().find(index))) {
                return false;
            }
        }
        return true;
    }

    /** Deletes all snapshots, so that a compacted log has no beginning. */
    private void loseSnapshots(CoreNode node) {
        SnapshotMeta newest = node.newestSnapshot();
        if (newest == null || node.disk().baseIndex() == 0) {
            return;
        }
        boolean isCovered = group.nodes().stream().allMatch(other -> other == node || hasBeginning(other))
                && group.nodes().stream().anyMatch(other -> other != node && covers(other, newest.index()));
        List<Entry> all = new ArrayList<>(node.disk().entries());
        all.addAll(node.disk().entriesAfterGaps());
        boolean isOnlyDamage =
                group.nodes().stream().noneMatch(other -> other.disk().isDamaged());
        boolean isCopied = all.stream()
                .allMatch(entry -> group.nodes().stream().anyMatch(other -> other != node && has(other, entry)));
        if (copies == Copies.NONE || (isCovered && isOnlyDamage && isCopied)) {
            node.deleteSnapshots();
            lostSnapshots++;
        }
    }

    /** Returns whether this node has everything before its log in a snapshot. */
    private static boolean hasBeginning(CoreNode node) {
        return covers(node, node.disk().baseIndex());
    }

    private static boolean covers(CoreNode node, long index) {
        SnapshotMeta newest = node.newestSnapshot();
        return index <= (newest == null ? 0 : newest.index());
    }

    /** Returns whether a node has this entry in its log or in a snapshot. */
    private static boolean has(CoreNode node, Entry entry) {
        return hasBeginning(node)
                && (Objects.equals(entry, node.disk().find(entry.index())) || covers(node, entry.index()));
    }
}
