package io.jangada.node.apply;

import io.jangada.api.StateMachine;
import io.jangada.api.error.RaftException;
import io.jangada.api.error.SnapshotFailedException;
import io.jangada.core.model.Entry;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.node.NodeConfig;
import io.jangada.node.SnapshotPolicy;
import io.jangada.node.compare.LocalDigests;
import io.jangada.node.disk.SnapshotWorker;
import io.jangada.node.disk.UnreadableEntryException;
import io.jangada.node.folder.FolderMarks;
import io.jangada.node.memory.GroupMemory;
import io.jangada.node.observe.Meters;
import io.jangada.node.request.CommandStages;
import io.jangada.node.request.Failure;
import io.jangada.node.request.Inbox;
import io.jangada.node.request.Request;
import io.jangada.node.request.RequestErrors;
import io.jangada.node.thread.CallbackExecutor;
import io.jangada.node.thread.Outbox;
import io.jangada.node.thread.SignalledWorker;
import io.jangada.node.thread.UserCalls;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The worker of the state machine, and the interface of this package for the other threads. It queues committed
 * entries, snapshots and reads for the {@link ApplyCursor}, and fails the requests that its {@link ApplyMode} delays.
 *
 * @param <R> the result of a command
 */
public final class Applier<R> extends SignalledWorker {
    /** The parts of a node that the applier uses. */
    public record Parts(Stores stores, FolderMarks marks, LocalDigests digests, SnapshotWorker writer, Meters meters) {}

    private final UserCalls calls = new UserCalls();
    private final ApplyQueue<R> queue = new ApplyQueue<>();
    private final AtomicLong entryBytes;
    private final Stores ports;
    private final Inbox<R> inbox;
    private final SkipWait skipWait;
    private final EntrySkips skips;
    private final SessionChecks sessions;
    private final OverdueSnapshot overdue;
    private final SnapshotTrigger trigger;
    private final CommandStages stages;
    private final WaitingRequests<R> requests;
    private final StateRestorer restorer;
    private final MachineCalls<R> machine;
    private final ApplyCursor<R> cursor;
    private volatile @Nullable Failure failure;

    public Applier(
            NodeConfig config,
            StateMachine<R> stateMachine,
            StartState start,
            MembershipAt startMembership,
            Inbox<R> inbox,
            Parts parts) {
        super("apply");
        SnapshotWorker writer = parts.writer();
        this.ports = parts.stores();
        this.inbox = inbox;
        this.entryBytes = inbox.memory().entryBytes();
        this.skipWait = new SkipWait(inbox);
        this.skips = new EntrySkips(config, ports, start, skipWait, parts.marks());
        this.sessions = new SessionChecks(stateMachine, ports.storage(), start, inbox, parts.marks());
        this.overdue = new OverdueSnapshot(ports.snapshots(), writer, parts.meters());
        this.trigger = new SnapshotTrigger(
                stateMachine,
                ports.snapshots(),
                config.snapshots(),
                writer,
                startMembership,
                start,
                skips,
                overdue,
                new EpochSnapshot(stateMachine, ports.snapshots(), writer, start, this::wake),
                this::wake);
        this.stages = new CommandStages(parts.meters());
        this.requests = new WaitingRequests<>(calls, ports.clock(), inbox, stages);
        this.restorer = new StateRestorer(stateMachine, ports, calls, trigger);
        this.machine = new MachineCalls<>(stateMachine, calls, requests, restorer, skips, sessions, trigger);
        this.cursor = new ApplyCursor<>(
                machine, restorer, skips, sessions, trigger, requests, calls, inbox, entryBytes, parts, start);
        SnapshotMeta restore = start.restore();
        if (restore != null) {
            queue.add(new ApplyQueue.Install<>(restore));
        }
        if (start.recovered().applied() > (restore == null ? start.stateMachineIndex() : restore.index())) {
            queue.add(new ApplyQueue.Commit<>(start.recovered().applied(), List.of(), List.of()));
        }
    }

    /** Returns the index of the last entry whose effects a read can see. Thread-safe. */
    public long appliedIndex() {
        return cursor.appliedIndex();
    }

