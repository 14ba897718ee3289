package io.jangada.node;

import static java.util.Objects.requireNonNull;

import io.jangada.api.GroupId;
import io.jangada.api.Leadership;
import io.jangada.api.MetricsListener;
import io.jangada.api.NodeEvent;
import io.jangada.api.NodeStatus;
import io.jangada.api.Observation;
import io.jangada.api.ReadLevel;
import io.jangada.api.ResultAt;
import io.jangada.api.RuntimeSettings;
import io.jangada.api.StateComparison;
import io.jangada.api.StateMachine;
import io.jangada.api.internal.GroupErrors;
import io.jangada.api.spi.Backup;
import io.jangada.api.spi.Clock;
import io.jangada.api.spi.CommandIntake;
import io.jangada.api.spi.SnapshotStore;
import io.jangada.api.spi.Storage;
import io.jangada.api.spi.Transport;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.event.Event;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.PeerProgress;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.node.apply.Applier;
import io.jangada.node.compare.ReleaseSurvey;
import io.jangada.node.compare.ReplicaChecks;
import io.jangada.node.compare.ReportSurvey;
import io.jangada.node.disk.NoSnapshots;
import io.jangada.node.leadership.LeaderExit;
import io.jangada.node.leadership.ProgramMessages;
import io.jangada.node.life.Standing;
import io.jangada.node.loop.NodeLoop;
import io.jangada.node.observe.Meters;
import io.jangada.node.observe.Observers;
import io.jangada.node.request.Failure;
import io.jangada.node.request.GroupOperation;
import io.jangada.node.request.Inbox;
import io.jangada.node.request.Request;
import io.jangada.node.request.RequestArguments;
import io.jangada.node.request.RequestErrors;
import io.jangada.node.request.RequestFuture;
import io.jangada.node.request.RestoreRequest;
import io.jangada.node.restore.OriginSurvey;
import io.jangada.node.running.CurrentConfig;
import io.jangada.node.running.InboxReceiver;
import io.jangada.node.running.InboxWriter;
import io.jangada.node.running.NodeLifecycle;
import io.jangada.node.thread.CallbackExecutor;
import io.jangada.node.time.GroupTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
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
public final class LocalNode<R extends @Nullable Object> implements CommandIntake<R> {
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
    private final Observers observers;
    private final Meters meters;
    private final Applier<R> applier;
    private final NodeLoop<R> loop;
    private final NodeLifecycle<R> lifecycle;
    private final InboxWriter<R> writer;
    private final LeaderExit exit;
    private final Standing standing;
    private final ReplicaChecks checks;
    private final Supplier<ReleaseSurvey> releases;
    private final GroupTime time;
    private final Supplier<OriginSurvey> origins;
    private final Supplier<ReportSurvey> reports;
    private final Supplier<ProgramMessages> messages;
    private final AtomicReference<@Nullable Supplier<byte[]>> reportSource;
    private final CallbackExecutor callbacks;

    private LocalNode(NodeWiring<R> parts) {
        this.config = parts.config;
        this.clock = parts.workers.clock();
        this.inbox = parts.workers.inbox();
        this.observers = parts.workers.observers();
        this.meters = parts.workers.meters();
        this.applier = parts.workers.applier();
        this.loop = parts.loop;
        this.lifecycle = parts.lifecycle;
        this.writer = parts.writer;
        this.checks = parts.checks;
        this.releases = parts.releases;
        this.time = parts.time;
        this.origins = parts.origins;
        this.reports = parts.memberReports;
        this.messages = parts.messages;
        this.reportSource = parts.reportSource;
        this.callbacks = parts.workers.callbacks();
        this.exit = new LeaderExit(this, clock);
        this.standing = parts.standing;
    }

