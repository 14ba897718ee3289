package io.jangada.node.apply;

import io.jangada.api.DamagedStateException;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.api.Witness;
import io.jangada.api.error.RaftException;
import io.jangada.api.error.SnapshotFailedException;
import io.jangada.api.internal.SnapshotCalls;
import io.jangada.api.spi.Clock;
import io.jangada.api.spi.SnapshotStore;
import io.jangada.core.event.Event;
import io.jangada.core.event.Recovered;
import io.jangada.core.membership.MembershipLog;
import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipCodec;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.node.SnapshotPolicy;
import io.jangada.node.disk.NoSnapshots;
import io.jangada.node.disk.SnapshotWorker;
import io.jangada.node.request.RequestErrors;
import io.jangada.node.request.RequestFuture;
import io.jangada.node.thread.CallbackExecutor;
import io.jangada.node.thread.Mailbox;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides when to take a snapshot: by policy or on request. Together with the state, a snapshot needs the values that
 * this class tracks: the index, the term, and the membership that is committed at this index.
 *
 * <p>Only the thread of the {@link Applier} calls this, except for the thread-safe methods. A request that arrives
 * while a snapshot is being written is kept, and served after it.
 */
final class SnapshotTrigger {
    private static final int MAX_REQUESTS = 1_024;
    private static final String EPOCH_STARTS = "the group starts an epoch after a restore or recovery; retry after it";

    private final StateMachine<?> stateMachine;
    private final SnapshotStore store;
    private final Recovered recovered;
    private final boolean shares;
    private final SnapshotSchedule schedule;
    private final OverdueSnapshot overdue;
    private final EntrySkips skips;
    private final EpochSnapshot epoch;
    private final Runnable wake;
    private final SnapshotWorker writer;
    private final LogTail tail = new LogTail();
    private final Mailbox<RequestFuture<SnapshotMeta>> requests = new Mailbox<>();

    private long index;
    private long term;
    private MembershipAt membership;
    /** The last index for which {@link #membership} is known. It is less than {@link #index} only after log damage. */
    private long membershipKnownTo;
    /** The index up to which a snapshot is due that leaves no entries in the log; 0 if there is none. */
    private long compactTo;

    private volatile boolean shrinks;

    SnapshotTrigger(
            StateMachine<?> stateMachine,
            SnapshotStore store,
            SnapshotPolicy policy,
            SnapshotWorker writer,
            MembershipAt startMembership,
            StartState start,
            EntrySkips skips,
            OverdueSnapshot overdue,
            EpochSnapshot epoch,
            Runnable wake) {
        this.stateMachine = stateMachine;
        this.store = store;
        this.writer = writer;
        this.shares = stateMachine.sharesSnapshotFiles();
        this.schedule = new SnapshotSchedule(shares);
        this.overdue = overdue;
        this.skips = skips;
        this.epoch = epoch;
        this.wake = wake;
        this.membership = startMembership;
        this.recovered = start.recovered();
        this.index = start.recovered().applied();
        this.term = start.recovered().appliedTerm();
        this.membershipKnownTo = start.intactTo();
        SnapshotMeta newest = start.recovered().snapshot();
        schedule.restart(newest == null ? 0 : newest.index());
        setPolicy(policy);
    }

    /** Requests a snapshot. All requests that arrive before it is begun share it. Thread-safe. */
    CompletableFuture<SnapshotMeta> request(CallbackExecutor callbacks, boolean quiet) {
        RequestFuture<SnapshotMeta> future = new RequestFuture<>(callbacks, null);
        future.setQuiet(quiet);
        if (!requests.offer(future, MAX_REQUESTS)) {
            future.fail(RequestErrors.overloaded());
        }
        wake.run();
        return future;
    }

    private synchronized List<RequestFuture<SnapshotMeta>> takeRequests() {
        List<RequestFuture<SnapshotMeta>> all = new ArrayList<>();
        for (var next = requests.poll(); next != null; next = requests.poll()) {
            all.add(next);
        }
        return all;
    }

    void applied(Entry entry) {
        schedule.applied(entry);
        tail.add(entry);
        if (EntrySkips.targetOf(entry) != 0) {
            // After this snapshot, neither a restart nor a new member needs the setting.
            compactSoon(entry.index());
        }
        if (entry.index() <= index) {
            return; // The state machine started with less than the protocol, and catches up.
        }
        index = entry.index();
        term = entry.term();
        updateMembership(entry);
    }

    /** Makes a snapshot due that removes the entries up to this index, because they are pieces of a backup. */
    void compactSoon(long toIndex) {
        compactTo = toIndex;
    }

    /** Makes the log keep no entries that a snapshot covers, and takes one if that is worthwhile. Thread-safe. */
    void shrinkLog() {
        shrinks = true;
        wake.run();
    }

    /** Returns the index of the last entry in the state. */
    long index() {
        return index;
    }

    /** Returns the last index for which the membership is known. */
    long membershipKnownTo() {
        return membershipKnownTo;
    }

    /** Updates the membership from a committed entry that the state machine had applied before the log was damaged. */
    void reread(Entry entry) {
        if (entry.index() == index && term > 0) {
            StartState.requireSameTerm(new LogPosition(index, term), entry.term());
        }
        if (entry.index() <= index) {
            updateMembership(entry);
        }
    }

    /** Returns the identity of the group before an entry that the state machine is about to apply. */
    long identityBefore(long entryIndex) {
        return membershipBefore(entryIndex).membership().identity();
    }

