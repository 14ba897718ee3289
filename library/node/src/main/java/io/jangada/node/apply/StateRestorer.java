package io.jangada.node.apply;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.api.StateMachine;
import io.jangada.api.error.SnapshotFailedException;
import io.jangada.api.internal.SnapshotCalls;
import io.jangada.api.spi.SnapshotStore;
import io.jangada.api.spi.Storage;
import io.jangada.core.internal.Invariants;
import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.node.thread.UserCalls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the state of the state machine: by a snapshot, or by a backup in the log. Only for the thread of the
 * {@link Applier}.
 *
 * <p>A backup is <em>open</em> from its first piece to the next entry that is no piece. That entry either decides it or
 * cancels it. While a backup is open:
 *
 * <ul>
 *   <li>The node takes no snapshot, and the state machine learns of no entry. So a restart finds all pieces in the log
 *       and passes them again.
 *   <li>The leader makes a <em>trial</em>, because only the state machine knows whether it accepts the backup. Reads
 *       wait until the trial is decided or undone.
 * </ul>
 */
public final class StateRestorer {
    private static final Logger LOG = LoggerFactory.getLogger(StateRestorer.class);

    /**
     * A request for a trial.
     *
     * @param index the last piece, which is committed
     * @param holdNanos the longest time for which reads wait for the deciding entry
     * @param verdict fails if the state machine rejects the backup
     */
    public record Trial(long index, long holdNanos, CompletableFuture<Void> verdict) {}

    private final StateMachine<?> machine;
    private final Stores ports;
    private final UserCalls calls;
    private final SnapshotTrigger trigger;
    private final AtomicReference<@Nullable Trial> requested = new AtomicReference<>();
    private @Nullable LoggedBackup open;
    private boolean tentative;
    private long undoAtNanos;

    StateRestorer(StateMachine<?> machine, Stores ports, UserCalls calls, SnapshotTrigger trigger) {
        this.machine = machine;
        this.ports = ports;
        this.calls = calls;
        this.trigger = trigger;
    }

    /**
     * Returns the last entry in the state machine's own store. Returns index 0 if the store may have the state of a
     * trial, so that the node starts from its snapshot.
     */
    public static LogPosition trustedPosition(StateMachine<?> machine, Stores ports) {
        LogPosition applied = new LogPosition(machine.lastApplied(), machine.lastAppliedTerm());
        if (applied.index() == 0 || !mayBeTrial(applied.index(), ports)) {
            return applied;
        }
        SnapshotMeta wayBack = wayBackAfterCrash(ports.snapshots());
        LOG.info(
                inGroup("the state at index {} is replaced by the snapshot at index {}"),
                applied.index(),
                wayBack.index());
        return new LogPosition(0, 0);
    }

    /**
     * Only a trial gives a state machine the index of a piece. After a trial that has failed halfway, it can have an
     * earlier index, and then a piece follows the newest snapshot.
     */
    private static boolean mayBeTrial(long index, Stores ports) {
        long snapshotIndex = ports.snapshots().newest().map(SnapshotMeta::index).orElse(0L);
        Storage log = ports.storage();
        if (index < snapshotIndex && index == log.recovered().firstIndex() - 1) {
            return true; // The log does not show whether its base was a piece.
        }
        try {
            return isPiece(log, index) || (index <= snapshotIndex && isPiece(log, snapshotIndex + 1));
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read entry " + index + ", which the state machine has applied", e);
        }
    }

    private static boolean isPiece(Storage log, long index) throws IOException {
        return log.read(index, index, 1).stream().anyMatch(LoggedBackup::isPiece);
    }

    /** Returns the snapshot from which a node continues whose durable state is that of a trial. */
    static SnapshotMeta wayBackAfterCrash(SnapshotStore store) {
        return store.newest()
                .orElseThrow(
                        () -> StartState.unusableState("the node stopped while it tested a backup, and the snapshot"
                                + " of the previous state is damaged"));
    }

    boolean isOpen() {
        return open != null;
    }

    /** Returns whether the state machine may have another state than the applied entries give. Reads must wait then. */
    boolean isTentative() {
        return tentative;
    }

