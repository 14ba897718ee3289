package io.jangada.node.loop;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.core.RaftStatus;
import io.jangada.core.model.Entry;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.PeerProgress;
import io.jangada.core.step.Effects;
import io.jangada.core.step.Event;
import io.jangada.node.disk.BackgroundWorker;
import io.jangada.node.disk.LogReads;
import io.jangada.node.disk.UnreadableEntryException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node running whose disk cannot read an entry. The node fetches the entry if its state machine or a follower
 * needs it, and removes it from the log with a snapshot. Only for the thread of the loop.
 */
final class UnreadableEntries {
    private static final Logger LOG = LoggerFactory.getLogger(UnreadableEntries.class);
    /** The number of longest election timeouts between two warnings, and between two snapshots. */
    private static final int PAUSE_TIMEOUTS = 10;
    /** The number of longest election timeouts after which a waiting leader accepts an unfit successor. */
    private static final int UNFIT_TIMEOUTS = 3;

    private final NodeLoop<?> loop;
    private final LogReads log;
    /** The last unreadable entry that another member needs, and the last one that a snapshot must remove; or 0. */
    private long requestedIndex;

    private long damagedIndex;
    /** The entry that this node fetches; 0 if there is none. */
    private long awaitedIndex;

    /** The time since which this node has led without that entry. */
    private long sinceNanos;

    private int transfers;
    private long warnAtNanos = Long.MIN_VALUE;
    private long snapshotAtNanos = Long.MIN_VALUE;

    UnreadableEntries(NodeLoop<?> loop, BackgroundWorker background) {
        this.loop = loop;
        this.log = background.log;
        background.onEntryUnreadable(failure -> {
            requestedIndex = Math.max(requestedIndex, failure.index);
            found(failure, loop.clock.nanoTime());
        });
    }

    private long timeoutNanos() {
        return loop.reports.timing.electionTimeoutMaxNanos();
    }

    private void found(UnreadableEntryException failure, long nowNanos) {
        damagedIndex = Math.max(damagedIndex, failure.index);
        if (nowNanos >= warnAtNanos) {
            warnAtNanos = nowNanos + PAUSE_TIMEOUTS * timeoutNanos();
            LOG.warn(
                    inGroup("node {} cannot read entry {} of its log, and replaces it by a snapshot or by the copy"
                            + " of another member. Check the disk. If this warning repeats, check that the other"
                            + " members run"),
                    loop.raftStatus().self(),
                    failure.index,
                    failure.getCause());
        }
    }

    /** Continues the words "waits for". Returns null unless the state machine waits for an entry. */
    @Nullable
    String waitingFor() {
        UnreadableEntryException unapplied = loop.applier.unreadable();
        return unapplied == null
                ? null
                : "another member to send entry " + unapplied.index
                        + ", which its disk cannot read. If no member has the"
                        + " entry or a later snapshot, restore a backup";
    }

    /** Does the due work, and returns the time of the next call. */
    long check(long nowNanos) {
        RaftStatus status = loop.raftStatus();
        log.removeBefore(status.firstIndex());
        if (!status.leads() || requestedIndex <= status.snapshotIndex()) {
            requestedIndex = 0;
        }
        UnreadableEntryException unapplied = loop.applier.unreadable();
        if (loop.failure() != null
                || (unapplied == null && requestedIndex == 0 && damagedIndex == 0 && awaitedIndex == 0)) {
            return Long.MAX_VALUE;
        }
        if (unapplied != null) {
            found(unapplied, nowNanos);
        } else {
            compact(status, nowNanos);
        }
        fetch(
                unapplied == null || !log.copyWith(unapplied.index).isEmpty() ? requestedIndex : unapplied.index,
                nowNanos);
        if (status.leads() && awaitedIndex != 0 && nowNanos - sinceNanos >= timeoutNanos()) {
            if (requestedIndex > status.commitIndex()) {
                // This leader can commit nothing. The next one has a copy of the entry, or truncates it.
                loop.step(new Event.StepDown(BlockedLeader.NO_REQUEST));
            } else if (unapplied != null) {
                loop.step(transfer(status, nowNanos));
            }
        }
        return nowNanos + loop.reports.timing.heartbeatIntervalNanos();
    }

    /** Only a follower can receive a snapshot. If no voter is fit to lead, the reachable ones are tried in turn. */
    private Event transfer(RaftStatus status, long nowNanos) {
        Membership members = status.currentMembership();
        List<NodeId> voters = loop.raft.progress(nowNanos).stream()
                .filter(peer -> peer.unheardForNanos() < timeoutNanos())
                .map(PeerProgress::node)
                .filter(peer -> members.isVoter(peer) && !members.infoOf(peer).isWitness())
                .toList();
        if (voters.isEmpty() || nowNanos - sinceNanos < UNFIT_TIMEOUTS * timeoutNanos()) {
            return loop.fitness.transferIfFit(NodeId.NONE, nowNanos);
        }
        sinceNanos = nowNanos;
        return new Event.Transfer(BlockedLeader.NO_REQUEST, voters.get(transfers++ % voters.size()), timeoutNanos());
    }

    private void fetch(long index, long nowNanos) {
        sinceNanos = index == awaitedIndex && loop.raftStatus().leads() ? sinceNanos : nowNanos;
        awaitedIndex = index;
        Effects effects = new Effects();
        List<Entry> entries = loop.raft.fetch(index, nowNanos, effects);
        effects.messages().forEach(loop.executor::send);
        if (!entries.isEmpty()) {
            LOG.info(
                    inGroup("node {} has received entry {} from another member"),
                    loop.raftStatus().self(),
                    index);
            log.addCopy(entries);
            requestedIndex = 0;
            awaitedIndex = 0;
            loop.applier.wake();
        }
    }

    /** A damaged entry is one copy less for the group, and prevents the deletion of the segments of a shared log. */
    private void compact(RaftStatus status, long nowNanos) {
        if (damagedIndex < status.firstIndex() || damagedIndex > status.lastIndex()) {
            damagedIndex = 0;
        } else if (damagedIndex <= loop.applier.appliedIndex() && nowNanos >= snapshotAtNanos) {
            damagedIndex = 0;
            snapshotAtNanos = nowNanos + PAUSE_TIMEOUTS * timeoutNanos();
            loop.applier.takeSnapshot().thenRun(loop.applier::shrinkLog);
        }
    }
}
