package io.jangada.core.repair;

import io.jangada.core.config.RaftConfig;
import io.jangada.core.event.Recovered;
import io.jangada.core.log.RaftLog;
import io.jangada.core.log.WriteStream;
import io.jangada.core.membership.MembershipLog;
import io.jangada.core.model.LogBase;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.LogState;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.Promised;
import io.jangada.core.model.Salvage;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.core.step.WriteBatch.SalvageFate;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The damaged part of this node's log: the intact entries after its gaps, and the last lost entry that this node may
 * have acknowledged. An undamaged node has neither.
 *
 * <p>Only entries that are known to have been durable count. An unfinished write is no damage: the node has not
 * acknowledged it, so its remains are removed (decisions.md).
 *
 * <p>{@link RaftLog} contains only the entries before the first gap. If the snapshot before the log is missing, it
 * contains none.
 */
public final class LogDamage {
    private static final LogPosition NOWHERE = Promised.NOTHING.certain();

    private final RaftConfig config;
    private final RaftLog log;
    private final WriteStream writes;
    private final MembershipLog memberships;
    private final EntriesAfterGaps later;
    private LogPosition acknowledged = NOWHERE;

    /**
     * @param recovered the complete state of the disk
     * @param log the log that was created from {@link #usable}
     * @param memberships the memberships before the first gap
     */
    public LogDamage(
            RaftConfig config, Recovered recovered, RaftLog log, WriteStream writes, MembershipLog memberships) {
        this.config = config;
        this.log = log;
        this.writes = writes;
        this.memberships = memberships;
        this.later = recovered.lacksBeginning()
                ? EntriesAfterGaps.withoutSnapshot(recovered.log())
                : EntriesAfterGaps.of(recovered.log());
        SnapshotMeta snapshot = log.snapshot();
        List<MembershipAt> known = recovered.log().memberships();
        if (recovered.lacksBeginning() && !known.isEmpty()) {
            // The node cannot lead with this membership, but it shows which nodes can help.
            MembershipAt latest = known.get(known.size() - 1);
            memberships.resetTo(new MembershipAt(log.baseIndex(), latest.membership()));
        } else if (snapshot != null && log.startBase() != null) {
            continueAfter(snapshot, recovered.log().lastIndex());
            log.commitTo(Math.min(recovered.applied(), log.lastIndex()));
        }
        this.acknowledged = acknowledgedBy(recovered);
        writeAcknowledged();
        if (acknowledged.equals(NOWHERE) && !recovered.log().promised().isNothing()) {
            writes.acknowledged(Promised.NOTHING);
        }
        clearIfRegained();
    }

    /** Returns the part of the disk's state that {@link RaftLog} can use: nothing if the log's snapshot is missing. */
    public static Recovered usable(Recovered recovered) {
        if (!recovered.lacksBeginning()) {
            return recovered;
        }
        SnapshotMeta snapshot = recovered.snapshot();
        long base = snapshot == null ? 0 : snapshot.index();
        long baseTerm = snapshot == null ? 0 : snapshot.term();
        LogState empty = new LogState(recovered.log().hardState(), base + 1, base, baseTerm, List.of(), List.of());
        return new Recovered(empty, snapshot, base);
    }

    /**
     * Returns the last lost entry that was durable. The disk reports this in part. In addition, applied entries and a
     * log without its snapshot were durable.
     */
    private LogPosition acknowledgedBy(Recovered recovered) {
        LogState disk = recovered.log();
        LogPosition certain = disk.promised().certain();
        if (recovered.lacksBeginning()) {
            LogPosition base = new LogPosition(disk.firstIndex() - 1, disk.prevTerm());
            Salvage first = later.first();
            certain = max(certain, first == null ? base : max(base, first.last()));
        }
        if (recovered.applied() > log.lastIndex()) {
            certain = max(certain, new LogPosition(recovered.applied(), appliedTerm(recovered)));
        }
        return certain;
    }