    /**
     * Creates a node from the state that its storage has recovered, and registers it with the transport. The node does
     * nothing until it is started.
     *
     * @param seed the seed for random timeouts; must differ between nodes and between runs
     */
    public static <R extends @Nullable Object> LocalNode<R> assemble(
            NodeConfig config, Ports ports, StateMachine<R> stateMachine, long seed) {
        NodeWiring<R> parts = new NodeWiring<>(config, ports, stateMachine, seed);
        LocalNode<R> node = new LocalNode<>(parts);
        ports.transport()
                .register(
                        config.group(),
                        new InboxReceiver(parts.workers.inbox(), node.exit, parts.standing, parts.survey));
        return node;
    }

    /**
     * Keeps this node from founding a group before this time of its clock, so that the members of an existing group can
     * reach it first. Has no effect if the log has entries. Call it before the start; a later call replaces the time.
     */
    public void delayFounding(long untilNanos) {
        inbox.event(new Event.DelayFounding(untilNanos));
    }

    /** Keeps this node from founding a group, because this peer has one. Has no effect if the log has entries. */
    public void preventFounding(NodeId peer) {
        inbox.event(new Event.PeerRefused(peer, true));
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
        lifecycle.startOn(pool.threads);
        return this;
    }

    @Override
    public CompletableFuture<R> propose(byte[] command) {
        requireNonNull(command, "command");
        return writer.propose(command, null, config.requestTimeout());
    }

    @Override
    public CompletableFuture<R> propose(byte[] command, Duration timeout) {
        requireNonNull(command, "command");
        requirePositive(timeout);
        return writer.propose(command, null, timeout);
    }

    @Override
    public CompletableFuture<R> propose(byte[] command, Consumer<? super LogPosition> appended) {
        requireNonNull(command, "command");
        requireNonNull(appended, "appended");
        return writer.propose(command, appended, config.requestTimeout());
    }

    @Override
    public CompletableFuture<R> proposeOwned(byte[] command, Duration timeout) {
        requireNonNull(command, "command");
        requirePositive(timeout);
        Duration shorter = timeout.compareTo(config.requestTimeout()) < 0 ? timeout : config.requestTimeout();
        return writer.proposeOwned(command, shorter);
    }

    @Override
    public CompletableFuture<ResultAt<R>> proposeForPosition(byte[] command) {
        requireNonNull(command, "command");
        return writer.proposeForPosition(command);
    }

    @Override
    public List<CompletableFuture<R>> proposeAll(List<byte[]> commands) {
        return writer.proposeAll(requireNonNull(commands, "commands"));
    }

    @Override
    public CompletableFuture<Long> barrier(Duration timeout) {
        return writer.barrier(deadlineNanos(requirePositive(timeout)));
    }

    @Override
    public Observation whileLeading(Consumer<? super Leadership<R>> job) {
        return writer.whileLeading(requireNonNull(job, "job"));
    }

    @Override
    public CompletableFuture<Long> readBarrier() {
        return read(applier::appliedIndex);
    }

    @Override
    public <Q extends @Nullable Object> CompletableFuture<Q> read(Supplier<? extends Q> query) {
        return read(ReadLevel.LINEARIZABLE, query);
    }

    @Override
    public <Q extends @Nullable Object> CompletableFuture<Q> read(ReadLevel level, Supplier<? extends Q> query) {
        requireNonNull(level, "level");
        Request.Read<Q> read = new Request.Read<>(
                level, requireNonNull(query, "query"), deadlineNanos(config.requestTimeout()), writer.appliedFuture());
        writer.read(read);
        return read.future;
    }

    private Duration requirePositive(Duration timeout) {
        try {
            return RequestArguments.requirePositive("timeout", timeout);
        } catch (IllegalArgumentException e) {
            throw GroupErrors.named(callbacks.group(), e);
        }
    }

    private long deadlineNanos(Duration timeout) {
        return clock.nanoTime() + RequestArguments.nanos(timeout);
    }

    @Override
    public CompletableFuture<MembershipAt> changeMembership(MembershipChange change, Duration timeout) {
        GroupErrors.run(callbacks.group(), () -> RequestArguments.requireComplete(change));
        GroupOperation.Change operation =
                new GroupOperation.Change(change, deadlineNanos(requirePositive(timeout)), writer.operationFuture());
        writer.operation(operation);
        return operation.future;
    }

