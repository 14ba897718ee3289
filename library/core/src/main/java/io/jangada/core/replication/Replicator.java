package io.jangada.core.replication;

import io.jangada.core.config.RaftConfig;
import io.jangada.core.config.Timing;
import io.jangada.core.event.Effects;
import io.jangada.core.event.Event;
import io.jangada.core.log.RaftLog;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.message.SnapshotOutcome;
import io.jangada.core.message.SnapshotResponse;
import io.jangada.core.model.Entry;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.PeerProgress;
import io.jangada.core.model.PeerProgress.State;
import io.jangada.core.snapshot.SnapshotSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Replicates the log of a leader to all other members, for one term.
 *
 * <p>New entries are sent at once, as far as the limits for unanswered appends allow. Only lost messages wait for a
 * timer. {@link Peer} holds the state of each follower, {@link AppendSender} creates the messages.
 */
public final class Replicator {
    private final NodeId self;
    private Timing timing;
    private final RaftLog log;
    private final SnapshotSource source;
    private final AppendSender sender;
    private Peer[] peers = {};

    public Replicator(RaftConfig config, RaftLog log, long term, Membership membership) {
        this.self = config.self();
        this.timing = config.timing();
        this.log = log;
        this.source = new SnapshotSource(config, log, term);
        this.sender = new AppendSender(source);
        addPeers(membership);
    }

    /** Changes the timing and the limits of snapshots, also for open transfers. */
    public void setConfig(RaftConfig config) {
        timing = config.timing();
        source.setConfig(config);
    }

    /** Sends the first entries of the term without waiting for a probe. Call this before the first append. */
    public void assumeEqualLogs() {
        for (Peer peer : peers) {
            peer.assumeEqualLog();
        }
    }

    private void addPeers(Membership membership) {
        for (NodeId node : membership.members()) {
            if (!node.equals(self) && find(node) == null) {
                peers = Arrays.copyOf(peers, peers.length + 1);
                peers[peers.length - 1] = new Peer(node, source);
            }
        }
    }

    private @Nullable Peer find(NodeId node) {
        for (Peer peer : peers) {
            if (peer.id().equals(node)) {
                return peer;
            }
        }
        return null;
    }

    /**
     * Applies a new membership. Known members keep their state, even if a voter becomes a learner or the reverse.
     * Removed members still receive entries until they know that they are removed, or for two election timeouts.
     */
    public void membershipChanged(MembershipAt latest, long nowNanos) {
        addPeers(latest.membership());
        for (Peer peer : peers) {
            if (!latest.membership().isMember(peer.id())) {
                peer.setRemoved(latest.index(), nowNanos + 2 * timing.electionTimeoutMaxNanos());
            } else if (peer.isRemoved()) {
                // It may return with an empty folder, for which its earlier acknowledgements prove nothing.
                peer.setMember();
                forget(peer.id());
            }
        }
    }

    /** Resets the state of a node that has connected with another data folder, so its log is unknown. */
    public void forget(NodeId node) {
        Arrays.setAll(peers, i -> peers[i].id().equals(node) ? peers[i].withoutLog() : peers[i]);
    }

    /** Announces every commit at once from now on, because a read of a follower may wait for it. */
    public void endQuiet(long nowNanos, Effects out) {
        if (sender.endQuiet()) {
            sendToAll(nowNanos, out);
        }
    }

    /** Returns the last entry up to which the durable log of this node equals the leader's. */
    public long matchIndex(NodeId node) {
        if (node.equals(self)) {
            return log.persistedIndex();
        }
        Peer peer = find(node);
        return peer == null ? 0 : peer.matchIndex();
    }

    /** Returns whether a follower has all committed entries, or has been sent them within an election timeout. */
    public boolean keepsUp(NodeId node, long nowNanos) {
        Peer peer = find(node);
        return peer != null
                && (peer.matchIndex() >= log.commitIndex()
                        || (peer.state() == State.REPLICATE
                                && peer.nextIndex() > log.commitIndex()
                                && !peer.isOverdue(timing, nowNanos)));
    }

    /** Returns the last entry that is durable on all followers. */
    public long lowestMatchIndex() {
        long lowest = log.lastIndex();
        for (Peer peer : peers) {
            lowest = Math.min(lowest, peer.matchIndex());
        }
        return lowest;
    }