    /**
     * Returns the term of the last applied entry, which the log has lost. If the term is unknown, the result is the
     * highest possible one: with a lower term, a candidate that lacks the entry could win.
     */
    private long appliedTerm(Recovered recovered) {
        Salvage part = later.partWith(recovered.applied());
        if (recovered.appliedTerm() > 0) {
            return recovered.appliedTerm();
        } else if (part != null) {
            return EntriesAfterGaps.termAt(part, recovered.applied());
        }
        LogPosition lastKnown = max(recovered.log().promised().possible(), later.last());
        boolean isBefore = recovered.applied() <= lastKnown.index();
        return isBefore ? lastKnown.term() : recovered.log().hardState().term();
    }

    private static LogPosition max(LogPosition a, LogPosition b) {
        return a.isAfter(b) ? a : b;
    }

    /** Returns the last lost entry that this node may have acknowledged; index 0 if there is none. */
    public LogPosition acknowledged() {
        return acknowledged;
    }

    /** Returns {@link #acknowledged} as the disk stores it. */
    Promised promised() {
        return new Promised(acknowledged, acknowledged);
    }

    /** Returns whether the log ends before an entry that this node may have acknowledged. */
    public boolean lacksAcknowledged() {
        return acknowledged.isAfter(log.last());
    }

    /** Returns whether the snapshot before the log is missing. Only a leader's snapshot or entries can replace it. */
    boolean isSnapshotMissing() {
        return later.isSnapshotMissing();
    }

    /** Returns the first intact entries after a gap, or null. */
    @Nullable
    Salvage firstAfterGap() {
        return later.first();
    }

    /**
     * Returns the membership in force, with the members that only memberships after gaps contain as learners. Any of
     * them may have lost entries.
     */
    public Membership knownMembership() {
        Membership known = memberships.current();
        for (Salvage part : later.all()) {
            for (MembershipAt at : part.memberships()) {
                known = known.isNone() ? at.membership() : withLearners(known, at.membership());
            }
        }
        return known;
    }

    /** Adds all other members of {@code more} to a membership, as learners. */
    public static Membership withLearners(Membership membership, Membership more) {
        List<NodeId> learners = new ArrayList<>(more.members());
        learners.removeIf(membership::isMember);
        SortedMap<NodeId, MemberInfo> info = new TreeMap<>(membership.info());
        learners.forEach(node -> info.put(node, more.infoOf(node)));
        learners.addAll(membership.learners());
        return new Membership(
                membership.voters(),
                learners,
                membership.outgoing(),
                membership.promotions(),
                info,
                membership.identity());
    }

    /** Returns all members of {@link #knownMembership}. */
    Set<NodeId> knownMembers() {
        return new TreeSet<>(knownMembership().members());
    }

    /** Returns whether this node has this entry, in the log or after a gap. */
    boolean has(LogPosition entry) {
        Salvage part = later.partWith(entry.index());
        return part == null ? log.has(entry) : EntriesAfterGaps.termAt(part, entry.index()) == entry.term();
    }

    /**
     * Returns the last index, at most that of {@code entry}, where this node has an entry of the same term; 0 if there
     * is none. Any log with {@code entry} equals this one up to there (§5.3).
     */
    long lastSharedWith(LogPosition entry) {
        long afterGap = later.lastSharedWith(entry);
        if (afterGap > 0 || entry.index() < 1) {
            return afterGap;
        }
        long last = Math.min(entry.index(), log.lastIndex());
        long found = last < log.baseIndex() ? 0 : log.lastIndexWithTermAtMost(entry.term(), last);
        return found > 0 && log.termAt(found) == entry.term() ? found : 0;
    }

    /** Returns the last entry before the next gap after {@code index}; 0 if this node lacks the entry at that index. */
    long lastWithoutGap(long index) {
        if (index >= log.firstIndex() && index <= log.lastIndex()) {
            return log.lastIndex();
        }
        Salvage part = later.partWith(index);
        return part == null ? 0 : part.lastIndex();
    }

