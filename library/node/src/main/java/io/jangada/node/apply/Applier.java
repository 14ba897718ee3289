package io.jangada.node.apply;

import io.jangada.api.StateMachine;
import io.jangada.api.error.RaftException;
import io.jangada.api.error.SnapshotFailedException;
import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import io.jangada.core.model.Invariants;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.core.step.Event;
import io.jangada.node.compare.LocalDigests;
import io.jangada.node.disk.UnreadableEntryException;
import io.jangada.node.memory.GroupMemory;
import io.jangada.node.observe.ApplyTimer;
import io.jangada.node.observe.Meters;
import io.jangada.node.request.Failure;
import io.jangada.node.request.Inbox;
import io.jangada.node.request.Request;
import io.jangada.node.request.RequestErrors;
import io.jangada.node.thread.Outbox;
import io.jangada.node.thread.SignalledWorker;
import io.jangada.node.thread.UserCalls;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The worker of the state machine. Applies committed entries in order, restores snapshots, and runs queries.
 *
 * <p>Entries are applied in batches. After each batch, {@link WaitingRequests} delivers the results and runs the reads,
 * and {@link SnapshotTrigger} may take a snapshot.
 *
 * @param <R> the result of a command
 */
public final class Applier<R> extends SignalledWorker {
    private static final int BATCH_ENTRIES = 1024;
    /** A state machine can keep all commands of a batch in memory. */
    private static final int BATCH_BYTES = 1 << 20;

    private static final int READ_BYTES = 1 << 20;

    public final EntrySkips skips;
    public final CommandChecks commands;
    public final SnapshotTrigger trigger;
    final MachineCalls<R> machine;
    private final Stores ports;
    private final Inbox<R> inbox;
    private final LocalDigests digests;
    private final StateRestorer restorer;
    private final UserCalls calls = new UserCalls();
    private final ApplyQueue<R> queue = new ApplyQueue<>();
    private final Deque<ApplyQueue.Commit<R>> commits = new ArrayDeque<>(1);
    private final WaitingRequests<R> requests;
    private final ApplyTimer timer;
    private final AtomicLong entryBytes = new AtomicLong();

    /** The last entry that was passed to the state machine. */
    private long lastIndex;

    private long lastTerm;
    private long batchBytes;
    /** The last entry whose effects are visible: its batch is complete. */
    private volatile long appliedIndex;

    private volatile @Nullable UnreadableEntryException unreadable;
    private @Nullable Failure failure;

    public Applier(
            StateMachine<R> stateMachine,
            Stores ports,
            Inbox<R> inbox,
            SnapshotTrigger trigger,
            StartState start,
            Meters meters,
            EntrySkips skips) {
        super("apply");
        this.skips = skips;
        skips.resume(start);

        this.commands = new CommandChecks(stateMachine, ports.storage(), start, inbox, skips.marks);
        this.ports = ports;
        this.inbox = inbox;
        this.trigger = trigger;
        this.digests = trigger.digests();
        digests.loaded(start.recovered().applied());
        this.requests = new WaitingRequests<>(calls, ports.clock(), inbox, meters);
        this.restorer = new StateRestorer(stateMachine, ports, calls, trigger);
        this.machine = new MachineCalls<>(stateMachine, calls, requests, restorer, skips, commands);
        this.timer = new ApplyTimer(meters);
        this.lastIndex = start.stateMachineIndex();
        this.appliedIndex = start.stateMachineIndex();
        trigger.onWork(this::wake);
        trigger.mayBeSkipped = skips::mayBeSkipped;
        SnapshotMeta restore = start.restore();
        if (restore != null) {
            queue.add(new ApplyQueue.Install<>(restore));
        }
        if (start.recovered().applied() > (restore == null ? lastIndex : restore.index())) {
            queue.add(new ApplyQueue.Commit<>(start.recovered().applied(), List.of(), List.of()));
        }
    }

    /** Returns the index of the last entry whose effects a read can see. Thread-safe. */
    public long appliedIndex() {
        return appliedIndex;
    }

