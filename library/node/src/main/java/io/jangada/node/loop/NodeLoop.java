package io.jangada.node.loop;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.api.NodeStatus;
import io.jangada.api.NodeStatus.Health;
import io.jangada.api.StorageSpace;
import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.RaftException;
import io.jangada.api.spi.Clock;
import io.jangada.core.Raft;
import io.jangada.core.RaftStatus;
import io.jangada.core.message.Message;
import io.jangada.core.message.RepairResponse;
import io.jangada.core.message.ReplicaMessage;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.PeerProgress;
import io.jangada.core.step.Effects;
import io.jangada.core.step.Event;
import io.jangada.node.NodeConfig;
import io.jangada.node.Worker;
import io.jangada.node.apply.Applier;
import io.jangada.node.apply.CallWatchdog;
import io.jangada.node.bootstrap.InstanceSetup;
import io.jangada.node.observe.DiskHealth;
import io.jangada.node.observe.LeaderJobs;
import io.jangada.node.observe.PublishedStatus;
import io.jangada.node.request.Failure;
import io.jangada.node.request.Inbox;
import io.jangada.node.request.OpenRequests;
import io.jangada.node.request.RequestErrors;
import io.jangada.node.request.RestoreRequest;
import io.jangada.node.thread.Outbox;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The event loop of a node: feeds messages, reports and requests to the core, and has the effects carried out.
 *
 * <p>Each step gets the time that the clock shows <em>after</em> its input was taken from the inbox, because the
 * process can be paused at any point. With an older time, a heartbeat would seem to have arrived before it was sent,
 * and this node could vote while the leader still has a lease.
 *
 * <p>A <em>turn</em> handles only the input. The <em>checks</em> of timers, deadlines, contacts and meters follow it if
 * they are due, if one of their inputs has changed, or if they have not run for a while.
 *
 * <p>Never blocks, and owns no thread: the simulator runs the same class.
 */
public final class NodeLoop<R> implements Worker, Outbox.User {
    private static final Logger LOG = LoggerFactory.getLogger(NodeLoop.class);
    private static final int MESSAGES_PER_TURN = 256;
    private static final Event TICK = new Event.Tick();

    final Raft raft;
    final Inbox<R> inbox;
    final OpenRequests<R> requests;
    final EffectExecutor<R> executor;
    final Applier<R> applier;
    final LoopReports reports;
    private final LoopMeter meter;
    final LoopTimers timers;
    final Clock clock;
    private final DiskHealth disk;
    private final PublishedStatus status;
    final LeaderJobs<R> jobs;
    private final RequestSubmitter<R> submitter;
    final NodeConfig initialConfig;
    private final TimeEntries times;
    final Fitness fitness;
    final InstanceDriver readiness;
    private @Nullable RestoreSteps restore;
    private volatile @Nullable Failure failure;

    private long checkIntervalNanos;
    private boolean checksAreDue = true;
    private long checkedAtNanos;

    /** The time of the next checks, and the deadline of the core from which it was computed. */
    private long dueNanos;

    private long coreDeadlineNanos;

    public NodeLoop(
            NodeConfig config,
            Inbox<R> inbox,
            OpenRequests<R> requests,
            EffectExecutor<R> executor,
            Applier<R> applier,
            LoopReports reports,
            LoopMeter meter,
            LoopTimers timers,
            Executor callbacks,
            Clock clock,
            @Nullable InstanceSetup setup,
            long seed) {
        this.raft = timers.raft;
        this.inbox = inbox;
        this.requests = requests;
        this.executor = executor;
        this.applier = applier;
        this.reports = reports;
        this.meter = meter;
        this.timers = timers;
        this.clock = clock;

        this.initialConfig = config;
        this.readiness = new InstanceDriver(this, setup, seed);
        this.disk = new DiskHealth(config.raft().self());
        this.status = new PublishedStatus(
                statusOf(Health.RUNNING, raft.status()), applier::appliedIndex, disk::status, callbacks);
        this.jobs = new LeaderJobs<>(status, callbacks);
        this.submitter = new RequestSubmitter<>(config, this, inbox, requests, executor, applier, disk, meter, clock);
        this.checkIntervalNanos = timers.checkIntervalNanos(config.raft().timing());
        this.times = new TimeEntries(applier, clock);
        this.fitness = new Fitness(config.raft().timing(), timers, applier::appliedIndex, readiness.life, disk);
        executor.delayNanos = () -> fitness.delayNanos(clock.nanoTime());
    }

