package io.jangada.core.replication;

import io.jangada.core.config.Timing;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.message.SnapshotResponse;
import io.jangada.core.model.Entry;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.PeerProgress;
import io.jangada.core.model.PeerProgress.State;
import io.jangada.core.snapshot.SnapshotSender;
import io.jangada.core.snapshot.SnapshotSource;
import java.util.List;

/**
 * The replication state of one follower, as its leader knows it.
 *
 * <ul>
 *   <li>{@code PROBE}: the leader searches the last entry that both logs share, with one append at a time.
 *   <li>{@code REPLICATE}: the logs match. Appends are sent without waiting for the previous responses.
 *   <li>{@code SNAPSHOT}: the follower receives a snapshot and no entries.
 * </ul>
 *
 * <pre>
 *               accepted                     entries are compacted
 *   PROBE ------------------> REPLICATE ------------------------------> SNAPSHOT
 *     ^                           |                                        |
 *     +---------------------------+----------------------------------------+
 *        rejected, timed out, lost entries, new connection, snapshot not needed
 * </pre>
 *
 * A snapshot can also follow {@code PROBE}, and {@code REPLICATE} follows {@code SNAPSHOT} once the follower's log
 * reaches the leader's. After a leadership transfer, the first state is {@code REPLICATE}.
 */
final class Peer {

    private final NodeId id;
    private final SnapshotSource source;
    private final Inflights inflights;
    private final SnapshotSender snapshot;
    private final LossCheck lossCheck;
    private State state = State.PROBE;
    /** The next entry to send. Always after {@link #matchIndex}. */
    private long nextIndex;
    /**
     * The last entry up to which the follower's durable log equals the leader's. It falls only if the follower has lost
     * entries: its disk is damaged, or its data folder was replaced by an older copy.
     */
    private long matchIndex;

    private long commitSent;

    /** The entry up to which the logs are only assumed to be equal; 0 after any probe. */
    private long assumedIndex;
    /** True if a probe is not answered yet. */
    private boolean probing;
    /** True if a probe is repeated only after the follower has answered a heartbeat. */
    private boolean silent;
    /** True if entries for this follower are being read from the disk. */
    private boolean loading;
    /** The first entry of the latest read that has failed; 0 if there is none. */
    private long unreadableIndex;
    /** True from the installation of a snapshot until the follower has all committed entries. */
    private boolean catchingUp;

    /** The entry that removed this node from the membership; 0 for a member. */
    private long removedAtIndex;

    private long removalDeadlineNanos;

    Peer(NodeId id, SnapshotSource source) {
        this.id = id;
        this.source = source;
        this.inflights = new Inflights(source.config().limits());
        this.snapshot = new SnapshotSender(id);
        this.lossCheck = new LossCheck();
        this.nextIndex = source.log().lastIndex() + 1;
    }

    NodeId id() {
        return id;
    }

    State state() {
        return state;
    }

    long nextIndex() {
        return nextIndex;
    }

    long matchIndex() {
        return matchIndex;
    }

    SnapshotSender snapshot() {
        return snapshot;
    }

    PeerProgress progress(long unheardForNanos) {
        return new PeerProgress(id, state, matchIndex, nextIndex, unheardForNanos);
    }

    // Membership

    void setMember() {
        removedAtIndex = 0;
    }

    /** Records that an entry has removed this node. It still receives entries until it knows that, or to a deadline. */
    void setRemoved(long atIndex, long deadlineNanos) {
        if (removedAtIndex == 0) {
            removedAtIndex = atIndex;
            removalDeadlineNanos = deadlineNanos;
            if (state == State.SNAPSHOT) {
                // The transfer could continue with a snapshot from after the removal.
                restart();
            }
        }
    }

    boolean isRemoved() {
        return removedAtIndex != 0;
    }

    /**
     * Returns the last entry that this node may receive. A removed node gets none after its removal, because later
     * entries need to be readable only for the versions of the members.
     */
    long lastIndexToSend() {
        return isRemoved() ? removedAtIndex : source.log().lastIndex();
    }

    /** Returns whether a removed node needs no more messages. */
    boolean isFinished(long nowNanos) {
        return isRemoved()
                && (Math.min(commitSent, matchIndex) >= removedAtIndex || nowNanos - removalDeadlineNanos >= 0);
    }

    /** Returns the initial state of the same node, whose data folder has been replaced. */
    Peer withoutLog() {
        Peer fresh = new Peer(id, source);
        fresh.removedAtIndex = removedAtIndex;
        fresh.removalDeadlineNanos = removalDeadlineNanos;
        return fresh;
    }

    // Transitions

    void probeFrom(long index) {
        state = State.PROBE;
        assumedIndex = 0;
        snapshot.stop();
        probing = false;
        lossCheck.cancel();
        inflights.clear();
        nextIndex = Math.max(index, matchIndex + 1);
    }

    /** Probes again, because all unanswered messages count as lost. */
    void restart() {
        probeFrom(state == State.REPLICATE ? Math.max(matchIndex, assumedIndex) + 1 : nextIndex);
    }

    /** Skips the first probe. That raises no match index, and a follower with another log rejects the entries. */
    void assumeEqualLog() {
        assumedIndex = nextIndex - 1;
        replicate();
    }

    void startSnapshot() {
        restart();
        state = State.SNAPSHOT;
    }

    private void replicate() {
        state = State.REPLICATE;
        snapshot.stop();
        probing = false;
        nextIndex = Math.max(nextIndex, matchIndex + 1);
    }

    boolean needsSnapshot() {
        return needsSnapshotFor(nextIndex);
    }

