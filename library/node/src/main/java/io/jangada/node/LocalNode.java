package io.jangada.node;

import static java.util.Objects.requireNonNull;

import io.jangada.api.MetricsListener;
import io.jangada.api.NodeEvent;
import io.jangada.api.NodeStatus;
import io.jangada.api.Observation;
import io.jangada.api.ReadLevel;
import io.jangada.api.ResultAt;
import io.jangada.api.RuntimeSettings;
import io.jangada.api.StateMachine;
import io.jangada.api.Witness;
import io.jangada.api.spi.Backup;
import io.jangada.api.spi.Clock;
import io.jangada.api.spi.CommandIntake;
import io.jangada.api.spi.SnapshotStore;
import io.jangada.api.spi.Storage;
import io.jangada.api.spi.Transport;
import io.jangada.core.Raft;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.PeerProgress;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.core.step.Event;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A node of a group in this process.
 *
 * <p>After {@link #assemble}, call {@link #start()} to give each worker a thread, or {@link #start(WorkerPool)} to
 * share threads with other nodes. A simulator calls the {@link #workers} itself instead.
 *
 * @param <R> the result of a command
 */
public final class LocalNode<R> implements CommandIntake<R> {
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(10);

    /** The interfaces to the disk, the network and the clock. The node closes none of them. */
    public record Ports(Storage storage, SnapshotStore snapshots, Transport transport, Clock clock) {

        /** Creates the ports of a node without snapshots. It keeps its whole log and cannot receive snapshots. */
        public Ports(Storage storage, Transport transport, Clock clock) {
            this(storage, new NoSnapshots(), transport, clock);
        }
    }

    private final CurrentConfig config;
    private final Clock clock;
    private final Inbox<R> inbox;
    private final Workers<R> workers;
    private final NodeLoop<R> loop;
    private final CallbackExecutor callbacks = new CallbackExecutor();
    private final AppendListeners appendListeners = new AppendListeners(callbacks.inOrder());
    private final CommandAdmission admission;
    private final NodeLifecycle<R> lifecycle;

    private LocalNode(NodeConfig given, Ports ports, StateMachine<R> stateMachine, long seed) {
        NodeConfig initial = given.withRaft(given.raft().withFreesSpace(stateMachine::freesSpace));
        this.clock = ports.clock();
        boolean hosted = ports.transport() instanceof GroupTransport;
        this.inbox = new Inbox<>(initial.inboxCapacity(), hosted);
        this.config = new CurrentConfig(initial, hosted, inbox::reconfigured);
        LogPosition applied = Restores.trustedPosition(stateMachine, ports);
        Recovery recovery = Recovery.of(ports.storage().recovered(), ports.snapshots(), stateMachine, applied)
                .committedTo(ports.storage().recoveredCommitIndex());
        Raft raft = stateMachine instanceof Witness
                ? Raft.startWitness(initial.raft(), recovery.recovered(), seed, clock.nanoTime())
                : Raft.start(initial.raft(), recovery.recovered(), seed, clock.nanoTime());
        // If the log is damaged, this is less than the state machine has applied.
        long startIndex = raft.status().commitIndex();
        Monitor monitor = new Monitor(new Observers(callbacks), new Meters(clock));
        SnapshotWriter writer = new SnapshotWriter(ports.snapshots(), inbox, monitor);
        MembershipAt start = recovery.membershipAtStart(initial.raft()).orElseGet(() -> raft.membershipAt(startIndex));
        SnapshotTrigger trigger =
                new SnapshotTrigger(stateMachine, ports.snapshots(), initial.snapshots(), writer, start, recovery);
        this.workers = new Workers<>(
                new Journal(ports.storage(), inbox, monitor.meters(), clock),
                new Applier<>(stateMachine, ports, inbox, trigger, recovery, monitor.meters()),
                new BackgroundWorker(ports.storage(), ports.snapshots(), inbox, monitor),
                writer,
                monitor);
        workers.background().onSnapshotUnreadable(this::replaceSnapshot);
        OpenRequests<R> requests = new OpenRequests<>(initial, (seed << 32) + 1);
        EffectExecutor<R> executor =
                new EffectExecutor<>(initial, raft, ports.transport(), workers, requests, startIndex);
        this.loop = new NodeLoop<>(initial, raft, inbox, executor, workers, clock);
        this.admission = new CommandAdmission(initial, inbox, executor, clock);
        this.lifecycle = new NodeLifecycle<>(initial.raft().self(), loop, workers, callbacks, appendListeners, clock);
    }

    /**
     * Creates a node from the state that its storage has recovered, and registers it with the transport. The node does
     * nothing until it is started.
     *
     * @param seed the seed for random timeouts; must differ between nodes and between runs
     */
    public static <R> LocalNode<R> assemble(NodeConfig config, Ports ports, StateMachine<R> stateMachine, long seed) {
        LocalNode<R> node = new LocalNode<>(config, ports, stateMachine, seed);
        node.loop.connectToMembers();
        ports.transport().register(config.group(), new InboxReceiver(node.inbox));
        return node;
    }

    /**
     * Keeps this node from founding a group before this time of its clock, so that the members of an existing group can
     * reach it first. Has no effect if the log has entries. Call it before the start.
     */
    public void delayFounding(long untilNanos) {
        inbox.event(new Event.DelayFounding(untilNanos));
    }

    /**
     * Returns the event loop, the journal, the applier, the background worker and the snapshot writer, in this order.
     */
    public List<Worker> workers() {
        return lifecycle.workers();
    }

    /**
     * Starts a thread for each worker.
     *
     * @throws IllegalStateException if the node has been started or closed before
     */
    public LocalNode<R> start() {
        lifecycle.startThreads(null);
        return this;
    }

    /**
     * Starts the event loop on this executor, and a thread for each other worker. On the thread of the transport, the
     * loop handles messages without thread switches.
     *
     * @param executor has one thread, whose other tasks never block. Shut it down after the node is closed
     * @throws IllegalStateException if the node has been started or closed before
     */
    public LocalNode<R> startWithLoopOn(ScheduledExecutorService executor) {
        lifecycle.startThreads(requireNonNull(executor, "executor"));
        return this;
    }

    /**
     * Starts the node on threads that it shares with other nodes. Close the pool after the node.
     *
     * @throws IllegalStateException if the node has been started or closed before
     */
    public LocalNode<R> start(WorkerPool pool) {
        lifecycle.startOn(pool);
        return this;
    }

    @Override
    public CompletableFuture<R> propose(byte[] command) {
        requireNonNull(command, "command");
        return isRejected(command) ? rejection(command) : submit(command.clone(), null, config.requestTimeout());
    }

    @Override
    public CompletableFuture<R> propose(byte[] command, Duration timeout) {
        requireNonNull(command, "command");
        Arguments.requirePositive("timeout", timeout);
        return isRejected(command) ? rejection(command) : submit(command.clone(), null, timeout);
    }

    @Override
    public CompletableFuture<R> propose(byte[] command, Consumer<? super LogPosition> appended) {
        requireNonNull(command, "command");
        requireNonNull(appended, "appended");
        return isRejected(command) ? rejection(command) : submit(command.clone(), appended, config.requestTimeout());
    }

    @Override
    public CompletableFuture<R> proposeOwned(byte[] command, Duration timeout) {
        requireNonNull(command, "command");
        Arguments.requirePositive("timeout", timeout);
        Duration shorter = timeout.compareTo(config.requestTimeout()) < 0 ? timeout : config.requestTimeout();
        return isRejected(command) ? rejection(command) : submit(command, null, shorter);
    }

    private boolean isTooLarge(byte[] command) {
        return command.length > config.raft().limits().maxCommandBytes();
    }

    private boolean isRejected(byte[] command) {
        return isTooLarge(command) || isOverloaded();
    }

    private boolean isOverloaded() {
        // A failed or closed node reports that instead, because a retry cannot succeed.
        return lifecycle.isRunning() && loop.failure() == null && admission.rejects();
    }

    private <T> CompletableFuture<T> rejection(byte[] command) {
        int maxBytes = config.raft().limits().maxCommandBytes();
        return CompletableFuture.failedFuture(
                isTooLarge(command) ? RequestErrors.tooLarge(command, maxBytes) : RequestErrors.overloaded());
    }

    /** Submits a command whose array becomes part of this node's log, so nothing may modify it after this call. */
    private CompletableFuture<R> submit(
            byte[] owned, @Nullable Consumer<? super LogPosition> appended, Duration timeout) {
        Request.Propose<R> proposal = proposal(owned, appended, timeout, clock.nanoTime());
        submit(proposal, () -> inbox.offer(proposal));
        return proposal.future;
    }

    private Request.Propose<R> proposal(
            byte[] owned, @Nullable Consumer<? super LogPosition> appended, Duration timeout, long nowNanos) {
        Request.Propose<R> proposal =
                new Request.Propose<>(owned, appended, nowNanos + Arguments.nanos(timeout), appendListeners);
        proposal.createdAtNanos = nowNanos;
        return proposal;
    }

    @Override
    public CompletableFuture<ResultAt<R>> proposeForPosition(byte[] command) {
        requireNonNull(command, "command");
        if (isRejected(command)) {
            return rejection(command);
        }
        Request.Propose<R> proposal = proposal(command.clone(), null, config.requestTimeout(), clock.nanoTime());
        submit(proposal, () -> inbox.offer(proposal));
        return proposal.resultAt();
    }

    @Override
    public List<CompletableFuture<R>> proposeAll(List<byte[]> commands) {
        List<byte[]> all = new ArrayList<>(requireNonNull(commands, "commands"));
        all.forEach(command -> requireNonNull(command, "commands contains null"));
        if (all.size() > config.inboxCapacity()) {
            throw new IllegalArgumentException("commands has " + all.size() + " elements; a batch can have at most "
                    + config.inboxCapacity() + ". Split it");
        }
        long nowNanos = clock.nanoTime();
        List<CompletableFuture<R>> futures = new ArrayList<>(all.size());
        List<Request.Propose<R>> batch = new ArrayList<>(all.size());
        boolean overloaded = isOverloaded();
        for (byte[] command : all) {
            if (overloaded || isTooLarge(command)) {
                futures.add(rejection(command));
            } else {
                Request.Propose<R> next = proposal(command.clone(), null, config.requestTimeout(), nowNanos);
                futures.add(next.future);
                batch.add(next);
            }
        }
        submit(batch);
        return futures;
    }

    /** Submits commands through one place in the queue. */
    private void submit(List<Request.Propose<R>> batch) {
        if (lifecycle.isClosed()) {
            batch.forEach(command -> command.fail(RequestErrors.closed()));
            return;
        }
        batch.forEach(this::attach);
        if (inbox.offerBatch(batch)) {
            lifecycle.requestQueued();
        } else {
            batch.forEach(command -> command.future.completeExceptionally(RequestErrors.overloaded()));
        }
    }

    @Override
    public CompletableFuture<Long> barrier(Duration timeout) {
        Request.Read<Long> read = new Request.Read<>(
                ReadLevel.LINEARIZABLE,
                workers.applier()::appliedIndex,
                deadlineNanos(Arguments.requirePositive("timeout", timeout)));
        submit(read, () -> inbox.offerBarrier(read));
        return read.future;
    }

    @Override
    public CompletableFuture<Long> readBarrier() {
        return read(workers.applier()::appliedIndex);
    }

    @Override
    public <Q> CompletableFuture<Q> read(Supplier<? extends Q> query) {
        return read(ReadLevel.LINEARIZABLE, query);
    }

    @Override
    public <Q> CompletableFuture<Q> read(ReadLevel level, Supplier<? extends Q> query) {
        requireNonNull(level, "level");
        Request.Read<Q> read =
                new Request.Read<>(level, requireNonNull(query, "query"), deadlineNanos(config.requestTimeout()));
        boolean local = level instanceof ReadLevel.Local && !workers.applier().isWitness();
        submit(read, () -> local ? readLocally(read) : inbox.offer(read));
        return read.future;
    }

    /** Passes a read directly to the applier, because a local read does not need the protocol. */
    private boolean readLocally(Request.Read<?> read) {
        if (workers.applier().waitingReads() >= config.raft().limits().maxPendingReads()) {
            return false;
        }
        Failure failure = loop.failure();
        if (failure != null) {
            read.fail(failure.toException());
        } else {
            workers.applier().read(read);
        }
        return true;
    }

    /** Submits a request through a queue that returns false if it is full. */
    private void submit(Request request, BooleanSupplier queue) {
        if (lifecycle.isClosed()) {
            request.fail(RequestErrors.closed());
            return;
        }
        attach(request);
        if (queue.getAsBoolean()) {
            lifecycle.requestQueued();
        } else {
            request.future().completeExceptionally(RequestErrors.overloaded());
        }
    }

    private void attach(Request request) {
        // The applier does not complete operations, so user code on its thread may wait for them.
        boolean completedByApplier = !(request instanceof Operation);
        request.future()
                .attach(callbacks, completedByApplier ? workers.applier().calls() : null);
    }

    private long deadlineNanos(Duration timeout) {
        return clock.nanoTime() + Arguments.nanos(timeout);
    }

    @Override
    public CompletableFuture<MembershipAt> changeMembership(MembershipChange change, Duration timeout) {
        Arguments.requireComplete(change);
        Operation.Change operation =
                new Operation.Change(change, deadlineNanos(Arguments.requirePositive("timeout", timeout)));
        submit(operation, () -> inbox.offer(operation));
        return operation.future;
    }

    @Override
    public CompletableFuture<NodeId> transferLeadership(NodeId target, Duration timeout) {
        requireNonNull(target, "target");
        long timeoutNanos = Arguments.nanos(Arguments.requirePositive("timeout", timeout));
        // The core ends the transfer after the timeout. The future also waits for the election that may follow.
        long deadlineNanos = deadlineNanos(timeout) + 4 * config.raft().timing().electionTimeoutMaxNanos();
        Operation.Transfer operation = new Operation.Transfer(target, timeoutNanos, deadlineNanos);
        submit(operation, () -> inbox.offer(operation));
        return operation.future;
    }

    @Override
    public void abortTransfer() {
        inbox.abortTransfer();
    }

    @Override
    public CompletableFuture<Void> stepDown() {
        Operation.StepDown operation = new Operation.StepDown(deadlineNanos(config.requestTimeout()));
        submit(operation, () -> inbox.offer(operation));
        return operation.future;
    }

    @Override
    public CompletableFuture<SnapshotMeta> takeSnapshot() {
        if (lifecycle.isClosed()) {
            return CompletableFuture.failedFuture(RequestErrors.closed());
        }
        Failure failure = loop.failure();
        if (failure != null) {
            return CompletableFuture.failedFuture(failure.toException());
        }
        CompletableFuture<SnapshotMeta> taken = workers.applier().trigger().request(callbacks);
        workers.applier().wake();
        lifecycle.requestQueued();
        return taken;
    }

    /**
     * Starts to replace the state of the group, as {@link #restoreSnapshot} does, without waiting.
     *
     * @param reader runs the calls of the backup, which can block
     */
    public Restore restore(Backup backup, Executor reader, Duration timeout) {
        Restore restore = new Restore(backup, reader, deadlineNanos(Arguments.requirePositive("timeout", timeout)));
        restore.future.attach(callbacks, workers.applier().calls());
        inbox.restores().submit(restore);
        inbox.wake();
        lifecycle.requestQueued();
        return restore;
    }

    /**
     * Replaces log and state of an only voter by its newest snapshot, if that is of its term and later than its log.
     *
     * @deprecated the stored snapshot also takes effect at a restart if this call has none. Use {@link #restore}
     */
    @Deprecated
    public void replaceBy(SnapshotMeta stored) {
        inbox.replaceBy(StateReplacement.requireNewest(stored, workers.applier()));
    }

    /** Takes a new snapshot at once, because a follower waits for one and the newest is unreadable. */
    private void replaceSnapshot() {
        CompletableFuture<SnapshotMeta> unused = takeSnapshot();
    }

    @Override
    public List<PeerProgress> progress() {
        return loop.progress();
    }

    @Override
    public RuntimeSettings settings() {
        return config.settings();
    }

    @Override
    public void reconfigure(UnaryOperator<RuntimeSettings> change) {
        config.change(requireNonNull(change, "change"));
    }

    @Override
    public NodeStatus status() {
        return loop.status().current();
    }

    @Override
    public void onStatusChange(Consumer<NodeStatus> listener) {
        loop.status().addListener(requireNonNull(listener, "listener"));
    }

    @Override
    public void removeStatusListener(Consumer<NodeStatus> listener) {
        loop.status().removeListener(requireNonNull(listener, "listener"));
    }

    @Override
    public <E extends NodeEvent> Observation observe(Class<E> type, Consumer<? super E> observer) {
        return workers.monitor().observers().add(requireNonNull(type, "type"), requireNonNull(observer, "observer"));
    }

    @Override
    public void addMetricsListener(MetricsListener listener) {
        workers.monitor().meters().add(requireNonNull(listener, "listener"));
    }

    @Override
    public void removeMetricsListener(MetricsListener listener) {
        workers.monitor().meters().remove(requireNonNull(listener, "listener"));
    }

    @Override
    public Optional<Duration> sinceLeaderContact() {
        return loop.sinceLeaderContact();
    }

    /**
     * Stops the threads and fails all open requests. The ports stay open: their owner closes them afterwards, unless
     * {@link #usesPorts} returns true.
     *
     * <p>Returns after ten seconds at the latest, even if a callback, a query, the state machine or a disk still
     * blocks. The log then names it.
     *
     * @throws IllegalStateException if a thread of the node calls this, in a callback
     */
    @Override
    public void close() {
        close(CLOSE_LIMIT);
    }

    void close(Duration limit) {
        lifecycle.close(limit);
    }

    /**
     * Returns whether a worker of this closed node still uses the storage or the snapshots, because a disk hangs. They
     * must then stay open.
     */
    public boolean usesPorts() {
        return lifecycle.portsInUse();
    }
}
