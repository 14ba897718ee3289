package io.jangada.core.log;

import io.jangada.core.event.Recovered;
import io.jangada.core.internal.Invariants;
import io.jangada.core.membership.Epochs;
import io.jangada.core.model.Entry;
import io.jangada.core.model.LogBase;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.LogState;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.core.model.TermStart;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The log of this node in memory: the terms of all entries, the newest entries, and how far the log is durable and
 * committed.
 *
 * <p>The entry before the first one is the <em>base</em>. It was compacted (§7), so it is committed and a snapshot
 * covers it. A log that was never compacted has the base 0.
 *
 * <p>This class changes memory only. {@link WriteStream} makes the same changes on the disk.
 */
public final class RaftLog {
    /** The newest entries stay in memory in any case: after an election, other members may lack some of them. */
    private static final long MIN_TAIL_BYTES = 512 << 10;

    private final TermRuns terms;
    private final EntryTail tail;
    private final long maxTailBytes;
    private final boolean ofWitness;
    private final EntryWeights weights = new EntryWeights();
    private final @Nullable LogBase startBase;
    private @Nullable SnapshotMeta snapshot;
    private long firstIndex;
    private long lastIndex;
    private long persistedIndex;
    private long commitIndex;
    private long compactableIndex;

    /**
     * Creates the log from what the disk holds.
     *
     * <p>After a crash, the snapshot can be newer than the log or contradict it. Then the log starts after the
     * snapshot, without entries.
     *
     * @param maxTailBytes the limit for applied entries that stay in memory
     * @throws IllegalArgumentException if this would remove entries that the state machine has applied
     */
    public RaftLog(Recovered recovered, long maxTailBytes) {
        this(recovered, maxTailBytes, false);
    }

    /** Creates the log of a witness or of a full member. */
    public RaftLog(Recovered recovered, long maxTailBytes, boolean ofWitness) {
        this.ofWitness = ofWitness;
        LogState log = recovered.log();
        this.terms = new TermRuns(log.firstIndex() - 1, log.prevTerm(), log.terms());
        this.firstIndex = log.firstIndex();
        this.lastIndex = log.lastIndex();
        this.snapshot = recovered.snapshot();
        this.startBase = snapshot == null || has(new LogPosition(snapshot.index(), snapshot.term()))
                ? null
                : startAfterRecovered(snapshot, recovered.applied());
        this.tail = new EntryTail(lastIndex + 1);
        this.maxTailBytes = maxTailBytes;
        this.persistedIndex = lastIndex;
        this.commitIndex = Math.min(recovered.applied(), lastIndex);
    }

    private LogBase startAfterRecovered(SnapshotMeta newest, long applied) {
        if (applied > newest.index() && newest.index() <= lastIndex) {
            throw new IllegalArgumentException("Cannot start with this data folder: the log contradicts the snapshot of"
                    + " entry " + newest.index() + ", and the state machine has applied entries up to " + applied
                    + ". The data of this member is damaged. Remove the member and add a new one");
        }
        return startAfter(newest);
    }

    private LogBase startAfter(SnapshotMeta newest) {
        terms.resetTo(newest.index(), newest.term());
        firstIndex = newest.index() + 1;
        lastIndex = newest.index();
        return new LogBase(newest.index(), newest.term(), true);
    }

    /** Returns the base that the first write must set on the disk, or null if the recovered log is in use. */
    public @Nullable LogBase startBase() {
        return startBase;
    }

    /** Returns whether this node is a witness, whose snapshots have no state. */
    public boolean isOfWitness() {
        return ofWitness;
    }

    public long firstIndex() {
        return firstIndex;
    }

    /** Returns the index of the entry before the first one; 0 if the log was never compacted. */
    public long baseIndex() {
        return firstIndex - 1;
    }

    /** Returns the newest snapshot of this node, or null. */
    public @Nullable SnapshotMeta snapshot() {
        return snapshot;
    }

    /** Returns the last entry that a snapshot of this node covers; 0 without a snapshot. */
    public long snapshotIndex() {
        return snapshot == null ? 0 : snapshot.index();
    }

    /** Returns the average weight of recently appended entries; 0 if none has been appended since the start. */
    public long averageWeight() {
        return weights.average();
    }

    public long lastIndex() {
        return lastIndex;
    }

    public long lastTerm() {
        return termAt(lastIndex);
    }

    public LogPosition last() {
        return new LogPosition(lastIndex, lastTerm());
    }

    /** Returns the last entry that is durable on this node, with all entries before it. */
    public long persistedIndex() {
        return persistedIndex;
    }

    public long commitIndex() {
        return commitIndex;
    }

    /**
     * Returns the last entry that may be applied. It is committed, and also durable on this node: otherwise the state
     * machine could be ahead of the log after a crash.
     */
    public long applicableIndex() {
        return Math.min(commitIndex, persistedIndex);
    }

    /** Returns the term of the entry at this index, or of the base; 0 for index 0. */
    public long termAt(long index) {
        if (index < baseIndex() || index > lastIndex) {
            throw Invariants.violated("no entry " + index + " in a log of " + firstIndex + ".." + lastIndex);
        }
        return index == 0 ? 0 : terms.termAt(index);
    }

    /** Returns whether the log contains this entry or has it as its base. */
    public boolean has(LogPosition entry) {
        long index = entry.index();
        return index > 0 && index >= baseIndex() && index <= lastIndex && termAt(index) == entry.term();
    }

