package io.jangada.node.apply;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.api.DamagedStateException;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.api.Witness;
import io.jangada.api.internal.SnapshotCalls;
import io.jangada.api.spi.SnapshotStore;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.event.Recovered;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.LogState;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.core.model.TermStart;
import io.jangada.node.disk.GuardedState;
import io.jangada.node.disk.WitnessSnapshots;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state from which a node starts. The state machine reaches the start of the protocol from its own store, from a
 * snapshot, or from the log.
 *
 * @param recovered the start of the protocol
 * @param stateMachineIndex the last entry in the state machine's own store; 0 if it has none
 * @param restore the snapshot that the state machine must restore first; null if its own state and the log are enough
 */
public record StartState(
        Recovered recovered,
        long stateMachineIndex,
        @Nullable SnapshotMeta restore) {
    private static final Logger LOG = LoggerFactory.getLogger(StartState.class);

    /**
     * Determines the start of a node. If the snapshot before the log is damaged, but the state machine has a store of
     * its own, a new snapshot is taken from it first.
     *
     * @throws UncheckedIOException with a {@link DamagedStateException} if files of the state machine are damaged, or
     *     if its state needs a damaged snapshot
     */
    public static StartState of(LogState log, SnapshotStore store, StateMachine<?> machine, LogPosition lastApplied) {
        if (!(machine instanceof Witness)) {
            WitnessSnapshots.requireNone(store);
        }
        if (store.hasDamagedFiles()) {
            requireUndamaged(store, machine);
        }
        Optional<SnapshotMeta> newest = store.newest();
        if (newest.map(SnapshotMeta::index).orElse(0L) < log.firstIndex() - 1) {
            newest = replaceDamaged(log, store, machine, lastApplied.index()).or(store::newest);
        }
        try {
            return of(log, newest, lastApplied);
        } catch (IllegalArgumentException | IllegalStateException mismatch) {
            if (store.newestDamagedIndex() < Math.max(1, lastApplied.index())) {
                // The state is not from a damaged snapshot. It may be the only copy of entries that the log has lost.
                throw mismatch;
            }
            // The state machine restores a received snapshot before the reset of the log is durable.
            throw unusableState("the log does not contain its last entry " + lastApplied.index()
                    + ", and the snapshot from which it came is damaged");
        }
    }

    /** Returns the exception for a durable state that does not fit the log and the intact snapshots. */
    static UncheckedIOException unusableState(String reason) {
        return new UncheckedIOException(new DamagedStateException("Cannot use the state of the state machine: " + reason
                + ". Move the store of the state machine away and restart the node: it then rebuilds the state"));
    }

    /**
     * Checks that the state machine does not use damaged files. It would otherwise keep them even after a leader has
     * sent the whole state.
     */
    private static void requireUndamaged(SnapshotStore store, StateMachine<?> machine) {
        Optional<StateSnapshot> held = SnapshotCalls.snapshot(machine, store);
        if (held.isEmpty()) {
            return;
        }
        try (StateSnapshot state = held.get()) {
            store.requireUndamaged(state);
        } catch (DamagedStateException e) {
            throw new UncheckedIOException(e);
        } catch (IOException e) {
            LOG.warn(inGroup("cannot compare the files of the state machine with those of a damaged snapshot"), e);
        }
    }

    /**
     * Takes a new snapshot of the state machine's own state, if its term and membership are known. Without it, the log
     * lacks its beginning until a leader sends a snapshot.
     */
    private static Optional<SnapshotMeta> replaceDamaged(
            LogState log, SnapshotStore store, StateMachine<?> machine, long lastApplied) {
        MembershipAt membership = membershipAt(log, store.damaged(), lastApplied);
        if (lastApplied < log.firstIndex() - 1 || lastApplied > log.lastIndex() || membership == null) {
            return Optional.empty();
        }
        Optional<StateSnapshot> held = snapshotOf(machine, store);
        if (held.isEmpty()) {
            return Optional.empty();
        }
        try (StateSnapshot state = new GuardedState(held.get(), machine.sharesSnapshotFiles(), () -> false)) {
            SnapshotMeta taken = store.take(lastApplied, termAt(log, lastApplied), membership, state);
            LOG.warn(
                    inGroup("the snapshot before the log is damaged. A new one of entry {} was taken"
                            + " from what the state machine has kept"),
                    lastApplied);
            return Optional.of(taken);
        } catch (IOException | GuardedState.CallFailedException e) {
            LOG.warn(
                    inGroup("the snapshot before the log is damaged, and no new one could be taken from"
                            + " the state machine. A leader has to send one"),
                    e);
            return Optional.empty();
        }
    }

    /**
     * Returns the latest membership up to this entry, from the log or from the header of the damaged snapshot; null if
     * neither contains one.
     */
    private static @Nullable MembershipAt membershipAt(LogState log, Optional<SnapshotMeta> damaged, long index) {
        MembershipAt latest = damaged.map(SnapshotMeta::membership)
                .filter(membership -> membership.index() <= index)
                .orElse(null);
        for (MembershipAt membership : log.memberships()) {
            if (membership.index() <= index && (latest == null || membership.index() > latest.index())) {
                latest = membership;
            }
        }
        return latest;
    }

    /**
     * Determines where the protocol and the state machine start.
     *
     * @param applied the last entry in the state machine's own store; term 0 if it does not know the term
     */
    public static StartState of(LogState log, Optional<SnapshotMeta> newest, LogPosition applied) {
        SnapshotMeta snapshot = newest.orElse(null);
        long index = applied.index();
        if (snapshot == null || index >= snapshot.index()) {
            return new StartState(new Recovered(log, snapshot, index, termOf(applied, log, snapshot)), index, null);
        }
        // The snapshot is committed, so the protocol can start after it, before the state machine has caught up.
        Recovered recovered = new Recovered(log, snapshot, snapshot.index(), snapshot.term());
        boolean inLog = index > 0
                && index + 1 >= log.firstIndex()
                && log.lastIndex() >= snapshot.index()
                && termAt(log, snapshot.index()) == snapshot.term();
        return new StartState(recovered, index, inLog ? null : snapshot);
    }

    /**
     * Returns the term of the last applied entry from the snapshot, the state machine or the log; 0 if none of them
     * contains it. The snapshot has priority, because a crash can leave a log that contradicts it.
     */
    private static long termOf(LogPosition applied, LogState log, @Nullable SnapshotMeta snapshot) {
        if (snapshot != null && snapshot.index() == applied.index()) {
            return snapshot.term();
        }
        long inLog = termAt(log, applied.index());
        if (applied.term() == 0) {
            return inLog;
        }
        if (inLog != 0) {
            requireSameTerm(applied, inLog);
        }
        return applied.term();
    }

    /** Rejects a log whose entry differs from the applied one, because the state has then diverged from the group's. */
    static void requireSameTerm(LogPosition applied, long termInLog) {
        if (termInLog != applied.term()) {
            throw new IllegalStateException("the state machine has applied entry " + applied.index() + " of term "
                    + applied.term() + ", but the log contains entry " + applied.index() + " of term " + termInLog
                    + ", so the state of this node differs from that of its group. Move the store of the state machine"
                    + " away and restart the node: it then rebuilds the state from its snapshot and log");
        }
    }

    /** Returns a start after this committed entry of the log. The state machine applies up to it before any read. */
    public StartState committedTo(long commitIndex) {
        LogState log = recovered.log();
        if (commitIndex <= recovered.applied() || commitIndex > log.lastIndex() || recovered.lacksBeginning()) {
            return this;
        }
        Recovered later = new Recovered(log, recovered.snapshot(), commitIndex, termAt(log, commitIndex));
        return new StartState(later, stateMachineIndex, restore);
    }

    /**
     * Returns the membership before the entries that a leader has to send again, if the log lacks its beginning. The
     * protocol meanwhile uses a later membership to find the other members, which must not get into a snapshot.
     */
    public Optional<MembershipAt> membershipAtStart(RaftConfig config) {
        if (!recovered.lacksBeginning()) {
            return Optional.empty();
        }
        SnapshotMeta snapshot = recovered.snapshot();
        return Optional.of(snapshot == null ? new MembershipAt(0, config.membership()) : snapshot.membership());
    }

    /**
     * Returns the last applied index up to which the snapshot and the log are intact. The node reads applied entries
     * after it again when it has received them.
     */
    public long intactTo() {
        SnapshotMeta snapshot = recovered.snapshot();
        long base = snapshot == null ? 0 : snapshot.index();
        return recovered.lacksBeginning()
                ? base
                : Math.min(recovered.applied(), Math.max(base, recovered.log().lastIndex()));
    }

    private static long termAt(LogState log, long index) {
        long term = index == log.firstIndex() - 1 ? log.prevTerm() : 0;
        for (TermStart run : log.terms()) {
            if (run.index() <= index && index <= log.lastIndex()) {
                term = run.term();
            }
        }
        return term;
    }

    private static Optional<StateSnapshot> snapshotOf(StateMachine<?> machine, SnapshotStore store) {
        try {
            return SnapshotCalls.snapshot(machine, store);
        } catch (RuntimeException e) {
            LOG.warn(inGroup("StateMachine.snapshot threw an exception, so a leader has to send a snapshot"), e);
            return Optional.empty();
        }
    }
}