    private MembershipAt membershipBefore(long entryIndex) {
        MembershipLog atStart = new MembershipLog(
                MembershipLog.base(recovered.snapshot(), Membership.NONE),
                recovered.log().memberships());
        return membership.index() < entryIndex ? membership : atStart.at(entryIndex - 1);
    }

    private void updateMembership(Entry entry) {
        if (entry.type() == EntryType.MEMBERSHIP && entry.index() > membershipKnownTo) {
            membership = new MembershipAt(entry.index(), MembershipCodec.decode(entry.payload()));
            membershipKnownTo = entry.index();
        } else if (entry.index() == membershipKnownTo + 1) {
            membershipKnownTo = entry.index();
        }
    }

    /** Records that the state is that of this snapshot or of a later entry. */
    void restored(SnapshotMeta snapshot) {
        epoch.restored(snapshot);
        if (snapshot.index() >= index) {
            index = snapshot.index();
            term = snapshot.term();
            membership = snapshot.membership();
            membershipKnownTo = index;
            schedule.restart(index);
        } else if (snapshot.index() > membershipKnownTo) {
            // The state machine has applied more than the snapshot contains, but the membership was lost with the log.
            membership = snapshot.membership();
            membershipKnownTo = snapshot.index();
        }
    }

    /** Changes the policy. Thread-safe. */
    void setPolicy(SnapshotPolicy policy) {
        schedule.setPolicy(store instanceof NoSnapshots ? SnapshotPolicy.ON_REQUEST : policy);
        wake.run();
    }

    /** Returns the time at which {@link #batchEnded} must be called even without new entries. */
    long deadlineNanos() {
        return epoch.isDue() ? epoch.retryAtNanos() : schedule.deadlineNanos();
    }

    /** Returns the snapshot that starts an epoch. */
    EpochSnapshot epoch() {
        return epoch;
    }

    /**
     * Takes a snapshot if one is due or requested. The state is that after the entry {@code appliedIndex}.
     *
     * @return true if the caller must call {@link SnapshotWorker#writeLive} before the state machine's next call
     */
    boolean batchEnded(long appliedIndex, Clock clock) {
        if (epoch.isDue()) {
            fail(takeRequests(), EPOCH_STARTS, null);
            return membershipKnownTo >= appliedIndex
                    && epoch.begin(membershipBefore(appliedIndex + 1), clock.nanoTime());
        }
        if (shrinks && !(stateMachine instanceof Witness)) {
            shrinks = false;
            writer.releaseEntries();
            compactTo = schedule.isWorthwhile(store) ? index : compactTo;
        }
        boolean due = (schedule.check(index, clock, store) || compactTo > 0) && term > 0;
        if (appliedIndex < index || writer.isBusy() || (!due && requests.isEmpty())) {
            return false;
        }
        List<RequestFuture<SnapshotMeta>> waiting = takeRequests();
        long largeBefore = Math.max(tail.largeBefore(), compactTo);
        compactTo = 0;
        Optional<SnapshotMeta> newest = store.newest();
        if (stateMachine instanceof Witness) {
            schedule.restart(index);
            fail(waiting, "this node is a witness and has no state; use a full member", null);
        } else if (newest.isPresent() && newest.get().index() >= index) {
            schedule.restart(index);
            waiting.forEach(future -> future.succeed(newest.get()));
        } else if (index == 0 || term == 0) {
            fail(waiting, "nothing has been applied yet", null);
        } else if (membershipKnownTo < index || membership.membership().isNone()) {
            fail(
                    waiting,
                    "a snapshot contains the membership, and this node has not received the entry with it yet; retry"
                            + " when the node has caught up",
                    null);
        } else if (epoch.isAwaitedIn(term)) {
            schedule.restart(index);
            fail(waiting, EPOCH_STARTS, null);
        } else if (skips.mayBeSkipped(index)) {
            fail(waiting, "the group may skip a command that this node has applied; retry later", null);
        } else {
            return begin(waiting, largeBefore);
        }
        return false;
    }

    private boolean begin(List<RequestFuture<SnapshotMeta>> waiting, long largeBefore) {
        // The count restarts with the attempt, so that the policy does not repeat a failed snapshot at once.
        schedule.restart(index);
        overdue.begun(index);
        String why = "the state machine does not support snapshots; implement snapshot() and restore()";
        Throwable cause = null;
        try {
            Optional<StateSnapshot> state = SnapshotCalls.snapshot(stateMachine, store);
            if (state.isPresent()) {
                StateSnapshot guarded = writer.guard(state.get(), shares);
                boolean frozen = guarded.isFrozen();
                Function<SnapshotMeta, Event> report = taken -> new Event.SnapshotTaken(taken, largeBefore);
                writer.write(new SnapshotWorker.Job(index, term, membership, guarded, frozen, report, waiting, wake));
                return !frozen;
            }
        } catch (Throwable e) {
            why = "StateMachine.snapshot threw an exception: " + e;
            cause = e;
        }
        writer.reportFailure(index, why, cause);
        fail(waiting, why, cause);
        if (cause instanceof UncheckedIOException failure && failure.getCause() instanceof DamagedStateException) {
            throw failure;
        }
        return false;
    }

    private static void fail(List<RequestFuture<SnapshotMeta>> waiting, String why, @Nullable Throwable cause) {
        waiting.forEach(future -> future.fail(new SnapshotFailedException(why, cause)));
    }

    /** Fails the waiting requests, because no more snapshots will be taken. Thread-safe. */
    void failAll(Supplier<RaftException> why) {
        takeRequests().forEach(future -> future.fail(why.get()));
    }
}
