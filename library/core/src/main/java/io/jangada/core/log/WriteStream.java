package io.jangada.core.log;

import io.jangada.core.event.Effects;
import io.jangada.core.internal.Invariants;
import io.jangada.core.model.Entry;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogBase;
import io.jangada.core.model.Promised;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.core.step.WriteBatch;
import io.jangada.core.step.WriteBatch.SalvageFate;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The ordered writes of a node to its disk.
 *
 * <p>Each change of the log takes effect in memory at once, in {@link RaftLog}. All changes of one step, including term
 * and vote, go to the disk as one {@link WriteBatch}. Batches are numbered, so that a message can wait until the state
 * that it depends on is durable.
 */
public final class WriteStream {

    private final RaftLog log;

    /** For each batch after {@link #persistedSequence}, the index up to which it makes the log durable. */
    private final LongQueue pending = new LongQueue();

    private final List<Entry> entries = new ArrayList<>();
    private @Nullable HardState hardState;
    private @Nullable LogBase base;
    private long truncateAfter = WriteBatch.KEEP_ALL;
    private @Nullable Promised acknowledged;
    private SalvageFate salvage = SalvageFate.KEEP;
    private long lastSequence;
    private long persistedSequence;
    private long hardStateSequence;

    public WriteStream(RaftLog log) {
        this.log = log;
        this.base = log.startBase();
    }

    public void hardState(HardState state) {
        hardState = state;
        hardStateSequence = lastSequence + 1;
    }

    public void append(Entry entry) {
        log.append(entry);
        entries.add(entry);
    }

    /** Removes all entries up to this index. Has no effect if they are already removed. */
    public void compactTo(long index) {
        if (index > log.baseIndex()) {
            log.compactTo(index);
            base = new LogBase(index, log.termAt(index), base != null && base.reset());
        }
    }

    /** Replaces the whole log by an installed snapshot. Must precede the appends of the same step. */
    public void resetTo(SnapshotMeta snapshot) {
        Invariants.require(entries.isEmpty(), "a step resets the log after it has appended to it");
        base = log.resetTo(snapshot);
        truncateAfter = WriteBatch.KEEP_ALL;
        ignorePendingAfter(snapshot.index());
    }

    /** Removes all entries after this index. Must precede the appends of the same step. */
    public void truncateAfter(long index) {
        Invariants.require(entries.isEmpty(), "a step truncates the log after it has appended to it");
        log.truncateAfter(index);
        truncateAfter = truncateAfter == WriteBatch.KEEP_ALL ? index : Math.min(truncateAfter, index);
        ignorePendingAfter(index);
    }

    /** Pending batches may contain removed entries. When they become durable, those entries must not count. */
    private void ignorePendingAfter(long index) {
        for (int left = pending.size(); left > 0; left--) {
            pending.add(Math.min(pending.remove(), index));
        }
    }

    /** Sets where the log on a damaged disk starts; null if its start does not change. */
    public void damagedBase(@Nullable LogBase newBase) {
        base = newBase;
    }

    /** Sets what this step does with intact entries after a log gap. */
    public void salvage(SalvageFate fate) {
        salvage = fate;
    }

    /** Continues the log with the intact entries after the gap that this step fills. */
    public void adoptSalvage() {
        Invariants.require(salvage == SalvageFate.KEEP, "a step can fill one log gap only");
        salvage = SalvageFate.ADOPT;
    }

    /** Stores which lost entries this node may have acknowledged. */
    public void acknowledged(Promised positions) {
        acknowledged = positions;
    }

    /** Returns the batch after which the current term and vote are durable. */
    public long hardStateSequence() {
        return hardStateSequence;
    }

    /** Returns the last batch that is durable. */
    public long persistedSequence() {
        return persistedSequence;
    }

    /** Returns whether any batch is not durable yet. */
    public boolean isPending() {
        return persistedSequence < lastSequence;
    }

    /** Returns how many batches are not durable yet. */
    public long pendingBatches() {
        return pending.size();
    }

    /** Returns the batch after which all changes so far are durable, including those of the current step. */
    public long latestSequence() {
        return hasChanges() ? lastSequence + 1 : lastSequence;
    }

    private boolean hasChanges() {
        return hardState != null
                || base != null
                || truncateAfter != WriteBatch.KEEP_ALL
                || !entries.isEmpty()
                || salvage != SalvageFate.KEEP
                // Acknowledged positions are stored with other changes. Only their end needs a batch of its own.
                || (acknowledged != null && acknowledged.isNothing());
    }

    /** Ends a step: adds its changes to the effects as one batch. */
    public void flush(Effects effects) {
        if (!hasChanges()) {
            return;
        }
        lastSequence++;
        effects.write(new WriteBatch(lastSequence, hardState, base, truncateAfter, entries, acknowledged, salvage));
        pending.add(log.lastIndex());
        hardState = null;
        base = null;
        truncateAfter = WriteBatch.KEEP_ALL;
        acknowledged = null;
        salvage = SalvageFate.KEEP;
        entries.clear();
    }

    /** Records that all batches up to this one are durable. Returns false if that was known before. */
    public boolean persisted(long sequence) {
        if (sequence > lastSequence) {
            throw Invariants.violated(
                    "batch " + sequence + " is reported durable, but the last one is " + lastSequence);
        }
        if (sequence <= persistedSequence) {
            return false;
        }
        while (++persistedSequence < sequence) {
            pending.remove();
        }
        log.persistedTo(pending.remove());
        return true;
    }
}
