package io.jangada.server.data;

import static java.util.Objects.requireNonNull;

import io.jangada.api.spi.SnapshotStore;
import io.jangada.core.membership.Succession;
import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogBase;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.core.step.WriteBatch;
import io.jangada.kv.BackupState;
import io.jangada.kv.KeyValueStore;
import io.jangada.storage.ForcedMembership;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.SnapshotFiles;
import io.jangada.storage.SnapshotOptions;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/**
 * Raises the revision in the folder of a stopped member, after its membership was forced.
 *
 * <p>It applies the rest of the log and stores the changed state as a snapshot. The index of the snapshot follows the
 * end of the log, so no member can reach it by applying entries: all survivors install this snapshot, also those of
 * older versions. The change takes effect when the snapshot is durable. Before that, a crash leaves the revision as it
 * was.
 */
final class RaisedSnapshot {
    private static final int READ_BYTES = 4 << 20;

    private RaisedSnapshot() {}

    /** Returns the raised revision. */
    static long write(DataFolder folder, ForcedMembership.Survivor forced, RevisionBump bump) throws IOException {
        try (SegmentedLog log = SegmentedLog.open(folder.log(), forced.owner(), LogOptions.DEFAULT);
                SnapshotFiles snapshots = SnapshotFiles.open(log, SnapshotOptions.DEFAULT);
                KeyValueStore store = KeyValueStore.onDisk(folder.store())) {
            SnapshotMeta newest = snapshots.newest().orElse(null);
            if (newest != null && newest.index() > store.lastApplied()) {
                restore(store, snapshots, newest);
            }
            store.responses().enable();
            applyUpTo(forced.lastIndex(), log, store);
            LogBase base = new LogBase(store.lastApplied() + 1, forced.lastTerm(), true);
            try (BackupState state = store.backup()) {
                BackupWriter.Content raised = bump.applyTo(state::writeTo);
                snapshots.take(base.index(), base.term(), requireNonNull(forced.membership()), raised);
            }
            // After this snapshot, the log does not show the recovery, for which an election would skip terms.
            HardState term = new HardState(forced.lastTerm() + Succession.SKIPPED_TERMS, NodeId.NONE);
            log.write(new WriteBatch(1, term, base, WriteBatch.KEEP_ALL, List.of()));
            log.sync();
            return store.revision() + bump.amount();
        }
    }

    private static void restore(KeyValueStore store, SnapshotFiles snapshots, SnapshotMeta snapshot)
            throws IOException {
        if (snapshot.inFiles()) {
            try (SnapshotStore.HeldFiles state = snapshots.openFiles(snapshot)) {
                store.restoreFiles(snapshot.index(), snapshot.term(), state.files());
            }
        } else {
            try (InputStream state = snapshots.open(snapshot)) {
                store.restore(snapshot.index(), snapshot.term(), state);
            }
        }
    }

    private static void applyUpTo(long lastIndex, SegmentedLog log, KeyValueStore store) throws IOException {
        while (store.lastApplied() < lastIndex) {
            List<Entry> entries = log.read(store.lastApplied() + 1, lastIndex, READ_BYTES);
            if (entries.isEmpty()) {
                throw new IOException("the log lacks entry " + (store.lastApplied() + 1));
            }
            for (Entry entry : entries) {
                if (entry.type() == EntryType.COMMAND) {
                    store.apply(entry.index(), entry.term(), entry.payload());
                }
            }
            Entry last = entries.get(entries.size() - 1);
            store.batchApplied(last.index(), last.term());
        }
    }
}