    /**
     * Returns the index after which followers need the log, because they receive a snapshot or catch up after one.
     * Without these entries, they would need the next snapshot, and under steady writes never catch up.
     *
     * @param unheardForNanos the time since each node was heard
     */
    public long keptAfter(ToLongFunction<NodeId> unheardForNanos) {
        long lowest = Long.MAX_VALUE;
        for (Peer peer : peers) {
            long index = peer.continuesAfter();
            if (index < lowest && source.mayKeepAfter(index, unheardForNanos.applyAsLong(peer.id()))) {
                lowest = index;
            }
        }
        return lowest;
    }

    /** Returns whether all followers accept entries and know the commit index, so that a heartbeat has no news. */
    public boolean areAllUpToDate() {
        for (Peer peer : peers) {
            boolean replicates = peer.state() == State.REPLICATE && !peer.isRemoved();
            // An unanswered append already contains the commit index, or its response will cause a notice.
            if (!replicates || (!peer.hasInflights() && peer.commitSent() < log.commitIndex())) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether an append needs {@link #repeatLost}. The rounds for reads repeat nothing. */
    public boolean isAnyOverdue(long nowNanos) {
        for (Peer peer : peers) {
            if (peer.isOverdue(timing, nowNanos)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether each follower with contact accepts entries, and all others pass the test. */
    public boolean allReplicate(Predicate<NodeId> inContact, Predicate<NodeId> isUnreachable) {
        for (Peer peer : peers) {
            boolean steady = inContact.test(peer.id())
                    ? peer.state() == State.REPLICATE && (peer.hasInflights() || peer.matchIndex() == log.lastIndex())
                    : isUnreachable.test(peer.id());
            if (!steady || peer.isRemoved()) {
                return false;
            }
        }
        return true;
    }

    /** Returns the time of the oldest unanswered append to these followers, or {@link Long#MAX_VALUE}. */
    public long awaitsSinceNanos(Predicate<NodeId> followers) {
        long sinceNanos = Long.MAX_VALUE;
        for (Peer peer : peers) {
            if (peer.hasInflights() && followers.test(peer.id())) {
                sinceNanos = Math.min(sinceNanos, peer.oldestSentAtNanos());
            }
        }
        return sinceNanos;
    }

    /**
     * Returns the replication state of all followers.
     *
     * @param unheardForNanos the time since each node was heard
     */
    public List<PeerProgress> progress(ToLongFunction<NodeId> unheardForNanos) {
        List<PeerProgress> progress = new ArrayList<>(peers.length);
        for (Peer peer : peers) {
            progress.add(peer.progress(unheardForNanos.applyAsLong(peer.id())));
        }
        return progress;
    }

    /** Sends every follower everything that it can take now. */
    public void sendToAll(long nowNanos, Effects out) {
        for (Peer peer : peers) {
            sender.send(peer, nowNanos, out);
        }
    }

    /**
     * Repeats unanswered probes, and probes after appends that are unanswered for an election timeout. Called with each
     * heartbeat.
     *
     * @param unheardForNanos the time since each node was heard. After an election timeout, a node receives its next
     *     probe only when it has answered a heartbeat
     */
    public void repeatLost(long round, ToLongFunction<NodeId> unheardForNanos, long nowNanos, Effects out) {
        List<Peer> open = new ArrayList<>(Arrays.asList(peers));
        if (open.removeIf(peer -> peer.isFinished(nowNanos))) {
            peers = open.toArray(new Peer[0]);
        }
        for (Peer peer : peers) {
            if (peer.isOverdue(timing, nowNanos)) {
                if (peer.needsSnapshot()
                        || unheardForNanos.applyAsLong(peer.id()) >= timing.electionTimeoutMinNanos()) {
                    peer.restart();
                } else {
                    // The link may only be slow.
                    // This probe follows the entries, so its response shows whether they are lost.
                    sender.repeatProbe(peer, out);
                }
            }
            if (!peer.isProbing() || peer.needsSnapshot()) {
                sender.send(peer, nowNanos, out);
            } else if (peer.isRemoved() || unheardForNanos.applyAsLong(peer.id()) < timing.electionTimeoutMinNanos()) {
                // A removed node receives no heartbeats, so it could not answer one.
                sender.repeatProbe(peer, out);
            } else {
                peer.setSilent(true);
            }
            peer.beginLossCheck(round);
        }
    }

    /** Handles the response to an append. Returns whether the follower's match index has risen. */
    public boolean onAppendResponse(AppendResponse response, long nowNanos, Effects out) {
        Peer peer = find(response.from());
        if (peer == null || response.matchIndex() > log.lastIndex() || response.matchIndex() < 0) {
            return false;
        }
        long acknowledged = peer.matchIndex();
        boolean risen = peer.onAppendResponse(response);
        if (peer.matchIndex() < acknowledged && !response.lost()) {
            out.warn("member " + peer.id() + " has gone back: it had acknowledged entry " + acknowledged
                    + ", but its log matches only up to entry " + peer.matchIndex()
                    + ". Its data folder may be an older copy, or its disk loses synced writes. The leader sends the"
                    + " entries again, but such a member can make the group lose committed entries. Check the disk,"
                    + " or replace the member by a new one");
        }
        sender.send(peer, nowNanos, out);
        return risen;
    }

    /** Handles the response to a heartbeat. It shows whether earlier entries are lost. */
    public void onHeartbeatResponse(HeartbeatResponse response, long nowNanos, Effects out) {
        Peer peer = find(response.from());
        if (peer == null) {
            return;
        }
        if (peer.mustRepeatProbe()) {
            sender.repeatProbe(peer, out);
        }
        if (peer.onHeartbeatResponse(response)) {
            sender.send(peer, nowNanos, out);
        }
    }

    /** Handles a new connection. All unanswered messages of the previous one count as lost. */
    public void onPeerConnected(NodeId node, long nowNanos, Effects out) {
        Peer peer = find(node);
        if (peer != null && peer.state() == State.SNAPSHOT) {
            peer.snapshot().onPeerConnected(source, nowNanos, out);
        } else if (peer != null) {
            peer.restart();
            sender.send(peer, nowNanos, out);
        }
    }

    /** Sends entries that have been read from the disk, if the follower still needs them next. */
    public void onLoaded(Event.Loaded loaded, long nowNanos, Effects out) {
        Peer peer = find(loaded.request().peer());
        if (peer == null || loaded.request().term() != source.term()) {
            return;
        }
        peer.setLoading(false);
        List<Entry> entries = loaded.entries();
        if (entries.isEmpty()) {
            // The entries are compacted or damaged. The next heartbeat sends a snapshot, or reads them again.
            peer.setUnreadable(loaded.request().fromIndex());
            return;
        }
        if (entries.get(0).index() == peer.nextIndex() && peer.canSend() && !peer.needsSnapshot()) {
            sender.sendEntries(peer, entries, nowNanos, out);
        }
        sender.send(peer, nowNanos, out);
    }

    /** Continues all snapshot transfers that are due. */
    public void sendSnapshots(long nowNanos, Effects out) {
        for (Peer peer : peers) {
            if (peer.state() == State.SNAPSHOT) {
                peer.snapshot().proceed(source, nowNanos, out);
            }
        }
    }

    /** Returns the time of the next {@link #sendSnapshots}, or {@code otherDeadlineNanos} if that is earlier. */
    public long nextDeadlineNanos(long otherDeadlineNanos) {
        long deadline = otherDeadlineNanos;
        for (Peer peer : peers) {
            deadline = peer.snapshot().earliestDeadlineNanos(deadline);
        }
        return deadline;
    }

    /** Sends a chunk of a snapshot that has been read from the disk. */
    public void onChunkRead(Event.ChunkRead read, long nowNanos, Effects out) {
        Peer peer = find(read.request().peer());
        if (peer != null) {
            peer.snapshot().onChunkRead(read, source, nowNanos, out);
        }
    }

    /**
     * Handles the response to a snapshot chunk. It cannot commit anything: a snapshot covers only committed entries.
     */
    public void onSnapshotResponse(SnapshotResponse response, long nowNanos, Effects out) {
        Peer peer = find(response.from());
        long index = response.snapshotIndex();
        if (peer != null && index >= 1 && index <= log.commitIndex() && isExpected(peer, response)) {
            switch (response.outcome()) {
                case INSTALLED -> peer.onInstalled(response);
                // The follower has committed these entries, but they may not be durable there yet.
                case NOT_NEEDED -> peer.probeFrom(index + 1);
                default -> onOpenTransfer(peer, response, nowNanos, out);
            }
            sender.send(peer, nowNanos, out);
        }
    }

    private static boolean isExpected(Peer peer, SnapshotResponse response) {
        return response.outcome() == SnapshotOutcome.INSTALLED
                || (peer.state() == State.SNAPSHOT && peer.snapshot().isAnsweredBy(response));
    }

    private void onOpenTransfer(Peer peer, SnapshotResponse response, long nowNanos, Effects out) {
        peer.snapshot().onResponse(response, source, nowNanos, out);
        if (response.outcome() == SnapshotOutcome.REJECTED && !peer.needsSnapshot()) {
            // The log still has the entries.
            peer.probeFrom(peer.nextIndex());
        }
    }
}