    /**
     * Returns the time of the earliest timer after the latest batch. A leader applies the first entry of its term, so
     * the result includes its restored timers. Thread-safe.
     */
    public long nextTimerMillis() {
        return machine.nextTimerMillis();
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

    /** Returns whether this node has no state. Thread-safe. */
    public boolean isWitness() {
        return machine.isWitness();
    }

    /** Returns the number that the state machine gets for the epoch with this start. Thread-safe. */
    public long numberOfEpoch(long start) {
        return machine.numberOfEpoch(start);
    }

    /** Returns the entry for which this worker waits, or null. Thread-safe. */
    public @Nullable UnreadableEntryException unreadable() {
        return cursor.unreadable();
    }

    /** Fails the requests that wait for a call into user code, because the node is closed. Thread-safe. */
    public void failBlockedRequests() {
        calls.borrow(call -> relieve(RequestErrors::failClosed));
    }

    /** Returns the calls into the state machine, queries and callbacks. */
    public UserCalls calls() {
        return calls;
    }

    /** Returns whether this worker has stopped after an exception. Thread-safe. */
    public boolean hasFailed() {
        return failure != null;
    }

    /** Returns the reason why the state machine rejects a proposal, or null. Thread-safe. */
    public @Nullable RaftException rejection(byte[] command) {
        return machine.rejection(command);
    }

    public CommandStages stages() {
        return stages;
    }

    public SessionChecks sessions() {
        return sessions;
    }

    /** Returns the part of a skip that the loop runs. */
    public SkipWait skipWait() {
        return skipWait;
    }

    /** See {@link EntrySkips#add}. */
    public void skipEntries(String codes) {
        skips.add(codes);
    }

    /** See {@link EntrySkips#lastProof}. Call it after the last step. */
    public @Nullable Runnable lastProof(long lastIndex) {
        return skips.lastProof(lastIndex);
    }

    /** Requests a snapshot. The callbacks of the future run on a thread of a worker. Thread-safe. */
    public CompletableFuture<SnapshotMeta> takeSnapshot() {
        return takeSnapshot(new CallbackExecutor(null), false);
    }

    /** See {@link SnapshotTrigger#request}. Thread-safe. */
    public CompletableFuture<SnapshotMeta> takeSnapshot(CallbackExecutor callbacks, boolean quiet) {
        return trigger.request(callbacks, quiet);
    }

    /** Thread-safe. */
    public void setSnapshotPolicy(SnapshotPolicy policy) {
        trigger.setPolicy(policy);
    }

    /** See {@link SnapshotTrigger#shrinkLog}. Thread-safe. */
    public void shrinkLog() {
        trigger.shrinkLog();
    }

    /** Fails the waiting requests for a snapshot, because the node is closed. Thread-safe. */
    public void failSnapshotRequests() {
        trigger.failAll(RequestErrors::closed);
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
        signal.raise(outbox);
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
            overdue.check(cursor.appliedIndex(), nowNanos);
            for (ApplyQueue.Work<R> work = queue.next(); work != null; work = queue.next()) {
                requests.addFrom(work);
                cursor.advance(work);
            }
            ApplyMode mode = cursor.finishStep();
            inbox.memory().update();
            overdue.check(cursor.appliedIndex(), nowNanos);
            return mode == ApplyMode.NORMAL ? trigger.deadlineNanos() : failDelayed(mode, nowNanos);
        } catch (UserCalls.AbandonedException e) {
            failAll(RequestErrors::closed);
        } catch (Throwable e) {
            String what = machine.describeFailure(e, cursor.nextIndex());
            Failure stopped = new Failure(what, e);
            failure = stopped;
            inbox.failed(what, e);
            failAll(stopped::toException);
        }
        return Long.MAX_VALUE;
    }

    /** Fails the requests that cannot wait for the end of this mode. Returns the time of the next step. */
    private long failDelayed(ApplyMode mode, long nowNanos) {
        if (sessions.isInDoubt()) {
            sessions.resolveDoubt(requests.hasCaughtUp(cursor.appliedIndex()), nowNanos);
        }
        trigger.failAll(() -> new SnapshotFailedException(mode.reason(), null));
        return switch (mode) {
            case RESTORE -> Long.MAX_VALUE;
            case TRIAL -> requests.failOverdueReads(restorer.deadlineNanos());
            default -> requests.failOverdue(mode.reason(), nowNanos);
        };
    }

    /** See {@link MachineCalls#blockedIn}. */
    String blockedIn(UserCalls.Call call) {
        return machine.blockedIn(call);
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
