package io.jangada.core.harness;

import io.jangada.core.event.Effects;
import io.jangada.core.event.Event;
import io.jangada.core.message.SnapshotOutcome;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.model.SnapshotMeta;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The snapshots of one node: the complete ones, and one that arrives in pieces. A crash loses none of them. */
final class SnapshotFolder {
    private static final byte[] EMPTY = new byte[0];

    private final int kept;
    /** The content of the complete snapshots, by their last index. */
    private final TreeMap<Long, Snapshot> complete = new TreeMap<>();

    private @Nullable SnapshotMeta arriving;
    private final ByteArrayOutputStream arrived = new ByteArrayOutputStream();

    private static final class Snapshot {
        final SnapshotMeta meta;
        final byte[] content;

        Snapshot(SnapshotMeta meta, byte[] content) {
            this.meta = meta;
            this.content = content;
        }
    }

    /** Keeps this many of the newest snapshots. */
    SnapshotFolder(int kept) {
        this.kept = kept;
    }

    @Nullable
    SnapshotMeta newest() {
        Map.Entry<Long, Snapshot> newest = complete.lastEntry();
        return newest == null ? null : newest.getValue().meta;
    }

    SnapshotMeta take(AppliedState state) {
        byte[] content = state.machine().content();
        SnapshotMeta meta =
                new SnapshotMeta(state.index(), state.term(), state.membership(), content.length, fingerprint(content));
        keep(new Snapshot(meta, content));
        return meta;
    }

    private void keep(Snapshot snapshot) {
        complete.put(snapshot.meta.index(), snapshot);
        deleteOlder(kept);
    }

    /** Deletes all but this many of the newest snapshots. */
    void deleteOlder(int remaining) {
        while (complete.size() > remaining) {
            complete.pollFirstEntry();
        }
    }

    private static long fingerprint(byte[] content) {
        return Arrays.hashCode(content) & 0xffff_ffffL;
    }

    /** Returns the content of the newest snapshot, which must be this one. */
    byte[] open(SnapshotMeta wanted) {
        Map.Entry<Long, Snapshot> newest = complete.lastEntry();
        if (newest == null || !newest.getValue().meta.equals(wanted)) {
            throw new AssertionError("snapshot to install: " + wanted + ", newest snapshot: " + newest());
        }
        return newest.getValue().content;
    }

    /** Returns a piece for another node; empty if this snapshot has been deleted. */
    byte[] read(Effects.ReadChunk request) {
        Snapshot snapshot = complete.get(request.snapshot().index());
        if (snapshot == null || !snapshot.meta.equals(request.snapshot())) {
            return EMPTY;
        }
        int from = (int) Math.min(request.offset(), snapshot.content.length);
        int to = Math.min(snapshot.content.length, from + request.maxBytes());
        return Arrays.copyOfRange(snapshot.content, from, to);
    }

    /** Stores a piece from the leader. */
    Event.ChunkStaged stage(SnapshotRequest piece) {
        if (!piece.snapshot().equals(arriving)) {
            arriving = piece.snapshot();
            arrived.reset();
        }
        if (piece.offset() == arrived.size()) {
            arrived.writeBytes(piece.chunk());
        }
        if (arrived.size() < piece.snapshot().sizeBytes()) {
            return new Event.ChunkStaged(piece, SnapshotOutcome.WANTS_MORE, arrived.size());
        }
        byte[] content = arrived.toByteArray();
        arriving = null;
        arrived.reset();
        if (fingerprint(content) != piece.snapshot().fingerprint()) {
            return new Event.ChunkStaged(piece, SnapshotOutcome.REJECTED, 0);
        }
        keep(new Snapshot(piece.snapshot(), content));
        return new Event.ChunkStaged(piece, SnapshotOutcome.INSTALLED, content.length);
    }

    /** Stores only the index, term and membership of an offered snapshot, as a witness does. */
    Event.ChunkStaged stageWithoutState(SnapshotRequest piece) {
        SnapshotMeta offered = piece.snapshot();
        if (complete.ceilingKey(offered.index()) == null) {
            keep(new Snapshot(new SnapshotMeta(offered.index(), offered.term(), offered.membership(), 0, 0), EMPTY));
        }
        return new Event.ChunkStaged(piece, SnapshotOutcome.INSTALLED, offered.sizeBytes());
    }

    void deleteAll() {
        complete.clear();
        arriving = null;
        arrived.reset();
    }
}
