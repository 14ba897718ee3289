package io.jangada.core.snapshot;

import io.jangada.core.event.Effects;
import io.jangada.core.event.Event;
import io.jangada.core.log.RaftLog;
import io.jangada.core.log.WriteStream;
import io.jangada.core.membership.Epochs;
import io.jangada.core.message.SnapshotOutcome;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.message.SnapshotResponse;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import java.util.function.Consumer;

/**
 * Receives the snapshots that a leader sends (Figure 13, receiver).
 *
 * <p>It outlives roles and terms: a snapshot contains only committed state, so it stays valid under the next leader.
 * The node stores and checks the chunks outside of its event loop, because that takes long. When the snapshot is
 * complete, it replaces the log. The follower confirms it after that change of the log is durable.
 */
public final class SnapshotReceiver {
    /** The limit for chunks that are being stored. A follower drops further ones, so a leader sends no more. */
    static final int MAX_STAGING = 8;

    private final NodeId self;
    private final RaftLog log;
    private final WriteStream writes;
    private final Consumer<SnapshotMeta> installer;
    private int staging;

    /** @param installer replaces the log and the state machine by a snapshot, within the current step */
    public SnapshotReceiver(NodeId self, RaftLog log, WriteStream writes, Consumer<SnapshotMeta> installer) {
        this.self = self;
        this.log = log;
        this.writes = writes;
        this.installer = installer;
    }

    /**
     * Handles a well-formed chunk from the leader of the current term, which contradicts no committed entry.
     *
     * @param coversDamage whether the snapshot covers an entry that the disk cannot read
     */
    public void onRequest(SnapshotRequest request, boolean coversDamage, Effects out) {
        SnapshotMeta snapshot = request.snapshot();
        if (log.matches(snapshot.index(), snapshot.term()) && !compactsWitness(snapshot) && !coversDamage) {
            // The log already has all its entries. They are committed, because a snapshot covers them.
            log.commitTo(snapshot.index());
            respond(request, SnapshotOutcome.NOT_NEEDED, 0, writes.hardStateSequence(), out);
        } else if (staging < MAX_STAGING) {
            staging++;
            out.stageChunk(request);
        }
    }

    /**
     * Returns whether a witness may remove entries that it has. A plain offer does not allow that: it may be late, and
     * a full voter may still need the entries.
     */
    private boolean compactsWitness(SnapshotMeta snapshot) {
        return log.isOfWitness() && CompactionPermit.is(snapshot) && snapshot.index() > log.snapshotIndex();
    }

    /** Returns whether a correct leader can have sent this chunk. */
    public static boolean isWellFormed(SnapshotRequest request) {
        SnapshotMeta snapshot = request.snapshot();
        return snapshot.term() <= request.term()
                && request.offset() >= 0
                && request.offset() <= snapshot.sizeBytes() - request.chunk().length;
    }

    /**
     * Returns whether the snapshot cannot be of this group: committed entries are equal everywhere, terms never fall.
     */
    public boolean contradictsCommitted(SnapshotMeta snapshot) {
        return snapshot.index() <= log.commitIndex()
                ? !log.matches(snapshot.index(), snapshot.term())
                : snapshot.term() < log.termAt(log.commitIndex())
                        && !Epochs.mayStartAt(snapshot.index(), snapshot.term());
    }

    /**
     * Handles a chunk that has been stored. A complete snapshot is used even if its sender no longer leads, but only a
     * current leader gets a response.
     *
     * @param leads whether this node leads. A leader has all committed entries, so it never replaces its log
     */
    public void onStaged(Event.ChunkStaged staged, long term, boolean leads, Effects out) {
        staging = Math.max(0, staging - 1);
        SnapshotRequest request = staged.request();
        boolean responds = request.term() == term && !leads;
        if (staged.outcome() == SnapshotOutcome.INSTALLED) {
            boolean used = use(request.snapshot(), leads);
            if (responds && used) {
                respond(request, SnapshotOutcome.INSTALLED, staged.nextOffset(), writes.latestSequence(), out);
            } else if (responds) {
                respond(request, SnapshotOutcome.REJECTED, 0, writes.hardStateSequence(), out);
            }
        } else if (responds) {
            respond(request, staged.outcome(), staged.nextOffset(), writes.hardStateSequence(), out);
        }
    }

    /** Uses a complete snapshot. Returns whether the log now equals the leader's up to its index. */
    private boolean use(SnapshotMeta snapshot, boolean leads) {
        if (contradictsCommitted(snapshot)) {
            return false;
        }
        if (log.matches(snapshot.index(), snapshot.term())) {
            // The entries have arrived meanwhile. They stay, with all later ones (Figure 13, receiver step 6), and the
            // state machine applies them. They stay until the next snapshot of this node, unless the disk is nearly
            // full.
            log.commitTo(snapshot.index());
            log.remember(snapshot);
            return true;
        }
        if (leads) {
            return false;
        }
        installer.accept(snapshot);
        return true;
    }

    private void respond(
            SnapshotRequest request, SnapshotOutcome outcome, long nextOffset, long afterSequence, Effects out) {
        SnapshotMeta snapshot = request.snapshot();
        out.promise(
                new SnapshotResponse(
                        self,
                        request.from(),
                        request.term(),
                        snapshot.index(),
                        snapshot.fingerprint(),
                        outcome,
                        nextOffset),
                afterSequence);
    }
}
