package io.jangada.node.loop;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.api.NodeStatus.Health;
import io.jangada.api.StorageSpace;
import io.jangada.api.error.NotLeaderException;
import io.jangada.api.spi.Clock;
import io.jangada.core.RaftStatus;
import io.jangada.core.event.Effects;
import io.jangada.core.event.Event;
import io.jangada.core.internal.Invariants;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.message.Message;
import io.jangada.core.protocol.Raft;
import io.jangada.node.NodeConfig;
import io.jangada.node.duty.Duties;
import io.jangada.node.duty.Turn;
import io.jangada.node.leadership.Fitness;
import io.jangada.node.life.Standing;
import io.jangada.node.observe.PublishedStatus;
import io.jangada.node.request.Failure;
import io.jangada.node.request.Inbox;
import io.jangada.node.request.RequestErrors;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs each step of the core, publishes its status and has its effects carried out. Only for the thread of the loop.
 *
 * <p>Each step gets the time that the clock shows <em>after</em> its input was taken from the inbox, because the
 * process can be paused at any point. With an older time, a heartbeat would seem to have arrived before it was sent,
 * and this node could vote while the leader still has a lease.
 */
public final class CoreSteps implements Turn {

    private static final Logger LOG = LoggerFactory.getLogger(NodeLoop.class);

    private final Raft raft;
    private final Standing standing;
    private final PublishedStatus status;
    private final EffectExecutor<?> executor;
    private final RequestSubmitter<?> submitter;
    private final LoopReports reports;
    private final Fitness fitness;
    private final Duties duties;
    private final Inbox<?> inbox;
    private final Clock clock;
    private final UnaryOperator<Message> complete = this::complete;
    private final Consumer<Object> toDuty = this::passToDuty;
    private NodeConfig config;
    private boolean failureReported;
    private long nowNanos;

    public CoreSteps(
            NodeConfig config,
            Raft raft,
            Standing standing,
            EffectExecutor<?> executor,
            RequestSubmitter<?> submitter,
            LoopReports reports,
            Fitness fitness,
            Duties duties,
            Inbox<?> inbox,
            Clock clock) {
        this.config = config;
        this.raft = raft;
        this.standing = standing;
        this.status = standing.status();
        this.executor = executor;
        this.submitter = submitter;
        this.reports = reports;
        this.fitness = fitness;
        this.duties = duties;
        this.inbox = inbox;
        this.clock = clock;
    }

    /** Returns this view, for a call of a duty at this time. */
    Turn at(long nanos) {
        nowNanos = nanos;
        return this;
    }

    @Override
    public long nowNanos() {
        return nowNanos;
    }

    @Override
    public NodeConfig config() {
        return config;
    }

    @Override
    public Raft raft() {
        return raft;
    }

    @Override
    public RaftStatus status() {
        return status.raft();
    }

    @Override
    public void changed() {
        duties.wakeAll();
        inbox.wake();
    }

    @Override
    public void watchNextTurn() {
        duties.wakeAll();
    }

    @Override
    public boolean hasFailed() {
        return standing.failure() != null;
    }

    @Override
    public void send(Message message) {
        executor.send(complete(message));
    }

    @Override
    public void passToDuty(Object subject) {
        duties.handle(subject, this);
    }

    /** Adds the replicas to a message, and to an answer to a heartbeat what the core does not know. */
    private Message complete(Message message) {
        return raft.address(
                message instanceof HeartbeatResponse plain ? fitness.report(plain, clock.nanoTime()) : message);
    }

    void configure(NodeConfig next) {
        config = next;
        step(new Event.Reconfigure(next.raft().timing(), next.raft().snapshots()));
    }

    /** Handles a message, and the messages of its run if there is one. Returns the time of the step. */
    long receive(Message message, List<Message> run) {
        Effects effects = new Effects();
        long nanos = clock.nanoTime();
        if (run.isEmpty()) {
            raft.receive(message, nanos, effects);
        } else {
            raft.receiveAll(run, nanos, effects);
        }
        carryOut(effects, nanos);
        return nanos;
    }

    @Override
    public void step(@Nullable Event event) {
        if (event != null && !hasFailed()) {
            long nanos = clock.nanoTime();
            Effects effects = new Effects();
            raft.step(event, nanos, effects);
            carryOut(effects, nanos);
        }
    }

    /** Each step has new effects, because writes to old objects cost the garbage collector more than new objects. */
    private void carryOut(Effects effects, long nanos) {
        String stop = effects.stop();
        if (stop != null) {
            // Carry out nothing of this step: its messages may depend on state that the node must not use.
            fail(stop, new IllegalStateException(stop));
            return;
        }
        RaftStatus previous = status.raft();
        RaftStatus current = raft.status();
        Invariants.require(
                current.term() >= previous.term() && current.commitIndex() >= previous.commitIndex(),
                "the term or the commit index has fallen");
        boolean changed = !reports.isReported(previous, current, raft);
        // Before the effects, so that the caller of a request that they complete sees its result in the status.
        if (changed) {
            standing.publish(current);
        } else {
            status.advance(current);
        }
        executor.execute(effects, complete, toDuty, nanos);
        if (changed) {
            changed();
            statusChanged(previous, current);
        } else if ((!effects.isRoutine() && !effects.refused().isEmpty())
                || previous.commitIndex() < current.membership().index()) {
            watchNextTurn();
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
            submitter.failOpen(() -> new NotLeaderException(why));
        }
        if (leadershipChanged) {
            submitter.leadershipChanged(current, this);
        }
    }

    void spaceMeasured(StorageSpace space) {
        if (standing.spaceMeasured(space)) {
            watchNextTurn();
            step(new Event.Space(space.level(), space.isFull()));
            publishDisk();
        }
    }

    /** Publishes what changes with the time alone: the progress of the members, and a stall of the disk. */
    void publishProgress(long nanos) {
        reports.turnEnded(raft, status.raft(), true, timing(), nanos);
        if (!hasFailed() && standing.disk().stallObserved(raft.diskStall(nanos))) {
            publishDisk();
        }
    }

    private void publishDisk() {
        if (!hasFailed()) {
            standing.publish(status.raft());
            reports.diskChanged(standing.disk().status());
        }
    }

    @Override
    public void fail(String what, Throwable cause) {
        if (hasFailed()) {
            return;
        }
        report(new Failure(what, cause));
    }

    /** Stops the node and reports why, unless that is done. If the heap is full, a later call does it. */
    void report(Failure why) {
        if (failureReported) {
            return;
        }
        failureReported = true;
        try {
            stop(Objects.requireNonNullElse(standing.failure(), why));
        } catch (OutOfMemoryError e) {
            failureReported = false;
            throw e;
        }
    }

    private void stop(Failure why) {
        standing.failed(why);
        LOG.error(
                inGroup("node {} has FAILED in term {} and takes no further part in its group: {}"),
                status.raft().self(),
                status.raft().term(),
                why.what(),
                why.cause());
        executor.abandon(complete);
        reports.healthChanged(Health.FAILED, why.cause());
    }
}