    /**
     * Returns whether the log matches a leader's log at this entry (§5.3). Index 0 with term 0 always matches.
     *
     * <p>Terms before the base are unknown. Those entries are committed, so every leader has the same ones: any term
     * that is possible there matches.
     */
    public boolean matches(long index, long term) {
        if (index < 0 || index > lastIndex) {
            return false;
        }
        if (index < baseIndex()) {
            long baseTerm = termAt(baseIndex());
            return (index == 0) == (term == 0) && (term <= baseTerm || Epochs.mayStartAt(baseIndex(), baseTerm));
        }
        return termAt(index) == term;
    }

    /**
     * Returns the last index, at most {@code limit}, whose term is at most {@code term}; 0 if there is none.
     *
     * <p>Leader and follower use this to find where their logs diverge. It takes one round trip for each divergent
     * term, not for each entry (§5.3). Terms before the base are unknown: there the result is the base, or
     * {@code limit} if that is lower.
     */
    public long lastIndexWithTermAtMost(long term, long limit) {
        long known = terms.lastIndexWithTermAtMost(term, Math.min(limit, lastIndex));
        return known >= baseIndex() ? known : Math.max(0, Math.min(baseIndex(), limit));
    }

    public void append(Entry entry) {
        if (entry.index() != lastIndex + 1) {
            throw Invariants.violated("entry " + entry + " does not follow a log that ends at " + lastIndex);
        }
        terms.append(entry.index(), entry.term());
        tail.append(entry);
        weights.add(entry.weight());
        lastIndex = entry.index();
    }

    /**
     * Extends the log with entries that are only on the disk. They count as durable after the next
     * {@link #persistedTo}.
     */
    public void appendFromDisk(List<TermStart> newTerms, long newLastIndex) {
        newTerms.forEach(run -> terms.append(run.index(), run.term()));
        lastIndex = newLastIndex;
        tail.resetTo(lastIndex + 1);
    }

    /** Removes all entries after this index, which conflict with the leader's log (§5.3). */
    public void truncateAfter(long index) {
        if (index < commitIndex) {
            throw Invariants.violated(
                    "entries after " + index + " cannot be truncated: " + commitIndex + " is committed");
        }
        terms.truncateAfter(index);
        tail.truncateAfter(index);
        lastIndex = index;
        persistedIndex = Math.min(persistedIndex, index);
    }

    /** Records that all entries up to this index are durable. */
    public void persistedTo(long index) {
        if (index > lastIndex) {
            throw Invariants.violated("entry " + index + " is reported durable in a log that ends at " + lastIndex);
        }
        persistedIndex = Math.max(persistedIndex, index);
        evict();
    }

    /** Records that all entries up to this index are committed. A lower index than before has no effect. */
    public void commitTo(long index) {
        if (index > lastIndex) {
            throw Invariants.violated("entry " + index + " cannot be committed in a log that ends at " + lastIndex);
        }
        commitIndex = Math.max(commitIndex, index);
        evict();
    }

    /** Records a snapshot of this node. An older one than the current has no effect. */
    public void remember(SnapshotMeta taken) {
        if (taken.index() > snapshotIndex()) {
            snapshot = taken;
        }
    }

    /** Returns the last entry that a snapshot of this node has made unnecessary, except for a follower. */
    public long compactableIndex() {
        return compactableIndex;
    }

    public void setCompactableIndex(long index) {
        compactableIndex = index;
    }

    /** Removes all entries up to this index. They must be applicable and covered by a snapshot. */
    void compactTo(long index) {
        if (index <= baseIndex() || index > Math.min(applicableIndex(), snapshotIndex())) {
            throw Invariants.violated("entries " + firstIndex + ".." + index + " cannot be compacted: applicable is "
                    + applicableIndex() + ", the snapshot ends at " + snapshotIndex());
        }
        terms.compactTo(index);
        tail.evictUpTo(index, -1);
        firstIndex = index + 1;
    }

    /** Replaces the whole log by a snapshot that ends after the commit index. */
    LogBase resetTo(SnapshotMeta installed) {
        long index = installed.index();
        if (index <= commitIndex) {
            throw Invariants.violated(
                    "a snapshot of entry " + index + " cannot replace a log that is committed up to " + commitIndex);
        }
        LogBase base = startAfter(installed);
        tail.resetTo(index + 1);
        persistedIndex = index;
        commitIndex = index;
        remember(installed);
        return base;
    }

    /** Removes entries up to this index from memory, because they will probably not be read again. */
    public void release(long index) {
        tail.evictUpTo(Math.min(index, applicableIndex()), MIN_TAIL_BYTES);
    }

    /** Removes all durable entries from memory. */
    public void releaseDurable() {
        tail.evictUpTo(persistedIndex, -1);
    }

    public long bytesInMemory() {
        return tail.weight();
    }

    private void evict() {
        tail.evictUpTo(applicableIndex(), maxTailBytes);
    }

    /**
     * Returns entries from memory, starting with {@code from} and ending at {@code to} at the latest. Their total
     * weight is at most {@code maxWeight}, unless the first entry alone exceeds it. The result is empty if {@code from}
     * is only on the disk.
     */
    public List<Entry> slice(long from, long to, long maxWeight) {
        return tail.slice(from, to, maxWeight);
    }
}
