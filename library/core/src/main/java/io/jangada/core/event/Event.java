package io.jangada.core.event;

import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.config.Timing;
import io.jangada.core.message.SnapshotOutcome;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.model.Entry;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.core.model.SpaceLevel;
import io.jangada.core.step.WriteBatch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An event on this node, caused by its clock, disk, clients or connections. */
public sealed interface Event {

    /** Calls the method of the handler for this type of event. */
    void accept(EventHandler handler);

    /** Runs the timers that are due. */
    record Tick() implements Event {
        @Override
        public void accept(EventHandler handler) {
            handler.onTick(this);
        }
    }

    /** Proposes commands. */
    record Propose(List<Proposal> proposals) implements Event {
        public Propose {
            proposals = List.copyOf(proposals);
        }

        @Override
        public void accept(EventHandler handler) {
            handler.onPropose(this);
        }
    }

    /** Requests linearizable reads. {@link Effects.ReadReady} reports the index that each of them needs. */
    record Read(List<Long> requestIds) implements Event {
        public Read {
            requestIds = List.copyOf(requestIds);
        }

        @Override
        public void accept(EventHandler handler) {
            handler.onRead(this);
        }
    }

    /** Reports that every {@link WriteBatch} up to this sequence number is durable. */
    record Persisted(long sequence) implements Event {
        @Override
        public void accept(EventHandler handler) {
            handler.onPersisted(this);
        }
    }

    /** Returns the entries of an {@link Effects.Load}; empty if they could not be read. */
    record Loaded(Effects.Load request, List<Entry> entries) implements Event {
        public Loaded {
            entries = List.copyOf(entries);
        }

        @Override
        public void accept(EventHandler handler) {
            handler.onLoaded(this);
        }
    }

    /** Returns the entries of an {@link Effects.RepairRead}; empty if they could not be read. */
    record ReadForRepair(Effects.RepairRead request, List<Entry> entries) implements Event {
        public ReadForRepair {
            entries = List.copyOf(entries);
        }

        @Override
        public void accept(EventHandler handler) {
            handler.onReadForRepair(this);
        }
    }

    /**
     * Reports a new connection to a peer. Messages in transit on an older one are lost.
     *
     * @param incarnation the random number of the peer's data folder; 0 if the peer did not send it
     */
    record PeerConnected(NodeId peer, long incarnation) implements Event {
        public PeerConnected(NodeId peer) {
            this(peer, 0);
        }

        @Override
        public void accept(EventHandler handler) {
            handler.onPeerConnected(this);
        }
    }

    /** Reports that all connections with a peer have ended, and that a new one has failed. The report may be wrong. */
    record PeerUnreachable(NodeId peer) implements Event {
        @Override
        public void accept(EventHandler handler) {
            handler.onPeerUnreachable(this);
        }
    }

    /** Reports that bytes of a peer arrive, although its next message is not complete. */
    record PeerSending(NodeId peer) implements Event {
        @Override
        public void accept(EventHandler handler) {
            handler.onPeerSending(this);
        }
    }

    /** Requests reads under the lease of the leader. Without a lease, they are like {@link Read}. */
    record LeaseRead(List<Long> requestIds) implements Event {
        public LeaseRead {
            requestIds = List.copyOf(requestIds);
        }

        @Override
        public void accept(EventHandler handler) {
            handler.onLeaseRead(this);
        }
    }

    /** Requests a membership change. */
    record ChangeMembership(long requestId, MembershipChange change) implements Event {
        @Override
        public void accept(EventHandler handler) {
            handler.onChangeMembership(this);
        }
    }

    /**
     * Requests a leadership transfer from this node.
     *
     * @param target the next leader; {@link NodeId#NONE} lets this node choose the best one
     * @param timeoutNanos the time after which this node cancels the transfer and continues to lead
     */
    record Transfer(long requestId, NodeId target, long timeoutNanos) implements Event {
        @Override
        public void accept(EventHandler handler) {
            handler.onTransfer(this);
        }
    }

    /** Cancels the leadership transfer that is in progress. */
    record AbortTransfer() implements Event {
        @Override
        public void accept(EventHandler handler) {
            handler.onAbortTransfer(this);
        }
    }

    /** Requests that this leader becomes a follower at once, without choosing the next leader. */
    record StepDown(long requestId) implements Event {
        @Override
        public void accept(EventHandler handler) {
            handler.onStepDown(this);
        }
    }

    /**
     * Reports that a snapshot of this node's state machine is durable. Only slow followers still need the entries that
     * it covers.
     *
     * @param largeBefore an index up to which the log should have no entries although these are few, because they are
     *     large; 0 for none
     */
    record SnapshotTaken(SnapshotMeta snapshot, long largeBefore) implements Event {
        public SnapshotTaken(SnapshotMeta snapshot) {
            this(snapshot, 0);
        }

        @Override
        public void accept(EventHandler handler) {
            handler.onSnapshotTaken(this);
        }
    }

    /**
     * Returns the piece of a snapshot for an {@link Effects.ReadChunk}; empty if it could not be read. The array is
     * shared, not copied. Do not modify it.
     */
    final class ChunkRead implements Event {
        private final Effects.ReadChunk request;
        private final byte[] chunk;

