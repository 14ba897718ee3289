package io.jangada.node.apply;

import io.jangada.core.event.Event;
import io.jangada.core.internal.Invariants;
import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.node.compare.LocalDigests;
import io.jangada.node.disk.SnapshotWorker;
import io.jangada.node.disk.UnreadableEntryException;
import io.jangada.node.memory.GroupMemory;
import io.jangada.node.observe.ApplyTimer;
import io.jangada.node.request.Inbox;
import io.jangada.node.thread.UserCalls;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The position of the state machine in the log. It advances over committed entries and snapshots, in batches, as far as
 * the {@link ApplyMode} permits. Only for the thread of the {@link Applier}, except where noted.
 *
 * <p>After each batch, {@link WaitingRequests} delivers the results and runs the reads, and {@link SnapshotTrigger} may
 * take a snapshot.
 *
 * @param <R> the result of a command
 */
final class ApplyCursor<R> {
    private static final int BATCH_ENTRIES = 1024;
    /** A state machine can keep all commands of a batch in memory. */
    private static final int BATCH_BYTES = 1 << 20;

    private static final int READ_BYTES = 1 << 20;

    private final MachineCalls<R> machine;
    private final StateRestorer restorer;
    private final EntrySkips skips;
    private final SessionChecks sessions;
    private final SnapshotTrigger trigger;
    private final WaitingRequests<R> requests;
    private final UserCalls calls;
    private final Inbox<R> inbox;
    private final Stores ports;
    private final LocalDigests digests;
    private final SnapshotWorker writer;
    private final ApplyTimer timer;
    private final Deque<ApplyQueue.Commit<R>> commits = new ArrayDeque<>(1);
    /** The counter of the applier for the entries in memory. */
    private final AtomicLong entryBytes;

    /** The last entry that was passed to the state machine. */
    private long lastIndex;

    private long lastTerm;
    private long batchBytes;
    /** The last entry whose effects are visible: its batch is complete. */
    private volatile long appliedIndex;

    private volatile @Nullable UnreadableEntryException unreadable;

    ApplyCursor(
            MachineCalls<R> machine,
            StateRestorer restorer,
            EntrySkips skips,
            SessionChecks sessions,
            SnapshotTrigger trigger,
            WaitingRequests<R> requests,
            UserCalls calls,
            Inbox<R> inbox,
            AtomicLong entryBytes,
            Applier.Parts parts,
            StartState start) {
        this.machine = machine;
        this.restorer = restorer;
        this.skips = skips;
        this.sessions = sessions;
        this.trigger = trigger;
        this.requests = requests;
        this.calls = calls;
        this.inbox = inbox;
        this.entryBytes = entryBytes;
        this.ports = parts.stores();
        this.digests = parts.digests();
        this.writer = parts.writer();
        this.timer = new ApplyTimer(parts.meters());
        this.lastIndex = start.stateMachineIndex();
        this.appliedIndex = lastIndex;
        digests.loaded(start.recovered().applied());
    }

    private ApplyMode mode() {
        if (skips.isOpen()) {
            return ApplyMode.SKIP;
        }
        if (unreadable != null) {
            return sessions.isInDoubt() || restorer.isOpen()
                    ? ApplyMode.UNREADABLE_AND_UNSETTLED
                    : ApplyMode.UNREADABLE;
        }
        if (sessions.isInDoubt()) {
            return ApplyMode.DOUBT;
        }
        if (restorer.isOpen()) {
            return restorer.isTentative() ? ApplyMode.TRIAL : ApplyMode.RESTORE;
        }
        return ApplyMode.NORMAL;
    }

    long nextIndex() {
        return lastIndex + 1;
    }

    /** Thread-safe. */
    long appliedIndex() {
        return appliedIndex;
    }

    /** Thread-safe. */
    @Nullable
    UnreadableEntryException unreadable() {
        return unreadable;
    }

    /** Applies queued entries, or restores a queued snapshot. */
    void advance(ApplyQueue.Work<R> work) throws IOException {
        if (work instanceof ApplyQueue.Commit<R> commit) {
            commits.add(commit);
        } else if (work instanceof ApplyQueue.Install<R> install) {
            restore(install.snapshot());
        }
        applyCommits();
    }

