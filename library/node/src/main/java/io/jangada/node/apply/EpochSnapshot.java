package io.jangada.node.apply;

import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.api.internal.SnapshotCalls;
import io.jangada.api.spi.SnapshotStore;
import io.jangada.core.event.Event;
import io.jangada.core.membership.Epochs;
import io.jangada.core.model.Entry;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.node.disk.NoSnapshots;
import io.jangada.node.disk.SnapshotWorker;
import java.util.List;
import java.util.Optional;

/**
 * Stores the state before a committed {@linkplain Entry#epochJump jump} as a snapshot at the start of the epoch. The
 * node applies no entry until it has restored that snapshot or a later one. Only for the thread of the {@link Applier}.
 */
final class EpochSnapshot {
    private static final long RETRY_NANOS = 1_000_000_000;

    /** Stops a node that could only continue with the indexes of lost commands. */
    static final class UnsupportedException extends IllegalStateException {
        private static final long serialVersionUID = 1;

        UnsupportedException(StateMachine<?> machine) {
            super("Cannot continue after the restore or recovery: "
                    + machine.getClass().getName() + " has no"
                    + " snapshots, so the indexes of lost commands would occur again. Implement snapshot() and"
                    + " restore(), and restart the node. Nothing was deleted");
        }
    }

    private final StateMachine<?> machine;
    private final SnapshotStore store;
    private final SnapshotWorker writer;
    private final Runnable wake;
    /** The highest term of a snapshot that this node has started from or restored, even if it is damaged. */
    private long snapshotTerm;
    /** The start of the epoch before which the node waits; 0 if there is none. */
    private long start;

    private long retryAtNanos = Long.MAX_VALUE;
    private volatile boolean stored;

    EpochSnapshot(
            StateMachine<?> machine, SnapshotStore store, SnapshotWorker writer, StartState state, Runnable wake) {
        this.machine = machine;
        this.store = store;
        this.writer = writer;
        this.wake = wake;
        this.snapshotTerm = state.recovered().log().prevTerm();
    }

    /** Returns whether an ordinary snapshot of this term would hide that the log awaits an epoch. */
    boolean isAwaitedIn(long term) {
        long newest = store.newest().map(SnapshotMeta::term).orElse(0L);
        return Epochs.awaits(Math.max(snapshotTerm, newest), term);
    }

    /** Returns whether the next entry to apply is a jump. The snapshot is then due. */
    boolean startsWith(Entry next) {
        start = next.jumpTarget().orElse(0);
        return isDue();
    }

    boolean isDue() {
        return start != 0;
    }

    void restored(SnapshotMeta snapshot) {
        snapshotTerm = Math.max(snapshotTerm, snapshot.term());
        if (isDue() && snapshot.index() >= start) {
            start = 0;
            stored = false;
            retryAtNanos = Long.MAX_VALUE;
        }
    }

    /** Returns the time at which a failed snapshot is repeated. */
    long retryAtNanos() {
        return stored || writer.isBusy() ? Long.MAX_VALUE : retryAtNanos;
    }

    /** Begins the due snapshot if possible. Returns true if the caller must call {@link SnapshotWorker#writeLive}. */
    boolean begin(MembershipAt members, long nowNanos) {
        if (writer.isBusy() || stored || (retryAtNanos != Long.MAX_VALUE && nowNanos - retryAtNanos < 0)) {
            return false;
        }
        retryAtNanos = nowNanos + RETRY_NANOS;
        Optional<StateSnapshot> state;
        try {
            state = store instanceof NoSnapshots ? Optional.empty() : SnapshotCalls.snapshot(machine, store);
        } catch (RuntimeException e) {
            writer.reportFailure(start, "StateMachine.snapshot threw an exception: " + e, e);
            return false;
        }
        StateSnapshot guarded =
                writer.guard(state.orElseThrow(() -> new UnsupportedException(machine)), machine.sharesSnapshotFiles());
        boolean frozen = guarded.isFrozen();
        // A membership without an entry marks a group that has just started from a backup.
        MembershipAt at = new MembershipAt(Math.max(1, members.index()), members.membership());
        writer.write(new SnapshotWorker.Job(start, start, at, guarded, frozen, this::report, List.of(), wake));
        return !frozen;
    }

    private Event report(SnapshotMeta taken) {
        stored = true;
        return new Event.EpochStored(taken);
    }
}