    /** After a snapshot, entries follow even if another snapshot is smaller. Otherwise snapshots could never end. */
    private boolean needsSnapshotFor(long index) {
        if (index <= unreadableIndex
                && unreadableIndex <= source.log().snapshotIndex()
                && !source.log().isOfWitness()) {
            return true;
        }
        return source.isNeeded(index, catchingUp ? Long.MAX_VALUE : snapshot.rejectedIndex());
    }

    /**
     * Returns the index after which a follower needs the log to catch up from a snapshot; {@code Long.MAX_VALUE} for
     * any other follower.
     */
    long continuesAfter() {
        if (state == State.SNAPSHOT) {
            return snapshot.receivedIndex();
        }
        return catchingUp ? matchIndex : Long.MAX_VALUE;
    }

    // Responses

    /** Handles the response to an append. Returns whether {@link #matchIndex} has risen. */
    boolean onAppendResponse(AppendResponse response) {
        if (response.success()) {
            return onMatch(response.matchIndex());
        }
        onMismatch(response);
        return false;
    }

    /** Records that the follower's durable log equals the leader's up to this index. Returns whether that is news. */
    private boolean onMatch(long index) {
        boolean risen = index > matchIndex;
        matchIndex = Math.max(matchIndex, index);
        // A late response can cover more than the entries that were sent again since.
        nextIndex = Math.max(nextIndex, matchIndex + 1);
        inflights.acknowledge(index);
        catchingUp &= matchIndex < source.log().commitIndex();
        if (state == State.PROBE && index >= nextIndex - 1) {
            replicate();
        } else if (state == State.SNAPSHOT && !needsSnapshotFor(matchIndex + 1)) {
            // It does not matter which snapshot or entry has brought the follower this far.
            nextIndex = matchIndex + 1;
            replicate();
        }
        return risen;
    }

    /** Handles the confirmation of a snapshot, which proves as much as an accepted append. */
    void onInstalled(SnapshotResponse response) {
        if (snapshot.isAnsweredBy(response)) {
            snapshot.stop();
            catchingUp = true;
        }
        // The answer to an open probe after the snapshot proves more, and its entries are not sent twice then.
        if (!isProbing() || nextIndex <= response.snapshotIndex()) {
            onMatch(response.snapshotIndex());
        }
    }

    private void onMismatch(AppendResponse response) {
        long rejected = response.matchIndex();
        // A member whose folder is an older copy does not know what it has lost, but it rejects the current probe.
        boolean answersProbe = state == State.PROBE && rejected == nextIndex - 1;
        if ((response.lost() || answersProbe) && rejected > 0 && rejected <= matchIndex) {
            onLostEntries(response);
            return;
        }
        boolean late = rejected <= matchIndex
                || state == State.SNAPSHOT
                || (state == State.PROBE ? !answersProbe : rejected >= nextIndex);
        if (!late) {
            long hint = source.log().lastIndexWithTermAtMost(response.conflictTerm(), response.conflictIndex());
            probeFrom(Math.min(hint + 1, rejected));
        }
    }

    /**
     * Sends again the acknowledged entries that the follower has lost.
     *
     * <p>Entries that were committed with that acknowledgement stay committed, because a damaged follower votes as if
     * it still had them. If this response is late, the next one raises the match index again.
     */
    private void onLostEntries(AppendResponse response) {
        long hint = source.log().lastIndexWithTermAtMost(response.conflictTerm(), response.conflictIndex());
        matchIndex = Math.min(matchIndex, hint);
        if (state != State.SNAPSHOT) {
            probeFrom(hint + 1);
        }
    }

    void beginLossCheck(long round) {
        lossCheck.begin(round, nextIndex - 1);
    }

    /** Handles a heartbeat response. Returns whether the follower has lost entries, which must be sent again. */
    boolean onHeartbeatResponse(HeartbeatResponse response) {
        long last = response.lastLogIndex();
        if (!lossCheck.end(response.round())) {
            return false;
        }

        long sent = lossCheck.sentIndex();
        boolean lost = state == State.REPLICATE && last < sent && (matchIndex < sent || last < matchIndex);
        if (lost) {
            probeFrom(Math.min(last + 1, nextIndex));
        }
        return lost;
    }

    // Sending

    boolean canSend() {
        return switch (state) {
            case PROBE -> !probing && !loading;
            case REPLICATE -> !inflights.isFull() && !loading;
            case SNAPSHOT -> false;
        };
    }

    boolean isProbing() {
        return probing;
    }

    /** Returns whether a probe to a silent follower must be repeated, now that it answers. */
    boolean mustRepeatProbe() {
        return silent && probing && !needsSnapshot();
    }

    void setSilent(boolean isSilent) {
        silent = isSilent;
    }

    boolean hasInflights() {
        return !inflights.isEmpty();
    }

    /** Returns the time of the oldest unanswered append. There must be one. */
    long oldestSentAtNanos() {
        return inflights.oldestAtNanos();
    }

    /** Returns whether the oldest append has not been answered for an election timeout. */
    boolean isOverdue(Timing timing, long nowNanos) {
        return inflights.oldestIsOlderThan(timing.electionTimeoutMinNanos(), nowNanos);
    }

    void setUnreadable(long index) {
        unreadableIndex = index;
    }

    void setLoading(boolean isLoading) {
        loading = isLoading;
    }

    /** Records that these entries were sent. An empty list is a probe. */
    void sent(List<Entry> entries, long nowNanos) {
        if (state == State.PROBE) {
            probing = true;
            return;
        }
        long weight = 0;
        for (int i = 0; i < entries.size(); i++) {
            weight += entries.get(i).weight();
        }
        nextIndex += entries.size();
        inflights.add(nextIndex - 1, weight, nowNanos);
    }

    /** Returns the latest commit index that was sent to the follower. */
    long commitSent() {
        return commitSent;
    }

    void setCommitSent(long index) {
        commitSent = index;
    }
}