    /** Continues the work that has waited, ends the batch, and returns the resulting mode. */
    ApplyMode finishStep() throws IOException {
        applyCommits(); // A wait before a skipped command can end without new entries.
        UnreadableEntryException awaited = unreadable;
        if (awaited != null) {
            retry(awaited);
        }
        if (restorer.isOpen() && unreadable == null) {
            runTrial();
        }
        return endBatch();
    }

    private void applyCommits() throws IOException {
        try {
            while (unreadable == null && !commits.isEmpty() && skips.search(commits)) {
                apply(commits.element());
                if (!skips.waits()) {
                    entryBytes.addAndGet(-GroupMemory.weightOf(commits.remove().entries()));
                }
            }
        } catch (UnreadableEntryException e) {
            unreadable = e;
            inbox.wake();
        }
    }

    /** Continues if the awaited entry is readable, or if a snapshot that the core has committed covers it. */
    private void retry(UnreadableEntryException awaited) throws IOException {
        SnapshotMeta newest = ports.snapshots().newest().orElse(null);
        if (newest != null
                && newest.index() >= awaited.index
                && newest.index() <= commits.getLast().toIndex()) {
            restore(newest);
            if (!machine.isWitness()) {
                // The core has kept the entries, including the damaged one.
                inbox.event(new Event.SnapshotTaken(newest, newest.index()));
            }
        } else if (!ports.log().canRead(awaited.index)) {
            return;
        }
        unreadable = null;
        inbox.wake();
        applyCommits();
    }

    private void runTrial() throws IOException {
        endBatch();
        try {
            restorer.runTrial(lastIndex, lastTerm);
        } catch (IOException e) {
            restoreNewer(lastIndex, e);
        }
    }

    private void apply(ApplyQueue.Commit<R> commit) throws IOException {
        rereadMemberships(Math.min(commit.toIndex(), trigger.index()));
        for (int i = 0; i < commit.entries().size(); i++) {
            Entry entry = commit.entries().get(i);
            // Earlier entries may have left the memory before these were taken.
            applyFromDisk(entry.index() - 1);
            apply(entry);
        }
        applyFromDisk(commit.toIndex());
        failReplaced();
    }

    /**
     * Reads the entries again that the state machine had applied before the log was damaged, because they contain the
     * membership. They are not applied again.
     */
    private void rereadMemberships(long toIndex) throws IOException {
        while (trigger.membershipKnownTo() < toIndex) {
            List<Entry> entries = ports.log().read(trigger.membershipKnownTo() + 1, toIndex, READ_BYTES);
            if (entries.isEmpty()) {
                return; // A snapshot has replaced them.
            }
            for (Entry entry : entries) {
                trigger.reread(entry);
                if (entry.index() == lastIndex && LoggedBackup.isPiece(entry)) {
                    // The state is that of a trial. The start could not see that, because the log had lost this entry.
                    lastIndex = 0;
                    restore(StateRestorer.wayBackAfterCrash(ports.snapshots()));
                }
            }
        }
    }

    private void applyFromDisk(long toIndex) throws IOException {
        while (lastIndex < toIndex && !skips.waits() && !trigger.epoch().isDue()) {
            List<Entry> entries = ports.log().read(lastIndex + 1, toIndex, READ_BYTES);
            if (entries.isEmpty()) {
                // A snapshot from a leader resets the log, possibly before this worker has read the committed entries.
                Optional<SnapshotMeta> newest = ports.snapshots().newest();
                if (newest.isEmpty() || newest.get().index() <= lastIndex) {
                    throw Invariants.violated(
                            "committed entry " + (lastIndex + 1) + " is neither in the log nor in a snapshot");
                }
                restore(newest.get());
            }
            for (Entry entry : entries) {
                apply(entry);
            }
        }
    }

