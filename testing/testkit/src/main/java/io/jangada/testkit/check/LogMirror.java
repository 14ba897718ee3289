package io.jangada.testkit.check;

import io.jangada.core.model.Entry;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogBase;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.LogState;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.Promised;
import io.jangada.core.step.WriteBatch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The expected content of one node's disk, tracked outside the node: all writes that the node has requested, and those
 * that the disk has reported as durable.
 *
 * <p>After a crash, the disk must have everything durable, and a prefix of the later writes; {@link #recovered} checks
 * this. Two things are not bound to this order because their early loss or arrival is harmless: the start of the log
 * and the hard state. On a damaged disk, the node must report all missing entries.
 */
public final class LogMirror {
    private static final String PROMISE = "DurableStream";
    private static final LogPosition NOWHERE = new LogPosition(0, 0);

    private final NodeId node;
    private final Deque<WriteBatch> unsynced = new ArrayDeque<>();
    private LogContents written = new LogContents();
    private LogContents durable = new LogContents();
    /** The last position that was durable before the latest sync and has not been truncated since. */
    private LogPosition durableBeforeSync = NOWHERE;
    /** The durable entry that the node has reported as lost since its start; reset when the log has reached it. */
    private LogPosition reportedLoss = NOWHERE;

    /** True if the log may begin at an earlier position: the snapshot before it is damaged. */
    private boolean mayReset;

    /** For each term in which the durable log ended with an entry of that term, the highest index of such an end. */
    private final Map<Long, Long> ownEntries = new HashMap<>();

    public LogMirror(NodeId node) {
        this.node = node;
    }

    /**
     * Durable entries that were not found at a start and have not been replaced since. A damaged disk may return them
     * later.
     */
    private final TreeMap<Long, Slot> missing = new TreeMap<>();

    /** Permits the node to reset its log to any position, because it has lost the snapshot before it. */
    void allowReset() {
        mayReset = true;
    }

    /** Records that the node has handed this batch to its disk. */
    public void write(WriteBatch batch) {
        LogBase base = batch.base();
        if (base != null && !base.reset() && !written.canBeginAfter(base.index())) {
            throw broken("starts its log after entry " + base.index() + ", but the log ends at " + written.last());
        }
        if (base != null && base.index() < written.base() && !(mayReset && base.reset())) {
            throw broken("starts its log after entry " + base.index() + ", but it started after " + written.base());
        }
        mayReset &= base == null || !base.reset();
        written.hardState(batch);
        written.begin(batch);
        if (batch.truncates() && (batch.truncateAfter() > written.last() || batch.truncateAfter() < written.base())) {
            throw broken("truncates its log " + written + " after entry " + batch.truncateAfter());
        }
        written.truncate(batch);
        for (Entry entry : batch.entries()) {
            if (entry.index() != written.last() + 1) {
                throw broken("writes entry " + entry + " after " + written.last());
            }
            written.append(entry);
        }
        String fault = written.adoptionFault(batch);
        if (!fault.isEmpty()) {
            throw broken(fault);
        }
        written.settle(batch);
        unsynced.add(batch);
    }

    private SafetyViolation broken(String how) {
        return new SafetyViolation(PROMISE, "node " + node + " " + how);
    }

    /** Records that the node has handed a checkpoint to its disk. Once it is durable, it proves all earlier syncs. */
    void checkpoint() {
        unsynced.add(new WriteBatch(0, null, WriteBatch.KEEP_ALL, List.of()));
    }

    /** Records that the disk has reported all writes so far as durable. */
    public void sync() {
        if (!unsynced.isEmpty()) {
            durableBeforeSync = durable.lastPosition();
        }
        while (!unsynced.isEmpty()) {
            WriteBatch batch = unsynced.remove();
            durable.apply(batch);
            noteOwnEntry();
            removeReplacedMissing(batch);
            Promised more = batch.promised();
            if (more != null && more.certain().isAfter(reportedLoss)) {
                reportedLoss = more.certain();
            }
            long kept = batch.truncates() ? batch.truncateAfter() : durableBeforeSync.index();
            LogBase base = batch.base();
            if (base != null && base.reset()) {
                durableBeforeSync = NOWHERE;
            } else if (kept < durableBeforeSync.index()) {
                durableBeforeSync = kept > durable.base() ? durable.position(kept) : NOWHERE;
            }
        }
        if (!reportedLoss.isAfter(durable.lastPosition())) {
            reportedLoss = NOWHERE;
        }
    }

    private void noteOwnEntry() {
        LogPosition last = durable.lastPosition();
        if (last.term() >= durable.hardState().term()) {
            ownEntries.merge(last.term(), last.index(), Math::max);
        }
    }

    /** Removes the missing entries that this batch truncates, drops or replaces: they can never return. */
    private void removeReplacedMissing(WriteBatch batch) {
        LogBase base = batch.base();
        if (batch.truncates()) {
            missing.tailMap(batch.truncateAfter(), false).clear();
        }
        if (batch.salvage() == WriteBatch.SalvageFate.DROP || (base != null && base.reset())) {
            missing.clear();
        }
        missing.headMap(durable.last(), true).clear();
    }

    /**
     * Checks what a node has found on its disk at a restart. Throws if a durable entry is missing and not reported, if
     * an entry was never written, or if the log begins after an entry that is not committed.
     *
     * @param salvage the intact entries after log gaps, in order
     * @return whether a durable entry is missing
     */
    public boolean recovered(LogState state, List<Entry> log, List<Entry> salvage, CommittedLedger ledger) {
        LogContents found = LogContents.of(state, log, salvage);
        List<LogContents> stream = stream();
        LogContents reached = reached(found, stream, state.promised());
        if (reached == null || found.base() > latestBase()) {
            throw broken("recovered " + found + " and reports as missing " + state.promised() + ", but durable was "
                    + durable + ", before the latest sync up to " + durableBeforeSync + ", and later writes were "
                    + unsynced);
        }
        String unknown = found.firstUnknownAfterGap(stream, missing);
        if (unknown != null) {
            throw broken("found " + unknown + " after a log gap, but has never written it: " + found);
        }
        boolean forgotten = reportedLoss.isAfter(durable.lastPosition())
                && reportedLoss.isAfter(state.promised().certain())
                && reportedLoss.isAfter(found.lastPosition())
                && !hasAllThatALeaderKept(found);
        if (forgotten) {
            throw broken(
                    "no longer reports that it may have acknowledged entries up to " + reportedLoss + ": it recovered "
                            + found + " and reports " + state.promised() + "; later writes were " + unsynced);
        }
        ledger.begins(this, found.base(), found.baseTerm());
        for (long index = found.base() + 1; index <= Math.min(reached.base(), found.last()); index++) {
            if (!ledger.line(index).slot().equals(found.slot(index))) {
                throw broken("recovered an entry " + index
                        + " that differs from the committed one, which its snapshot covers");
            }
        }
        boolean lost = found.last() < durable.last();
        missing.putAll(durable.everything());
        missing.keySet().removeAll(found.everything().keySet());
        unsynced.clear();
        written = found;
        durable = found.copy();
        noteOwnEntry();
        reportedLoss = state.promised().certain();
        return lost;
    }

    /**
     * Returns whether unsynced writes have restored the reported loss and then truncated the log, and the node has
     * found every entry that the truncation kept. The removed entries conflict with a leader's log, so they were not
     * committed (§5.4), and a node without damage would lack them too.
     */
    private boolean hasAllThatALeaderKept(LogContents found) {
        LogContents log = durable.copy();
        for (WriteBatch batch : unsynced) {
            LogContents beforeTruncation = log.copy();
            beforeTruncation.begin(batch);
            boolean restored = !reportedLoss.isAfter(beforeTruncation.lastPosition());
            if (restored && batch.truncates() && found.last() >= batch.truncateAfter()) {
                return true;
            }
            log.apply(batch);
        }
        return false;
    }

    /** As {@link #recovered(LogState, List, List, CommittedLedger)}, for a log without gaps. */
    public boolean recovered(LogState state, List<Entry> log, CommittedLedger ledger) {
        return recovered(state, log, List.of(), ledger);
    }

    /** Returns the durable log, followed by each state that later writes may have produced. */
    private List<LogContents> stream() {
        List<LogContents> stream = new ArrayList<>();
        LogContents now = durable.copy();
        stream.add(now);
        for (WriteBatch batch : unsynced) {
            now = now.copy();
            now.hardState(batch);
            stream.add(now);
            now = now.copy();
            now.begin(batch);
            stream.add(now);
            now = now.copy();
            now.truncate(batch);
            stream.add(now);
            for (Entry entry : batch.entries()) {
                now = now.copy();
                now.append(entry);
                stream.add(now);
            }
            now = now.copy();
            now.settle(batch);
            stream.add(now);
        }
        return stream;
    }

    /** Returns the first of these states that the node has found completely, or whose missing end it has reported. */
    private @Nullable LogContents reached(LogContents found, List<LogContents> stream, Promised promised) {
        for (int i = 0; i < stream.size(); i++) {
            LogContents state = stream.get(i);
            boolean named = found.last() == state.last()
                    || (found.last() < state.last()
                            && !state.lastPosition().isAfter(promised.possible())
                            && !certainlyMissing(found, state).isAfter(promised.certain()));
            if (named
                    && found.agreesWith(state)
                    && stream.subList(i, stream.size()).stream()
                            .anyMatch(later -> later.hardState().equals(found.hardState()))) {
                return state;
            }
        }
        return null;
    }

    /**
     * Returns the last position that was durable before the latest sync, if this state has it and the node has not
     * found it.
     */
    private LogPosition certainlyMissing(LogContents found, LogContents state) {
        boolean inState = state.holds(durableBeforeSync.index())
                && state.position(durableBeforeSync.index()).equals(durableBeforeSync);
        return inState && durableBeforeSync.index() > found.last() ? durableBeforeSync : NOWHERE;
    }

    private long latestBase() {
        long latest = durable.base();
        for (WriteBatch batch : unsynced) {
            LogBase base = batch.base();
            latest = base == null ? latest : Math.max(latest, base.index());
        }
        return latest;
    }

    /** Returns a copy of the durable content, to be kept when the disk is damaged. */
    LogMirror durableCopy() {
        LogMirror copy = new LogMirror(node);
        copy.written = durable.copy();
        copy.durable = durable.copy();
        return copy;
    }

    public NodeId node() {
        return node;
    }

    /** Returns the index before the first entry of the log. A snapshot covers all entries up to it. */
    public long base() {
        return written.base();
    }

    /** Returns the node's term after this batch. */
    long termWith(WriteBatch batch) {
        HardState next = batch.hardState();
        return next == null ? written.hardState().term() : next.term();
    }

    /** Returns the index of the last entry handed to the disk. */
    public long lastWritten() {
        return written.last();
    }

    /** Returns the index of the last durable entry. */
    public long lastDurable() {
        return durable.last();
    }

    /**
     * Returns the terms in which this node durably had this entry and, at or after it, an entry of the same term. A
     * leader of such a term may count this copy.
     */
    Set<Long> termsWithOwnEntryFrom(long index) {
        Set<Long> terms = new HashSet<>();
        ownEntries.forEach((term, last) -> {
            if (last >= index) {
                terms.add(term);
            }
        });
        return terms;
    }

    /** Returns the durable hard state. */
    public HardState durableHardState() {
        return durable.hardState();
    }

    /** Returns the entry handed to the disk at this index, after {@link #base} and up to {@link #lastWritten}. */
    public Slot written(long index) {
        return written.slot(index);
    }

    /** Returns the term of the entry handed to the disk at this index, from {@link #base} to {@link #lastWritten}. */
    public long writtenTerm(long index) {
        return written.position(index).term();
    }

    /** Returns whether this entry is durable on this disk or covered by a durable snapshot. */
    public boolean hasDurable(long index, Slot slot) {
        return index <= durable.base()
                || (durable.holds(index) && durable.slot(index).equals(slot));
    }

    /** Returns the durable entry at this index; null if there is none or a snapshot covers it. */
    public @Nullable Slot durable(long index) {
        return durable.holds(index) ? durable.slot(index) : null;
    }
}
