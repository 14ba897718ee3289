package io.jangada.core.event;

import io.jangada.core.model.LogState;
import io.jangada.core.model.SnapshotMeta;
import org.jspecify.annotations.Nullable;

/**
 * The durable state with which a node starts.
 *
 * <p>The parts may disagree:
 *
 * <ul>
 *   <li>After a crash while a snapshot was installed, the snapshot may reach beyond the log or contradict it. The
 *       snapshot wins, because it is committed; the log then begins after it.
 *   <li>A damaged disk may have lost entries that the state machine has applied, or the snapshot before the log. The
 *       node then starts with the intact part and repairs the rest.
 * </ul>
 *
 * @param log the log
 * @param snapshot the newest snapshot, or null
 * @param applied the last entry that the state machine has applied, including the snapshot; 0 for a state machine in
 *     memory without a snapshot
 * @param appliedTerm the term of the entry {@code applied}; 0 if it is unknown
 */
public record Recovered(LogState log, @Nullable SnapshotMeta snapshot, long applied, long appliedTerm) {
    public static final Recovered NOTHING = new Recovered(LogState.EMPTY, 0);

    public Recovered {
        long base = snapshot == null ? 0 : snapshot.index();
        boolean damaged = !log.promised().isNothing() || !log.salvage().isEmpty() || base < log.firstIndex() - 1;
        if (applied < base || (applied > Math.max(base, log.lastIndex()) && !damaged)) {
            throw new IllegalArgumentException("the state machine has applied entries up to " + applied
                    + ", but the log has " + log.firstIndex() + ".." + log.lastIndex()
                    + (snapshot == null ? "" : " and the snapshot ends at " + base)
                    + "; the files belong to different nodes or times. If the data folder of the node was erased,"
                    + " also move the storage of the state machine away: the other members then send the state");
        }
    }

    /**
     * Returns whether the snapshot before the log is lost. Only a snapshot from a leader can replace the missing
     * entries.
     */
    public boolean lacksBeginning() {
        return (snapshot == null ? 0 : snapshot.index()) < log.firstIndex() - 1;
    }

    /** Creates the state of a node that does not know the term of its last applied entry. */
    public Recovered(LogState log, @Nullable SnapshotMeta snapshot, long applied) {
        this(log, snapshot, applied, 0);
    }

    /** Creates the state of a node without a snapshot. */
    public Recovered(LogState log, long applied) {
        this(log, null, applied);
    }
}