    private void apply(Entry entry) throws IOException {
        if (entry.index() <= lastIndex) {
            return; // A restored snapshot contains it.
        }
        if (trigger.epoch().isDue() || mustWait(entry)) {
            return;
        }
        if (entry.index() != lastIndex + 1) {
            throw Invariants.violated("entry " + entry + " follows applied entry " + lastIndex);
        }
        if (!machine.isWitness() && trigger.epoch().startsWith(entry)) {
            return; // The state machine never stores this index, so a restart finds the entry again.
        }
        if (entry.type() == EntryType.RESTORE && !restorer.isOpen()) {
            endBatch();
        }
        if (lastIndex == appliedIndex) {
            timer.batchStarts();
            batchBytes = 0;
        }
        batchBytes += entry.payload().length;
        try {
            machine.apply(entry);
        } catch (IOException e) {
            restoreNewer(lastIndex, e);
            return;
        }
        lastIndex = entry.index();
        lastTerm = entry.term();
        trigger.applied(entry);
        failReplaced();
        if (!skips.isOpen() && digests.applied(entry)) {
            endBatch();
            sessions.listenDuring(() -> digests.take(entry, calls, writer::isAbandoned));
            writer.wake();
        } else if (lastIndex - appliedIndex >= BATCH_ENTRIES
                || batchBytes >= BATCH_BYTES
                || requests.isDeliveryDue()
                || skips.isolates(lastIndex)) {
            endBatch();
        }
    }

    private boolean mustWait(Entry entry) {
        if (!skips.waits() && !machine.isWitness() && skips.needsRecord(entry)) {
            endBatch();
            skips.waitAt(entry);
        }
        return skips.waits();
    }

    /** Fails the commands whose index has been applied without a result for them. */
    private void failReplaced() {
        if (!machine.holdsCommands()) {
            requests.failReplaced(lastIndex);
        }
    }

    /** Makes the effects of the applied entries visible, as far as the mode permits. Returns that mode. */
    private ApplyMode endBatch() {
        machine.applyHeld();
        ApplyMode mode = mode();
        if (!mode.endsBatches()) {
            return mode;
        }
        if (lastIndex > appliedIndex) {
            if (mode.storesBatches() && machine.endBatch(lastIndex, lastTerm)) {
                inbox.wake();
            }
            skips.batchEnded(lastIndex);
            failReplaced();
            timer.batchEnded(lastIndex - appliedIndex, lastIndex);
            appliedIndex = lastIndex;
        }
        requests.deliverResults();
        if (mode.runsReads()) {
            digests.probe(calls);
            requests.runReads(appliedIndex);
        }
        if (mode.takesSnapshots()) {
            sessions.listenDuring(this::takeSnapshotIfDue);
        }
        return mode;
    }

    private void takeSnapshotIfDue() {
        boolean live;
        calls.begin("StateMachine.snapshot, or a callback of takeSnapshot");
        try {
            live = trigger.batchEnded(appliedIndex, ports.clock());
        } finally {
            calls.end();
        }
        if (live) {
            calls.begin(UserCalls.LIVE_STATE);
            try {
                writer.writeLive();
            } finally {
                calls.end();
            }
        }
    }

    private void restore(SnapshotMeta snapshot) throws IOException {
        if (snapshot.index() <= lastIndex) {
            trigger.restored(snapshot);
            return;
        }
        skips.reset();
        endBatch();
        long startNanos = ports.clock().nanoTime();
        try {
            machine.restore(snapshot);
        } catch (IOException e) {
            restoreNewer(snapshot.index(), e);
            return;
        }
        timer.restored(snapshot.sizeBytes(), startNanos);
        digests.loaded(snapshot.index());
        lastIndex = snapshot.index();
        appliedIndex = lastIndex;
        trigger.restored(snapshot);
        requests.failReplaced(lastIndex);
    }

    /**
     * Restores a snapshot after this index if there is one. A leader may have sent it meanwhile, which deletes old
     * snapshots and the pieces of a backup.
     */
    private void restoreNewer(long index, IOException why) throws IOException {
        restore(ports.snapshots()
                .newest()
                .filter(newest -> newest.index() > index)
                .orElseThrow(() -> why));
    }
}
