package io.jangada.node.loop;

import io.jangada.api.NodeStatus.Health;
import io.jangada.api.error.RaftException;
import io.jangada.api.spi.Clock;
import io.jangada.core.event.Event;
import io.jangada.core.message.Message;
import io.jangada.core.message.ReplicaMessage;
import io.jangada.core.message.StateNotice;
import io.jangada.core.model.PeerProgress;
import io.jangada.core.protocol.Raft;
import io.jangada.node.Worker;
import io.jangada.node.duty.Duties;
import io.jangada.node.life.Standing;
import io.jangada.node.request.Failure;
import io.jangada.node.request.Inbox;
import io.jangada.node.request.RequestErrors;
import io.jangada.node.thread.OpenCalls;
import io.jangada.node.thread.Outbox;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The event loop of a node: moves reports, messages, requests and the time to the core, and gives the {@link Duties}
 * their messages and their runs.
 *
 * <p>A <em>turn</em> handles only the input. The <em>checks</em> follow it if a deadline is due, if a duty was woken,
 * or if they have not run for a while. They run the duties, tick the core, and end overdue requests.
 *
 * <p>Never blocks, and owns no thread: the simulator runs the same class.
 */
public final class NodeLoop<R> implements Worker, Outbox.User {

    private static final int MESSAGES_PER_TURN = 256;
    private static final Event TICK = new Event.Tick();

    private final CoreSteps steps;
    private final Raft raft;
    private final Inbox<R> inbox;
    private final Standing standing;
    private final Duties duties;
    private final RequestSubmitter<R> submitter;
    private final EffectExecutor<R> executor;
    private final LoopReports reports;
    private final LoopTimers timers;
    private final OpenCalls calls;
    private final Clock clock;
    /** The time of the next checks, and the part of it that the duties and the watchdog have asked for. */
    private long dueNanos;

    private long dutyNanos;

    /** True once the calls that an error may have lost have been failed. */
    private boolean lostCallsFailed;

    public NodeLoop(
            CoreSteps steps,
            Inbox<R> inbox,
            Standing standing,
            Duties duties,
            RequestSubmitter<R> submitter,
            EffectExecutor<R> executor,
            LoopReports reports,
            LoopTimers timers,
            OpenCalls calls,
            Clock clock) {
        this.steps = steps;
        this.raft = steps.raft();
        this.inbox = inbox;
        this.standing = standing;
        this.duties = duties;
        this.submitter = submitter;
        this.executor = executor;
        this.reports = reports;
        this.timers = timers;
        this.calls = calls;
        this.clock = clock;
    }

    /** See {@code PublishedProgress}. Thread-safe. */
    public List<PeerProgress> progress() {
        return reports.progress();
    }

    /** Returns the age of the last message of a leader. Thread-safe. */
    public Optional<Duration> sinceLeaderContact() {
        return reports.sinceLeaderContact(steps.status().leads(), timers.leaderHeardAtNanos(), clock.nanoTime());
    }

    @Override
    public void handOverTo(Outbox outbox) {
        executor.handOverTo(outbox);
    }

    @Override
    public long runOnce(long nowNanos) {
        try {
            return step(nowNanos);
        } catch (Throwable e) {
            lostCallsFailed = false;
            inbox.crash(e);
            throw e;
        }
    }

    private long step(long nowNanos) {
        long startNanos = reports.workStarts();
        Throwable crash = inbox.crashCause();
        if (standing.failure() == null && crash != null) {
            steps.report(Failure.ofThread(crash));
        } else if (standing.failure() == null) {
            try {
                turn();
            } catch (OutOfMemoryError e) {
                steps.report(Failure.ofThread(e));
            } catch (Throwable e) {
                steps.fail(
                        "the protocol violated one of its invariants. This is a bug in Jangada: please report it with"
                                + " this log",
                        e);
            }
        }
        Failure why = standing.failure();
        if (why != null) {
            steps.report(why);
            rejectEverything(why);
            return timers.checkCalls(clock.nanoTime());
        }
        inbox.memory().turnEnded(raft, submitter.openReads());
        reports.workEnded(startNanos);
        timers.turnEnded();
        return inbox.isEmpty() ? Math.min(dueNanos, submitter.dueNanos()) : nowNanos;
    }