    /**
     * Continues the log with the entries after its first gap, if that gap is filled. They become durable together with
     * the entries that filled it. Returns whether this changes the membership.
     */
    public boolean continueAfterFilledGap() {
        if (!isFirstGapFilled()) {
            return false;
        }
        if (!later.isSnapshotMissing()) {
            writes.adoptSalvage();
        }
        return extendLog();
    }

    private boolean isFirstGapFilled() {
        Salvage first = later.first();
        return first != null && first.firstIndex() == log.lastIndex() + 1;
    }

    /** Appends the entries after the first gap, which is filled. Returns whether this changes the membership. */
    private boolean extendLog() {
        Salvage part = later.removeFirst();
        log.appendFromDisk(part.terms(), part.lastIndex());
        part.memberships().forEach(memberships::append);
        return !part.memberships().isEmpty();
    }

    /**
     * Removes the entries after gaps, because a leader determines the log from now on. This node still remembers that
     * it may have acknowledged them. Returns whether this changes the known membership.
     */
    public boolean removeAfterGaps() {
        boolean snapshotMissing = later.isSnapshotMissing();
        if (later.isEmpty() && !snapshotMissing) {
            return false;
        }
        Membership known = knownMembership();
        if (snapshotMissing) {
            // The membership came from entries that are removed now.
            memberships.resetTo(MembershipLog.base(log.snapshot(), config.membership()));
            writes.damagedBase(new LogBase(log.baseIndex(), log.termAt(log.baseIndex()), true));
        }
        writes.salvage(SalvageFate.DROP);
        later.clear();
        writeAcknowledged();
        return !known.equals(knownMembership());
    }

    /** Replaces the log by an installed snapshot, and continues it with the entries after a gap that can follow. */
    public void resetTo(SnapshotMeta snapshot) {
        long lastIndex = log.lastIndex();
        writes.resetTo(snapshot);
        memberships.resetTo(MembershipLog.base(snapshot, config.membership()));
        continueAfter(snapshot, lastIndex);
        if (writes.latestSequence() == writes.persistedSequence()) {
            // The snapshot has needed no write. In an idle group, none follows that could end the damage.
            clearIfRegained();
        }
    }

    private void continueAfter(SnapshotMeta snapshot, long previousLastIndex) {
        if (snapshot.index() <= previousLastIndex) {
            // The snapshot contradicts the log before the first gap, so it contradicts the later entries too.
            later.clear();
        }
        EntriesAfterGaps.Reset reset = later.resetTo(snapshot);
        writes.damagedBase(reset.base());
        writes.salvage(reset.fate());
        writeAcknowledged();
        if (isFirstGapFilled()) {
            extendLog();
            if (reset.base() == null && !writes.isPending()) {
                // The log on the disk contained these entries all the time.
                log.persistedTo(log.lastIndex());
            }
        }
    }

    /**
     * Stores the acknowledged position again. Needed with the first write, and with each write that removes the records
     * from which the disk derives it.
     */
    public void writeAcknowledged() {
        if (!acknowledged.equals(NOWHERE)) {
            writes.acknowledged(promised());
        }
    }

    /**
     * Clears the acknowledged position once the durable log reaches it again.
     *
     * <p>Such a log contains every committed entry that this node acknowledged: its last entry was created by the same
     * leader as the last acknowledged one, or by a later leader.
     */
    public void clearIfRegained() {
        long durable = log.persistedIndex();
        if (!acknowledged.equals(NOWHERE) && !acknowledged.isAfter(new LogPosition(durable, log.termAt(durable)))) {
            acknowledged = NOWHERE;
            writes.acknowledged(Promised.NOTHING);
        }
    }

    /**
     * Removes the entries after gaps if the log lacks nothing that was durable: they are the remains of an unfinished
     * write. Returns whether this changes the known membership.
     */
    public boolean removeUnfinishedWrite() {
        return !later.isEmpty() && !later.isSnapshotMissing() && acknowledged.equals(NOWHERE) && removeAfterGaps();
    }
}