    /**
     * Returns the time of the earliest timer after the latest batch. A leader applies the first entry of its term, so
     * the result includes its restored timers. Thread-safe.
     */
    public long nextTimerMillis() {
        return machine.nextTimerMillis;
    }

    /** Returns the size of the entries that are queued in memory. Thread-safe. */
    public long entryBytes() {
        return entryBytes.get();
    }

    /** Returns whether committed entries should wait on the disk instead of in memory. Thread-safe. */
    public boolean isMemoryShort(long maxQueuedBytes) {
        return entryBytes() > maxQueuedBytes || inbox.memory().isTight();
    }

    /** Returns the number of reads that are queued or wait for their index. Thread-safe. */
    public int waitingReads() {
        return requests.readCount();
    }

    /** Returns whether this is the newest snapshot in the store. Thread-safe. */
    public boolean hasNewest(SnapshotMeta snapshot) {
        return ports.snapshots().newest().filter(snapshot::equals).isPresent();
    }

    /** Returns whether this node has no state. Thread-safe. */
    public boolean isWitness() {
        return machine.isWitness();
    }

    /** Returns the entry for which this worker waits, or null. Thread-safe. */
    public @Nullable UnreadableEntryException unreadable() {
        return unreadable;
    }

    /** Fails the requests that wait for a call into user code, because the node is closed. Thread-safe. */
    public void failBlockedRequests() {
        calls.borrow(call -> relieve(RequestErrors::failClosed));
    }

    /** Returns the calls into the state machine, queries and callbacks. */
    public UserCalls calls() {
        return calls;
    }

    /** Queues committed entries. See {@link ApplyQueue.Commit}. */
    public void commit(long toIndex, List<Entry> entries, List<Request.Propose<R>> proposals, Outbox outbox) {
        entryBytes.addAndGet(GroupMemory.weightOf(entries));
        submit(new ApplyQueue.Commit<>(toIndex, entries, proposals), outbox);
    }

    /** Queues a snapshot that replaces the state. */
    public void install(SnapshotMeta snapshot, Outbox outbox) {
        submit(new ApplyQueue.Install<>(snapshot), outbox);
    }

    /** Requests the trial of a backup whose pieces have been queued. */
    public void tryBackup(StateRestorer.Trial trial) {
        restorer.request(trial);
        wake();
    }

    /** Queues a read, which runs when its index is applied. The outbox is null outside a round. Thread-safe. */
    public void read(Request.Read<?> read, @Nullable Outbox outbox) {
        requests.countRead();
        submit(new ApplyQueue.Read<>(read), outbox);
    }

    private void submit(ApplyQueue.Work<R> work, @Nullable Outbox outbox) {
        queue.add(work);
        Outbox.wake(signal, outbox);
    }

    /**
     * Ends the current batch after the next entry, so that the results of a slow state machine do not wait for the
     * whole batch. Thread-safe.
     */
    void deliverSoon() {
        requests.deliverSoon();
    }

    @Override
    public long runOnce(long nowNanos) {
        Failure earlier = failure;
        if (earlier != null) {
            failAll(earlier::toException);
            return Long.MAX_VALUE;
        }
        try {
            trigger.overdue.check(appliedIndex, nowNanos);
            for (ApplyQueue.Work<R> work = queue.next(); work != null; work = queue.next()) {
                requests.addFrom(work);
                if (work instanceof ApplyQueue.Commit<R> commit) {
                    commits.add(commit);
                } else if (work instanceof ApplyQueue.Install<R> install) {
                    restore(install.snapshot());
                }
                applyCommits();
            }
            applyCommits(); // A wait before a skipped command can end without new entries.
            retryUnreadable();
            if (restorer.isOpen() && unreadable == null) {
                runTrial();
            }
            endBatch();
            inbox.memory().update();
            trigger.overdue.check(appliedIndex, nowNanos);
            if (skips.isOpen() || commands.isInDoubt() || unreadable != null) {
                return waitForEntries(nowNanos);
            }
            if (restorer.isTentative()) {
                return requests.failOverdueReads(restorer.deadlineNanos());
            }
            return restorer.isOpen() ? restorer.deadlineNanos() : trigger.deadlineNanos();
        } catch (UserCalls.AbandonedException e) {
            failAll(RequestErrors::closed);
        } catch (Throwable e) {
            String what = machine.describeFailure(e, lastIndex + 1);
            failure = new Failure(what, e);
            skips.stopped = true;
            inbox.failed(what, e);
            failAll(failure::toException);
        }
        return Long.MAX_VALUE;
    }