    private NodeStatus statusOf(Health health, RaftStatus ofCore) {
        Failure why = failure;
        Throwable cause = why == null ? null : why.cause();
        return new NodeStatus(
                health,
                ofCore,
                applier.appliedIndex(),
                cause,
                disk.status(),
                raft.isRemoved(),
                raft.rejectedBy(),
                health == Health.RUNNING ? readiness.waitingFor() : null);
    }

    /** Returns the status after the latest step, with its listeners. Thread-safe. */
    public PublishedStatus status() {
        return status;
    }

    /** Returns the reason why this node has failed, or null if it has not. Thread-safe. */
    public @Nullable Failure failure() {
        return failure;
    }

    /** See {@code PublishedProgress}. Thread-safe. */
    public List<PeerProgress> progress() {
        return reports.progress();
    }

    /** Returns the age of the last message of a leader. Thread-safe. */
    public Optional<Duration> sinceLeaderContact() {
        return reports.sinceLeaderContact(
                status.current().raft().leads(), timers.leaderHeardAtNanos(), clock.nanoTime());
    }

    /** Returns the protocol's part of the status. Only for the thread of the loop. */
    RaftStatus raftStatus() {
        return status.raft();
    }

    /**
     * Returns why this node is outside its group and rejects all requests, or null. Only for the thread of the loop.
     */
    @Nullable
    String whyExcluded() {
        if (raft.isRemoved()) {
            return RequestErrors.removed(status.raft());
        }
        NodeId peer = raft.rejectedBy();
        return peer.isNone()
                ? readiness.rejection
                : RequestErrors.rejected(status.raft().self(), peer);
    }

    CommandAdmission admission() {
        return submitter.admission;
    }

    @Override
    public void handOverTo(Outbox outbox) {
        executor.handOverTo(outbox, inbox::failed);
    }

    /** Makes this loop run the checks of a watchdog. Only a node with threads of its own needs one. */
    void watchCalls(CallWatchdog calls) {
        timers.watchCalls(calls);
    }

    @Override
    public long runOnce(long nowNanos) {
        long startNanos = meter.turnStarts();
        if (failure == null) {
            try {
                turn();
            } catch (Throwable e) {
                fail(
                        "the protocol violated one of its invariants. This is a bug in Jangada: please report it with"
                                + " this log",
                        e);
            }
        }
        Failure why = failure;
        if (why != null) {
            rejectEverything(why);
            return timers.checkCalls(clock.nanoTime());
        }
        inbox.memory().turnEnded(raft, requests.reads().size());
        meter.turnEnded(startNanos);
        timers.turnEnded();
        return inbox.isEmpty() ? Math.min(dueNanos, submitter.commands.dueNanos()) : nowNanos;
    }

    private void turn() {
        checksAreDue |= inbox.pollWake() || disk.status().stall().isThere();
        timers.turnStarts();
        takeReports();
        takeMessages();
        // Before the commands, so that those which follow the call of a restore are rejected.
        advanceRestore();
        boolean tookRequests = submitter.takeAll();
        if (tookRequests && failure == null) {
            // Reads that need no round of heartbeats are ready without a step.
            executor.passReachedRequests();
        }
        long nowNanos = clock.nanoTime();
        if (checksAreDue || nowNanos >= dueNanos || nowNanos - checkedAtNanos >= checkIntervalNanos) {
            runChecks(nowNanos);
        } else {
            planChecks(tookRequests, nowNanos);
        }
        submitter.releaseBarriers();
    }

    /** Makes the next checks earlier if the input of this turn requires that. */
    private void planChecks(boolean tookRequests, long nowNanos) {
        long coreNanos = raft.nextDeadline();
        if (coreNanos - coreDeadlineNanos < 0) {
            dueNanos = Math.min(dueNanos, coreNanos);
        }
        if (tookRequests) {
            dueNanos = Math.min(dueNanos, requests.nextDeadline(nowNanos));
        }
        if (status.raft().leads()) {
            // The progress of the members must be at most one heartbeat interval old.
            reports.turnEnded(raft, status.raft(), nowNanos);
        }
        if (timers.isIdle()) {
            dueNanos = Math.min(dueNanos, checkedAtNanos + checkIntervalNanos);
        }
    }

