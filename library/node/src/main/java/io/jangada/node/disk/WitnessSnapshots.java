package io.jangada.node.disk;

import io.jangada.api.StateSnapshot;
import io.jangada.api.internal.GroupErrors;
import io.jangada.api.spi.SnapshotStore;
import io.jangada.core.message.SnapshotOutcome;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.model.SnapshotMeta;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The snapshots of a witness. They have the index, term and membership of a leader's snapshot, and a mark as content.
 */
public final class WitnessSnapshots {
    private static final byte[] MARK = "jangada witness, empty\n".getBytes(StandardCharsets.UTF_8);

    private WitnessSnapshots() {}

    /** Stores a snapshot at its first piece, which is empty. So the leader sends no state. */
    static SnapshotStore.Staged stage(SnapshotStore store, SnapshotRequest piece) throws IOException {
        SnapshotMeta offered = piece.snapshot();
        if (store.newest().map(SnapshotMeta::index).orElse(0L) < offered.index()) {
            store.take(offered.index(), offered.term(), offered.membership(), new Mark());
        }
        return new SnapshotStore.Staged(SnapshotOutcome.INSTALLED, offered.sizeBytes());
    }

    /**
     * Checks that a full member does not start from the snapshot of a witness. The membership cannot show that if the
     * snapshot is older than the member.
     */
    public static void requireNone(SnapshotStore store) {
        SnapshotMeta newest = store.newest().orElse(null);
        if (newest == null || newest.inFiles() || newest.sizeBytes() != MARK.length) {
            return;
        }
        try (InputStream content = store.open(newest)) {
            if (Arrays.equals(content.readAllBytes(), MARK)) {
                throw new IllegalArgumentException("Cannot start a state machine from the snapshot at index "
                        + newest.index() + ": a witness has written it, so it has no state. Start this node with"
                        + " new Witness<>(), or " + GroupErrors.replaceMember());
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read the snapshot at index " + newest.index(), e);
        }
    }

    private static final class Mark implements StateSnapshot {
        @Override
        public void writeTo(OutputStream out) throws IOException {
            out.write(MARK);
        }

        @Override
        public void close() {}
    }
}