    private long waitForEntries(long nowNanos) {
        String why = skips.isOpen()
                ? "this node waits until its group skips an entry; see its log"
                : unreadable != null ? "this node cannot read an entry; see its log" : "this node catches up";
        if (commands.isInDoubt()) {
            commands.resolveDoubt(requests.hasCaughtUp(appliedIndex), nowNanos);
        }
        trigger.failAll(() -> new SnapshotFailedException(why, null));
        return requests.failOverdue(why, nowNanos);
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
    private void retryUnreadable() throws IOException {
        UnreadableEntryException awaited = unreadable;
        if (awaited == null) {
            return;
        }
        SnapshotMeta newest = ports.snapshots().newest().orElse(null);
        if (newest != null
                && newest.index() >= awaited.index
                && newest.index() <= commits.getLast().toIndex()) {
            restore(newest);
            if (!isWitness()) {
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
        while (lastIndex < toIndex && !skips.waits()) {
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
        if (mustWait(entry)) {
            return;
        }
        if (entry.index() != lastIndex + 1) {
            throw Invariants.violated("entry " + entry + " follows applied entry " + lastIndex);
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
            digests.take(entry, calls);
        } else if (lastIndex - appliedIndex >= BATCH_ENTRIES
                || batchBytes >= BATCH_BYTES
                || requests.isDeliveryDue()
                || skips.isolates(lastIndex)) {
            endBatch();
        }
    }

    private boolean mustWait(Entry entry) {
        if (!skips.waits() && !isWitness() && skips.needsRecord(entry)) {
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

    /** Makes the effects of the applied entries visible. */
    private void endBatch() {
        machine.applyHeld();
        if (skips.isOpen()) {
            return;
        }
        boolean restoring = restorer.isOpen();
        if (lastIndex > appliedIndex) {
            if (!restoring && !commands.isInDoubt() && machine.endBatch(lastIndex, lastTerm)) {
                inbox.wake();
            }
            skips.failures.applied(lastIndex);
            failReplaced();
            commands.reportRefusals(lastIndex);
            timer.batchEnded(lastIndex - appliedIndex, lastIndex);
            appliedIndex = lastIndex;
        }
        trigger.batches().end();
        requests.deliverResults();
        if (commands.isInDoubt() || unreadable != null) {
            return;
        }
        if (!restorer.isTentative()) {
            digests.probe(calls);
            requests.runReads(appliedIndex);
        }
        if (restoring) {
            trigger.failAll(() -> new SnapshotFailedException("the group restores a backup; retry after it", null));
            return;
        }

        calls.begin("StateMachine.snapshot, or a callback of takeSnapshot");
        try {
            trigger.batchEnded(appliedIndex, ports.clock());
        } finally {
            calls.end();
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
        commands.restored();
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

    /**
     * Completes the commands whose results wait for a blocked callback, and passes all other requests to the action.
     * Only a thread that has borrowed the state of this worker may call this.
     */
    void relieve(Consumer<Request> action) {
        requests.relieve(action);
        queue.forEachRequest(action);
    }

    /**
     * Fails all waiting requests, because no more entries will be applied. Called by this worker's thread, or after it
     * has ended.
     */
    public void failAll(Supplier<RaftException> forReads) {
        for (ApplyQueue.Work<R> work = queue.next(); work != null; work = queue.next()) {
            requests.addFrom(work);
        }
        requests.failAll(forReads);
        trigger.failAll(forReads);
    }
}