    private void runChecks(long startNanos) {
        long probeNanos = Math.min(readiness.check(startNanos), timers.measureLateness(checkIntervalNanos, startNanos));
        if (readiness.ticks() && timers.isTickDue(status.raft(), startNanos)) {
            step(TICK);
        }
        long nowNanos = clock.nanoTime();
        submitter.submit(requests.expire(status.raft(), nowNanos));
        reports.turnEnded(raft, status.raft(), nowNanos);
        if (failure == null && disk.stallObserved(raft.diskStall(nowNanos))) {
            publishDiskStatus();
        }
        step(fitness.check(status.raft(), admission().rejects(nowNanos), nowNanos));
        if (failure == null) {
            fitness.report(status.raft(), nowNanos, executor::send);
        }
        Event time = times.dueEntry(status.raft(), nowNanos);
        if (time != null) {
            step(time);
            times.attempted(status.raft(), nowNanos);
        }
        meter.measure(status.raft(), reports.progress(), nowNanos);
        checksAreDue = false;
        checkedAtNanos = nowNanos;
        coreDeadlineNanos = raft.nextDeadline();
        dueNanos = Math.min(times.deadlineNanos(), RestoreSteps.deadlineNanos(inbox.restore(), nowNanos));
        long tickNanos = readiness.ticks() ? timers.deadlineNanos(status.raft()) : Long.MAX_VALUE;
        dueNanos = Math.min(dueNanos, Math.min(tickNanos, requests.nextDeadline(nowNanos)));
        dueNanos = Math.min(dueNanos, Math.min(probeNanos, timers.beforeWaiting(nowNanos)));
    }

    private void advanceRestore() {
        RestoreRequest request = inbox.restore();
        if (request != null && failure == null) {
            checksAreDue = true;
            if (restore == null) {
                restore = new RestoreSteps(request, initialConfig, this, applier, inbox);
            }
            if (restore.run(clock.nanoTime())) {
                restore = null;
            }
        }
    }

    private void takeReports() {
        for (Inbox.Report report = inbox.pollReport(); report != null && failure == null; report = inbox.pollReport()) {
            checksAreDue |= !(report instanceof Inbox.Persisted || report instanceof Inbox.Space);
            if (report instanceof Inbox.Persisted persisted) {
                // The core comes first: it may have to count its own vote before a message that depends on it is sent.
                step(new Event.Persisted(persisted.sequence()));
                if (failure == null) {
                    executor.persisted(persisted.sequence());
                }
            } else if (report instanceof Inbox.CoreEvent event) {
                step(event.event());
            } else if (report instanceof Inbox.Space measured) {
                spaceMeasured(measured.space());
            } else if (report instanceof Inbox.Failed failed) {
                fail(failed.what(), failed.cause());
            } else if (report instanceof Inbox.Reconfigured changed) {
                configure(changed.config());
            } else if (report instanceof Inbox.ReplaceBy replacement) {
                StateReplacement.run(replacement.stored(), this);
            } else if (report instanceof Inbox.Task task) {
                task.work().run();
            } else if (report instanceof Inbox.Connected connected) {
                submitter.connected(connected.peer(), connected.features());
            } else if (report instanceof Inbox.NotSent notSent) {
                submitter.notSent(notSent.message());
            }
        }
    }

    private void configure(NodeConfig config) {
        requests.configure(config);
        submitter.commands.setTiming(config.raft().timing());
        checkIntervalNanos = timers.checkIntervalNanos(config.raft().timing());
        reports.setTiming(config.raft().timing());
        fitness.setTiming(config.raft().timing());
        step(new Event.Reconfigure(config.raft().timing(), config.raft().snapshots()));
        // After the step, so that a snapshot of the new policy is compacted with the new limits.
        applier.setSnapshotPolicy(config.snapshots());
    }

    private void spaceMeasured(StorageSpace space) {
        if (disk.spaceMeasured(space)) {
            checksAreDue = true;
            step(new Event.Space(space.level(), space.isFull()));
            if (failure == null) {
                publishDiskStatus();
            }
        }
    }

    void publishStatus() {
        status.update(statusOf(failure == null ? Health.RUNNING : Health.FAILED, status.raft()));
    }

    private void publishDiskStatus() {
        publishStatus();
        reports.diskChanged(disk.status());
    }

