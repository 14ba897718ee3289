package io.jangada.node.repair;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.core.RaftStatus;
import io.jangada.core.event.Effects;
import io.jangada.core.event.Event;
import io.jangada.core.message.Message;
import io.jangada.core.model.Entry;
import io.jangada.node.apply.Applier;
import io.jangada.node.disk.BackgroundWorker;
import io.jangada.node.disk.LogReads;
import io.jangada.node.disk.UnreadableEntryException;
import io.jangada.node.duty.Duty;
import io.jangada.node.duty.Turn;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node running whose disk cannot read an entry. The node fetches the entry if its state machine or a follower
 * needs it, and removes it from the log with a snapshot. It also replaces an unreadable snapshot. Only for the thread
 * of the loop.
 */
public final class UnreadableEntries implements Duty {
    private static final Logger LOG = LoggerFactory.getLogger(UnreadableEntries.class);
    /** The number of longest election timeouts between two warnings, and between two snapshots. */
    private static final int PAUSE_TIMEOUTS = 10;

    private final Applier<?> applier;
    private final BackgroundWorker background;
    private final LogReads log;
    /** The last unreadable entry that another member needs, and the last one that a snapshot must remove; or 0. */
    private long requestedIndex;

    private long damagedIndex;
    /** The entry that this node fetches; 0 if there is none. */
    private long awaitedIndex;

    /** The time since which this node has led without that entry. */
    private long sinceNanos;

    private long warnAtNanos = Long.MIN_VALUE;
    private long snapshotAtNanos = Long.MIN_VALUE;

    public UnreadableEntries(Applier<?> applier, BackgroundWorker background, LogReads log) {
        this.applier = applier;
        this.background = background;
        this.log = log;
    }

    private void found(UnreadableEntryException failure, Turn turn) {
        long nowNanos = turn.nowNanos();
        damagedIndex = Math.max(damagedIndex, failure.index);
        if (nowNanos >= warnAtNanos) {
            warnAtNanos = nowNanos + PAUSE_TIMEOUTS * turn.electionNanos();
            LOG.warn(
                    inGroup("node {} cannot read entry {} of its log, and replaces it by a snapshot or by the copy"
                            + " of another member. Check the disk. If this warning repeats, check that the other"
                            + " members run"),
                    turn.status().self(),
                    failure.index,
                    failure.getCause());
        }
    }

    /** The answer may contain the awaited entry. */
    @Override
    public void receive(Message response, Turn turn) {
        turn.watchNextTurn();
    }

    @Override
    public long run(Turn turn) {
        long nowNanos = turn.nowNanos();
        if (background.pollUnreadableSnapshot()) {
            applier.takeSnapshot();
        }
        for (var failure = background.pollUnreadable(); failure != null; failure = background.pollUnreadable()) {
            requestedIndex = Math.max(requestedIndex, failure.index);
            found(failure, turn);
        }
        RaftStatus status = turn.status();
        boolean hasCopies = log.removeBefore(status.firstIndex());
        if (!status.leads() || requestedIndex <= status.snapshotIndex()) {
            requestedIndex = 0;
        }
        UnreadableEntryException unapplied = applier.unreadable();
        if (unapplied == null && requestedIndex == 0 && damagedIndex == 0 && awaitedIndex == 0) {
            return hasCopies ? WITH_TICKS : NEVER;
        }
        if (unapplied != null) {
            found(unapplied, turn);
        } else {
            compact(status, turn);
        }
        fetch(unapplied == null || !log.copyWith(unapplied.index).isEmpty() ? requestedIndex : unapplied.index, turn);
        if (status.leads() && requestedIndex > status.commitIndex() && nowNanos - sinceNanos >= turn.electionNanos()) {
            // This leader can commit nothing. The next one has a copy of the entry, or truncates it.
            turn.step(new Event.StepDown(Turn.NO_REQUEST));
        }
        return nowNanos + turn.timing().heartbeatIntervalNanos();
    }

    private void fetch(long index, Turn turn) {
        long nowNanos = turn.nowNanos();
        sinceNanos = index == awaitedIndex && turn.status().leads() ? sinceNanos : nowNanos;
        awaitedIndex = index;
        Effects effects = new Effects();
        List<Entry> entries = turn.raft().fetch(index, nowNanos, effects);
        effects.messages().forEach(turn::send);
        if (!entries.isEmpty()) {
            LOG.info(
                    inGroup("node {} has received entry {} from another member"),
                    turn.status().self(),
                    index);
            log.addCopy(entries);
            requestedIndex = 0;
            awaitedIndex = 0;
            applier.wake();
        }
    }

    /** A damaged entry is one copy less for the group, and prevents the deletion of the segments of a shared log. */
    private void compact(RaftStatus status, Turn turn) {
        long nowNanos = turn.nowNanos();
        if (damagedIndex < status.firstIndex() || damagedIndex > status.lastIndex()) {
            damagedIndex = 0;
        } else if (damagedIndex <= applier.appliedIndex() && nowNanos >= snapshotAtNanos) {
            damagedIndex = 0;
            snapshotAtNanos = nowNanos + PAUSE_TIMEOUTS * turn.electionNanos();
            applier.takeSnapshot().thenRun(applier::shrinkLog);
        }
    }
}
