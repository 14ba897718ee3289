package io.jangada.core.snapshot;

import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.internal.Invariants;
import io.jangada.core.log.RaftLog;
import io.jangada.core.log.WriteStream;
import io.jangada.core.model.SnapshotMeta;

/**
 * Removes entries from the log as soon as a snapshot of this node covers them (§7). The newest of them stay for slow
 * followers: see {@link SnapshotLimits#trailingEntries}.
 */
public final class LogCompaction {

    private LogCompaction() {}

    /**
     * Records a snapshot that this node has taken, and which entries {@link #compact} may remove.
     *
     * <p>A snapshot that is older than the current one has no effect: a newer one may have been installed meanwhile. A
     * snapshot of the same index replaces one that is no longer readable.
     *
     * @param largeBefore an index up to which no entries stay, because the later ones are large enough; 0 for none
     */
    public static void snapshotTaken(SnapshotMeta snapshot, long largeBefore, SnapshotLimits limits, RaftLog log) {
        if (snapshot.index() < log.snapshotIndex()) {
            return;
        }
        if (snapshot.equals(log.snapshot())) {
            long index = Math.min(largeBefore, Math.min(snapshot.index(), log.applicableIndex()));
            log.setCompactableIndex(Math.max(log.compactableIndex(), index));
            return;
        }
        if (snapshot.index() > log.applicableIndex() || !log.matches(snapshot.index(), snapshot.term())) {
            throw Invariants.violated(
                    "snapshot " + snapshot + " contains entries that were not applicable; the last applicable one is "
                            + log.applicableIndex());
        }
        log.remember(snapshot);
        log.setCompactableIndex(
                Math.max(snapshot.index() - limits.trailingEntries(), Math.min(largeBefore, snapshot.index())));
    }

    /** Removes the entries that the newest snapshot has made unnecessary, except those after {@code keptAfter}. */
    public static void compact(RaftLog log, WriteStream writes, long keptAfter) {
        writes.compactTo(Math.min(log.compactableIndex(), keptAfter));
    }
}