    private void takeMessages() {
        for (int steps = 0; steps < MESSAGES_PER_TURN && failure == null; steps++) {
            Message message = inbox.pollMessage();
            if (message == null) {
                return;
            } else if (!readiness.accepts(message)) {
                continue;
            }
            List<Message> run = inbox.pollRunOf(message);
            Effects effects = new Effects();
            long nowNanos = clock.nanoTime();
            if (run.isEmpty()) {
                raft.receive(message, nowNanos, effects);
            } else {
                raft.receiveAll(run, nowNanos, effects);
            }
            carryOut(effects, nowNanos);
            Message content = ReplicaMessage.unwrap(message);
            meter.messageHandled(content, nowNanos);
            checksAreDue |= content instanceof RepairResponse;
            reports.received(content, status.raft(), nowNanos);
            // Notices for the node can share a step with commands.
            for (int i = 0; i == 0 || i < run.size(); i++) {
                Message each = i == 0 ? content : ReplicaMessage.unwrap(run.get(i));
                submitter.commands.received(each, nowNanos);
                step(fitness.received(each, status.raft(), nowNanos));
            }
        }
    }

    /** Runs a step of the core if there is an event and no failure. Only for the thread of the loop. */
    void step(@Nullable Event event) {
        if (failure == null && event != null) {
            long nowNanos = clock.nanoTime();
            Effects effects = new Effects();
            raft.step(event, nowNanos, effects);
            carryOut(effects, nowNanos);
        }
    }

    /** Each step has new effects, because writes to old objects cost the garbage collector more than new objects. */
    private void carryOut(Effects effects, long nowNanos) {
        String stop = effects.stop();
        if (stop != null) {
            // Carry out nothing of this step: its messages may depend on state that the node must not use.
            fail(stop, new IllegalStateException(stop));
            return;
        }
        RaftStatus previous = status.raft();
        RaftStatus current = raft.status();
        boolean changed = !reports.isReported(previous, current, raft);
        // Before the effects, so that the caller of a request that they complete sees its result in the status.
        if (changed) {
            status.update(statusOf(Health.RUNNING, current));
        } else {
            status.advance(current);
        }
        executor.execute(effects, nowNanos);
        checksAreDue |= changed
                || (!effects.isRoutine() && !effects.refused().isEmpty())
                || previous.commitIndex() < current.membership().index();
        if (changed) {
            statusChanged(previous, current);
        }
    }

    private void statusChanged(RaftStatus previous, RaftStatus current) {
        boolean leadershipChanged = current.term() != previous.term()
                || current.role() != previous.role()
                || !current.leader().equals(previous.leader());
        if (leadershipChanged) {
            LOG.info(
                    inGroup("node {} is {} in term {}, leader {}"),
                    current.self(),
                    current.role(),
                    current.term(),
                    current.leader());
        }
        reports.statusChanged(previous, current, raft.isRemoved());
        if (reports.isNewlyRejected(current.self(), raft.rejectedBy())) {
            String why = RequestErrors.rejected(current.self(), raft.rejectedBy());
            requests.failAll(() -> new NotLeaderException(why));
        }
        if (leadershipChanged) {
            submitter.leadershipChanged(current);
        }
    }

    void fail(String what, Throwable cause) {
        if (failure != null) {
            return;
        }
        failure = new Failure(what, cause);
        status.update(statusOf(Health.FAILED, status.raft()));
        LOG.error(
                inGroup("node {} has FAILED in term {} and takes no further part in its group: {}"),
                status.raft().self(),
                status.raft().term(),
                what,
                cause);
        executor.abandon();
        reports.healthChanged(Health.FAILED, cause);
    }

    private void rejectEverything(Failure why) {
        failRequests(why::toException);
        while (inbox.pollReport() != null || inbox.pollMessage() != null) {
            // A failed node ignores them.
        }
    }

    /** Fails all requests, because the node is closed. Called after the thread of the loop has ended. */
    void closed() {
        status.update(statusOf(Health.CLOSED, status.raft()));
        reports.healthChanged(Health.CLOSED, null);
        failRequests(RequestErrors::closed);
    }

    private void failRequests(Supplier<RaftException> notSubmitted) {
        timers.stopped();
        inbox.memory().close();
        requests.failAll(notSubmitted);
        boolean mayTakeEffect = restore != null && restore.mayTakeEffect();
        restore = null;
        RestoreRequest request = inbox.restore();
        if (request != null) {
            inbox.restoreEnded(request);
            request.future.fail(mayTakeEffect ? RestoreSteps.unknown("this node has stopped") : notSubmitted.get());
        }
        submitter.failAll(notSubmitted);
        executor.checks.failAll(notSubmitted);
    }

    @Override
    public String roleName() {
        return "loop";
    }

    @Override
    public void onWork(Runnable callback) {
        inbox.onWork(callback);
    }
}