        public ChunkRead(Effects.ReadChunk request, byte[] chunk) {
            this.request = request;
            this.chunk = chunk;
        }

        public Effects.ReadChunk request() {
            return request;
        }

        /** Returns the piece without copying it. */
        public byte[] chunk() {
            return chunk;
        }

        @Override
        public void accept(EventHandler handler) {
            handler.onChunkRead(this);
        }
    }

    /**
     * Reports that a piece of a snapshot ({@link Effects#stageChunks}) was stored or rejected.
     *
     * @param outcome {@code WANTS_MORE}, {@code REJECTED}, or {@code INSTALLED} if the whole snapshot is now complete,
     *     verified and durable
     * @param nextOffset the offset of the next piece
     */
    record ChunkStaged(SnapshotRequest request, SnapshotOutcome outcome, long nextOffset) implements Event {
        @Override
        public void accept(EventHandler handler) {
            handler.onChunkStaged(this);
        }
    }

    /**
     * Reports the free space on the disk of this node. Until the first report, the core assumes that there is enough.
     *
     * @param full whether even commands that free space no longer fit
     */
    record Space(SpaceLevel level, boolean full) implements Event {
        public Space(SpaceLevel level) {
            this(level, false);
        }

        @Override
        public void accept(EventHandler handler) {
            handler.onSpace(this);
        }
    }

    /** Requests an {@link Entry#upgrade}. Has no effect unless this node leads and accepts commands. */
    record AppendUpgrade() implements Event {
        @Override
        public void accept(EventHandler handler) {
            handler.onAppendUpgrade(this);
        }
    }

    /** Requests an {@link Entry#mark}. Has no effect unless this node leads and accepts commands. */
    record AppendMark(long id) implements Event {
        @Override
        public void accept(EventHandler handler) {
            handler.onAppendMark(this);
        }
    }

    /** Requests an {@link Entry#time}. Has no effect unless this node leads and accepts commands. */
    record AppendTime(long epochMillis) implements Event {
        @Override
        public void accept(EventHandler handler) {
            handler.onAppendTime(this);
        }
    }

    /**
     * Reserves the log of a leader for a restore, or ends the reservation. Meanwhile the leader rejects commands,
     * membership changes and leadership transfers. Has no effect unless this node leads.
     */
    record Reserve(boolean reserved) implements Event {
        @Override
        public void accept(EventHandler handler) {
            handler.onReserve(this);
        }
    }

    /** Requests no-op entries up to this index. Has no effect unless the log is reserved and the disk has space. */
    record FillLog(long lastIndex) implements Event {
        @Override
        public void accept(EventHandler handler) {
            handler.onFillLog(this);
        }
    }

    /** Requests an entry of a restore. Has no effect unless the log is reserved and the disk has enough space. */
    final class AppendRestore implements Event {
        private final byte[] payload;

        /** Creates the event. The payload is shared, not copied: do not modify it after this call. */
        public AppendRestore(byte[] payload) {
            this.payload = payload;
        }

        /** Returns the payload without copying it. */
        public byte[] payload() {
            return payload;
        }

        @Override
        public void accept(EventHandler handler) {
            handler.onAppendRestore(this);
        }
    }

    /** Changes settings. {@link io.jangada.core.config.RaftConfig#reconfigured} must accept them. */
    record Reconfigure(Timing timing, SnapshotLimits snapshots) implements Event {
        @Override
        public void accept(EventHandler handler) {
            handler.onReconfigure(this);
        }
    }

    /** Reports whether a peer has an identity for this group. */
    record PeerKnowsGroup(NodeId peer, boolean knows) implements Event {
        @Override
        public void accept(EventHandler handler) {
            handler.onPeerKnowsGroup(this);
        }
    }

    /**
     * Starts a new group on this node alone, without the agreement of any other. The caller must ensure that no other
     * group has these members. Has no effect on a leader.
     *
     * @param members the voters with their incarnations, and a new identity
     * @param state a stored snapshot with these members, for an empty log; null to continue the log
     */
    record Bootstrap(Membership members, @Nullable SnapshotMeta state) implements Event {
        @Override
        public void accept(EventHandler handler) {
            handler.onBootstrap(this);
        }
    }

    /**
     * Requests the entries that start an epoch at this index and term. Only a leader that awaits one appends them.
     *
     * @param number the value to which the state machine raises its counters
     */
    record AppendEpoch(long start, long number) implements Event {
        @Override
        public void accept(EventHandler handler) {
            handler.onAppendEpoch(this);
        }
    }

    /** Replaces the log by a durable snapshot at the start of a committed epoch. */
    record EpochStored(SnapshotMeta snapshot) implements Event {
        @Override
        public void accept(EventHandler handler) {
            handler.onEpochStored(this);
        }
    }

    /** Keeps a node with an empty log from standing for election before this time. */
    record DelayFounding(long untilNanos) implements Event {
        @Override
        public void accept(EventHandler handler) {
            handler.onDelayFounding(this);
        }
    }

    /**
     * Reports that a peer has refused a connection because it belongs to a group that does not know this node.
     *
     * @param disowned true if the peer knows another incarnation of this node; false if it has other ids
     */
    record PeerRefused(NodeId peer, boolean disowned) implements Event {
        @Override
        public void accept(EventHandler handler) {
            handler.onPeerRefused(this);
        }
    }
}