    /** Applies an entry of a restore, or the entry that cancels the open one. */
    void apply(Entry entry) throws IOException {
        LoggedBackup backup = open;
        if (LoggedBackup.isPiece(entry)) {
            open = backup == null ? new LoggedBackup(ports.log(), entry.index()) : backup;
            open.add(entry);
            return;
        }
        if (backup == null) {
            throw Invariants.violated("entry " + entry + " decides a backup without pieces");
        }
        if (entry.type() == EntryType.RESTORE) {
            backup.requireComplete(entry);
            restore(backup, entry.index(), entry.term());
            tentative = false;
            LOG.info(inGroup("replaced the state by a backup at index {}"), entry.index());
        } else if (tentative) {
            undo(backup);
        }
        open = null;
        trigger.compactSoon(entry.index());
    }

    /** Requests a trial. Thread-safe. */
    void request(Trial trial) {
        requested.set(trial);
    }

    /** Makes the requested trial if its last piece is the last applied entry, and undoes one that is overdue. */
    void runTrial(long lastIndex, long lastTerm) throws IOException {
        LoggedBackup backup = open;
        if (backup == null) {
            return;
        }
        Trial trial = requested.get();
        if (trial != null && trial.index() == lastIndex && requested.compareAndSet(trial, null)) {
            if (!trial.verdict().isDone()) {
                test(backup, trial, lastTerm);
            }
        } else if (tentative && ports.clock().nanoTime() - undoAtNanos >= 0) {
            // The deciding entry can still be committed. It then restores the backup again.
            undo(backup);
        }
    }

    /** Returns the time at which {@link #runTrial} must be called even without new entries. */
    long deadlineNanos() {
        return tentative ? undoAtNanos : Long.MAX_VALUE;
    }

    private void test(LoggedBackup backup, Trial trial, long term) throws IOException {
        if (wayBack(backup) == null) {
            trial.verdict()
                    .completeExceptionally(new SnapshotFailedException(
                            "Cannot restore the backup: the snapshot of the current state is unreadable. Check the disk"
                                    + " of the leader, and retry. The state of the group is unchanged",
                            null));
            return;
        }
        try {
            restore(backup, trial.index(), term);
        } catch (UserCalls.AbandonedException e) {
            throw e;
        } catch (Throwable e) {
            try {
                undo(backup);
            } finally {
                trial.verdict().completeExceptionally(trialFailure(backup, e));
            }
            return;
        }
        undoAtNanos = ports.clock().nanoTime() + trial.holdNanos();
        trial.verdict().complete(null);
    }

    private static Exception trialFailure(LoggedBackup backup, Throwable cause) {
        if (backup.isUnreadable()) {
            return new SnapshotFailedException(
                    "Cannot restore the backup: reading it from the log failed with " + cause
                            + ". Check the disk of the leader, and retry. The state of the group is unchanged",
                    cause);
        }
        return new IOException(
                "Cannot restore the backup: the state machine rejects it with " + cause
                        + ". Use a backup of this application. The state of the group is unchanged",
                cause);
    }

    private @Nullable SnapshotMeta wayBack(LoggedBackup backup) {
        return ports.snapshots()
                .newest()
                .filter(snapshot -> snapshot.index() == backup.firstIndex() - 1)
                .orElse(null);
    }

    private void undo(LoggedBackup backup) throws IOException {
        SnapshotMeta snapshot = wayBack(backup);
        if (snapshot == null) {
            throw new IOException("Cannot undo the test of a backup: the snapshot at index " + (backup.firstIndex() - 1)
                    + " is unreadable. Restart the node");
        }
        call(snapshot);
    }

    private void restore(LoggedBackup backup, long index, long term) throws IOException {
        tentative = true;
        calls.begin(UserCalls.RESTORE);
        try {
            backup.restore(machine, ports.snapshots(), index, term);
        } catch (Throwable e) {
            calls.failed(e);
            throw e;
        } finally {
            calls.end();
        }
    }

    /**
     * Replaces the state by a snapshot, which also replaces the pieces of an open backup. Returns the result of
     * {@link SnapshotCalls#restore}.
     */
    int restore(SnapshotMeta snapshot) throws IOException {
        int magic = call(snapshot);
        open = null;
        return magic;
    }

    private int call(SnapshotMeta snapshot) throws IOException {
        calls.begin(UserCalls.RESTORE);
        try {
            int magic = SnapshotCalls.restore(machine, ports.snapshots(), snapshot);
            tentative = false;
            return magic;
        } catch (Throwable e) {
            calls.failed(e);
            throw e;
        } finally {
            calls.end();
        }
    }
}