    @Override
    public CompletableFuture<NodeId> transferLeadership(NodeId target, Duration timeout) {
        return writer.transfer(requireNonNull(target, "target"), false, requirePositive(timeout));
    }

    @Override
    public CompletableFuture<NodeId> requestTransfer(NodeId target, Duration timeout) {
        return writer.transfer(requireNonNull(target, "target"), true, requirePositive(timeout));
    }

    @Override
    public void abortTransfer() {
        inbox.abortTransfer();
    }

    @Override
    public CompletableFuture<Void> stepDown() {
        GroupOperation.StepDown operation =
                new GroupOperation.StepDown(deadlineNanos(config.requestTimeout()), writer.operationFuture());
        writer.operation(operation);
        return operation.future;
    }

    @Override
    public CompletableFuture<SnapshotMeta> takeSnapshot() {
        return takeSnapshot(false);
    }

    /** As {@link #takeSnapshot()}. The snapshot of a backup causes no event, because a listener may save a backup. */
    public CompletableFuture<SnapshotMeta> takeSnapshot(boolean forBackup) {
        if (lifecycle.isClosed()) {
            return writer.failed(RequestErrors.closed());
        }
        Failure failure = standing.failure();
        if (failure != null) {
            return writer.failed(failure.toException());
        }
        CompletableFuture<SnapshotMeta> taken = applier.takeSnapshot(callbacks, forBackup);
        lifecycle.requestQueued();
        return taken;
    }

    /**
     * Starts to replace the state of the group, as {@link #rollBack} does, without waiting.
     *
     * @param reader runs the calls of the backup, which can block
     */
    public Restore restore(Backup backup, Executor reader, Duration timeout) {
        RestoreRequest restore =
                new RestoreRequest(backup, reader, deadlineNanos(requirePositive(timeout)), writer.appliedFuture());
        writer.restore(restore);
        return new Restore(restore);
    }

    /** Adds to the system property {@code jangada.skipEntries} for this node. Call it before the start. */
    public void skipEntries(String codes) {
        applier.skipEntries(codes);
    }

    @Override
    public CompletableFuture<StateComparison> compareStates(Duration timeout) {
        return checks.compare(deadlineNanos(requirePositive(timeout)), writer::read);
    }

    @Override
    public CompletableFuture<Integer> lowestStateMachineVersion() {
        CompletableFuture<Integer> lowest = new CompletableFuture<>();
        // thenApply would wrap a RaftException.
        stateMachineVersions()
                .handle((all, failure) -> failure == null
                        ? lowest.complete(Collections.min(all.values()))
                        : lowest.completeExceptionally(failure));
        return lowest;
    }

    @Override
    public CompletableFuture<Map<NodeId, Integer>> stateMachineVersions() {
        return checks.versions(writer::read);
    }

    /**
     * Returns whether all members have run this release of Jangada at one moment after this call. Until then, the group
     * must store nothing that the last release cannot read. The result is false if a member has not named this release
     * within the request timeout. The future fails as that of {@link #readBarrier} does.
     */
    public CompletableFuture<Boolean> allMembersUpgraded() {
        return checks.upgraded(releases, writer::read);
    }

    /** Returns whether a member that answers has recorded this number of a backup as the origin of its data folder. */
    public CompletableFuture<Boolean> beganWith(long origin) {
        return checks.afterRead(
                Long.MAX_VALUE, writer::read, (future, turn) -> origins.get().request(origin, future, turn));
    }

    /** Sets the source of the reports that other members collect. It runs on a callback thread, and must not block. */
    public void reportWith(Supplier<byte[]> source) {
        reportSource.set(source);
    }