    private void turn() {
        if (inbox.pollWake() || standing.disk().status().stall().isThere()) {
            duties.wakeAll();
        }
        timers.turnStarts();
        takeReports();
        takeMessages();
        boolean tookRequests = submitter.takeAll(steps);
        if (tookRequests && standing.failure() == null) {
            // Reads that need no round of heartbeats are ready without a step.
            executor.passReachedRequests();
        }
        long nowNanos = clock.nanoTime();
        boolean checks = timers.needsChecks(steps.timing(), nowNanos) || duties.isWoken() || nowNanos >= dueNanos;
        if (checks) {
            nowNanos = runChecks(nowNanos);
        } else if (steps.status().leads()) {
            // The progress of the members must be at most one heartbeat interval old.
            reports.turnEnded(raft, steps.status(), false, steps.timing(), nowNanos);
        }
        dueNanos = Math.min(dutyNanos, submitter.nextDeadline(nowNanos));
        dueNanos = Math.min(dueNanos, timers.deadlineNanos(steps.status(), standing.ticks(), checks, nowNanos));
        submitter.releaseBarriers();
    }

    /** Returns the time after the checks. */
    private long runChecks(long startNanos) {
        steps.publishProgress(startNanos);
        dutyNanos = duties.run(steps.at(startNanos));
        if (standing.ticks() && timers.isTickDue(steps.status(), startNanos)) {
            steps.step(TICK);
        }
        long nowNanos = clock.nanoTime();
        submitter.expire(steps, nowNanos);
        dutyNanos = Math.min(dutyNanos, timers.beforeWaiting(nowNanos));
        return nowNanos;
    }

    private void takeReports() {
        for (Inbox.Report report = inbox.pollReport();
                report != null && standing.failure() == null;
                report = inbox.pollReport()) {
            if (report instanceof Inbox.Persisted persisted) {
                // The core comes first: it may have to count its own vote before a message that depends on it is sent.
                steps.step(new Event.Persisted(persisted.sequence()));
                if (standing.failure() == null) {
                    executor.persisted(persisted.sequence());
                }
            } else if (report instanceof Inbox.Space measured) {
                steps.spaceMeasured(measured.space());
            } else {
                duties.wakeAll();
                takeRare(report);
            }
        }
    }

    private void takeRare(Inbox.Report report) {
        if (report instanceof Inbox.CoreEvent event) {
            steps.step(event.event());
        } else if (report instanceof Inbox.Failed failed) {
            steps.fail(failed.what(), failed.cause());
        } else if (report instanceof Inbox.Reconfigured changed) {

            submitter.configure(changed.config());
            steps.configure(changed.config());
            // After the step, so that a snapshot of the new policy is compacted with the new limits.
            executor.configure(changed.config());
        } else if (report instanceof Inbox.Task task) {
            task.work().accept(steps.at(clock.nanoTime()));
        } else if (report instanceof Inbox.Connected connected) {
            submitter.connected(connected.peer(), steps);
        } else if (report instanceof Inbox.NotSent notSent) {
            submitter.notSent(notSent.message());
        }
    }

    private void takeMessages() {
        for (int taken = 0; taken < MESSAGES_PER_TURN && standing.failure() == null; taken++) {
            Message message = inbox.pollMessage();
            if (message == null) {
                return;
            }
            Message content = ReplicaMessage.unwrap(message);
            if (content instanceof StateNotice) {
                duties.receive(content, steps.at(clock.nanoTime()));
            } else if (standing.accepts(content)) {
                List<Message> run = inbox.pollRunOf(message);
                long nowNanos = steps.receive(message, run);
                reports.received(content, steps.status(), nowNanos);
                duties.receive(content, steps.at(nowNanos));
                // Notices can share a step with commands.
                for (int i = 1; i < run.size(); i++) {
                    duties.receive(ReplicaMessage.unwrap(run.get(i)), steps);
                }
            }
        }
    }

    private void rejectEverything(Failure why) {
        // With a full heap, this throws before a request has left its queue.
        RaftException _ = why.toException();
        failRequests(why::toException);
        if (!lostCallsFailed && (why.cause() instanceof Error || inbox.crashCause() != null)) {
            calls.all().forEach(call -> call.abandon(why.toException()));
            lostCallsFailed = true;
        }
        while (inbox.pollReport() != null || inbox.pollMessage() != null) {
            // A failed node ignores them.
        }
    }

    /** Fails all requests, because the node is closed. Called after the thread of the loop has ended. */
    public void closed() {
        standing.closed();
        reports.healthChanged(Health.CLOSED, null);
        failRequests(RequestErrors::closed);
    }

    private void failRequests(Supplier<RaftException> notSubmitted) {
        timers.stopped();
        inbox.memory().close();
        submitter.failOpen(notSubmitted);
        duties.stopped(notSubmitted);
        submitter.failQueued(notSubmitted);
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