    /** Returns a report that each other member has made after this call. Omits those that are silent for the limit. */
    public CompletableFuture<Map<NodeId, byte[]>> collectReports(Duration limit) {
        long deadlineNanos = deadlineNanos(requirePositive(limit));
        RequestFuture<Map<NodeId, byte[]>> future = writer.operationFuture();
        inbox.run(turn -> reports.get().request(deadlineNanos, future, turn));
        // The loop may have failed its last requests already.
        if (isStopped()) {
            future.fail(RequestErrors.closed());
        }
        return future;
    }

    /**
     * Adds a receiver of messages from the programs of other members, and returns the sender. Messages can be lost,
     * repeated or late. The receiver runs on the thread of the loop, and must not block.
     */
    public BiConsumer<NodeId, byte[]> link(BiConsumer<NodeId, byte[]> receiver) {
        return ProgramMessages.link(messages, inbox, raftConfig().limits().maxAppendBytes(), receiver);
    }

    /** Returns the settings of the protocol. */
    public RaftConfig raftConfig() {
        return config.raft();
    }

    @Override
    public CompletableFuture<Instant> groupTime() {
        long millis = isStopped() ? GroupTime.UNKNOWN : time.epochMillis(clock.nanoTime());
        if (millis != GroupTime.UNKNOWN) {
            return CompletableFuture.completedFuture(Instant.ofEpochMilli(millis));
        }
        RequestFuture<Instant> future = writer.operationFuture();
        time.await(future);
        // The loop may have failed its last requests already.
        if (isStopped()) {
            Failure failure = standing.failure();
            time.fail(failure == null || lifecycle.isClosed() ? RequestErrors::closed : failure::toException);
        }
        return future;
    }

    private boolean isStopped() {
        return lifecycle.isClosed() || standing.failure() != null;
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
        requireNonNull(change, "change");
        GroupErrors.run(callbacks.group(), () -> config.change(change));
    }

    @Override
    public Optional<GroupId> group() {
        return Optional.ofNullable(callbacks.group());
    }

    @Override
    public NodeStatus status() {
        return standing.status().current();
    }

    @Override
    public void onStatusChange(Consumer<NodeStatus> listener) {
        standing.status().addListener(requireNonNull(listener, "listener"));
    }

    @Override
    public void removeStatusListener(Consumer<NodeStatus> listener) {
        standing.status().removeListener(requireNonNull(listener, "listener"));
    }

    @Override
    public <E extends NodeEvent> Observation observe(Class<E> type, Consumer<? super E> observer) {
        return observers.add(requireNonNull(type, "type"), requireNonNull(observer, "observer"));
    }

    @Override
    public void addMetricsListener(MetricsListener listener) {
        meters.add(requireNonNull(listener, "listener"));
        inbox.wakeInNextTurn();
    }

    @Override
    public void removeMetricsListener(MetricsListener listener) {
        meters.remove(requireNonNull(listener, "listener"));
    }

    @Override
    public Optional<Duration> sinceLeaderContact() {
        return loop.sinceLeaderContact();
    }

    /**
     * Starts to transfer the leadership of this node, which is about to close. Further calls have no effect. The future
     * completes when another node leads or none can take over, and never fails.
     */
    public CompletableFuture<Void> prepareClose() {
        return exit.begin();
    }

    /**
     * Waits for {@link #prepareClose}, at most for the longest election timeout or three seconds. Then closes this node
     * as {@link #close} does, within the rest of its ten seconds. A node without threads closes at once.
     */
    public void closeAfterTransfer() {
        closeAfterTransfer(CLOSE_LIMIT);
    }

    /** Closes this node as {@link #closeAfterTransfer()} does, with this limit in place of ten seconds. */
    public void closeAfterTransfer(Duration limit) {
        lifecycle.close(limit, exit::await);
    }

    /**
     * Stops the threads and fails all open requests, without a leadership transfer. The ports stay open: their owner
     * closes them afterwards, unless {@link #usesPorts} returns true.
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
        lifecycle.close(limit, () -> {});
    }

    /**
     * Returns whether a worker of this closed node still uses the storage or the snapshots, because a disk hangs. They
     * must then stay open.
     */
    public boolean usesPorts() {
        return lifecycle.portsInUse();
    }
}
