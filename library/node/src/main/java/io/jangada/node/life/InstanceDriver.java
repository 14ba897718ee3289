package io.jangada.node.life;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.core.RaftStatus;
import io.jangada.core.config.Timing;
import io.jangada.core.event.Effects;
import io.jangada.core.event.Event;
import io.jangada.node.bootstrap.InstanceLife;
import io.jangada.node.bootstrap.InstanceState;
import io.jangada.node.compare.ComparisonBudget;
import io.jangada.node.compare.OwnVerdict;
import io.jangada.node.duty.Duty;
import io.jangada.node.duty.Turn;
import io.jangada.node.request.Inbox;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The duty that drives the {@link InstanceLife} of a node from the contact with its leader to its readiness. */
public final class InstanceDriver implements Duty {

    private static final Logger LOG = LoggerFactory.getLogger(InstanceDriver.class);
    private static final long LEAST_PAUSE_NANOS = 1_000_000;

    private final Standing standing;
    private final InstanceLife life;
    private final @Nullable PeerSurvey survey;
    private final OwnVerdict verdict;
    private final ComparisonBudget budget;
    private final LongSupplier appliedIndex;
    private final Inbox<?> inbox;
    private boolean loggedReady;
    private long leaderAtNanos;
    private long attachedAtNanos;
    private long askAtNanos = Long.MIN_VALUE;

    /** Differs between runs and catch-ups, so that no late answer counts. */
    private long readId;

    /** The commit index of the leader at the start of the catch-up; -1 while it is unknown. */
    private long neededIndex = -1;

    public InstanceDriver(
            Standing standing,
            @Nullable PeerSurvey survey,
            OwnVerdict verdict,
            ComparisonBudget budget,
            LongSupplier appliedIndex,
            Inbox<?> inbox,
            long firstId) {
        this.standing = standing;
        this.life = standing.life();
        this.survey = survey;
        this.verdict = verdict;
        this.budget = budget;
        this.appliedIndex = appliedIndex;
        this.inbox = inbox;
        this.readId = firstId;
    }

    /** Observes a read that the core has confirmed. */
    @Override
    public void handle(Object subject, Turn turn) {
        Effects.ReadReady read = (Effects.ReadReady) subject;
        if (read.requestId() == readId && neededIndex < 0) {
            neededIndex = read.index();
            inbox.wake();
        }
    }

    @Override
    public long run(Turn turn) {
        long nowNanos = turn.nowNanos();
        InstanceState before = life.state();
        RaftStatus status = turn.status();
        boolean hasLeader = !status.leader().isNone();
        if (hasLeader && life.isAt(InstanceState.CHECKING)) {
            life.confirmed();
        }
        // This duty sleeps in a ready node, so the time without a leader begins at the first run that sees it.
        leaderAtNanos = hasLeader ? Long.MAX_VALUE : Math.min(leaderAtNanos, nowNanos);
        if (hasLeader
                ? !status.currentMembership().isMember(status.self())
                : nowNanos - leaderAtNanos > 2 * turn.electionNanos()) {
            life.detached();
        } else if (hasLeader && !life.isAttached() && (survey == null || survey.hasItsRole())) {
            readId++;
            attachedAtNanos = nowNanos;
            neededIndex = -1;
            life.attached();
        }
        if (hasLeader && life.isAt(InstanceState.CATCHING_UP) && !turn.raft().awaitsEpoch()) {
            catchUp(status, turn);
        }
        if (life.isAt(InstanceState.COMPARING) && verdict.hasPassed()) {
            life.compared();
        }
        standing.update(nowNanos);
        if (life.state() != before) {
            turn.changed();
        }
        logReadiness(turn);
        if (life.isAttached() && !life.isAt(InstanceState.READY)) {
            Timing timing = turn.timing();
            long longestNanos = Math.max(
                    timing.heartbeatIntervalNanos(), standing.isHosted() ? timing.electionTimeoutMinNanos() / 2 : 0);
            return nowNanos + Math.min(LEAST_PAUSE_NANOS + nowNanos - attachedAtNanos, longestNanos);
        }
        return loggedReady && hasLeader && standing.status().current().ready()
                ? NEVER
                : standing.logsWaitAtNanos(WITH_TICKS);
    }

    /** Heartbeats announce only entries that this node has. So a follower needs a read to learn the commit index. */
    private void catchUp(RaftStatus status, Turn turn) {
        if (neededIndex < 0 && status.leads()) {
            neededIndex = turn.raft().termAt(status.commitIndex()) == status.term() ? status.commitIndex() : -1;
        } else if (neededIndex < 0 && turn.nowNanos() >= askAtNanos) {
            askAtNanos = turn.nowNanos() + turn.timing().electionTimeoutMinNanos();
            turn.step(new Event.Read(List.of(readId)));
        }
        if (neededIndex >= 0 && appliedIndex.getAsLong() >= neededIndex) {
            life.caughtUp();
            verdict.caughtUp(neededIndex);
            turn.changed();
        }
    }

    private void logReadiness(Turn turn) {
        loggedReady &= standing.isReady();
        if (loggedReady || !standing.isReady() || !standing.status().current().ready()) {
            return;
        }
        loggedReady = true;
        String why = verdict.whyNotCompared();
        String text =
                "node " + turn.self() + " is ready" + (why == null ? "" : ", but its state was not compared: " + why);
        boolean hosted = standing.isHosted();
        if (why != null && (!hosted || budget.mayWarn(turn.nowNanos()))) {
            LOG.warn(inGroup("{}{}"), text, hosted ? ". For a minute, other groups log this at the level DEBUG" : "");
        } else if (hosted) {
            LOG.debug(inGroup("{}"), text);
        } else {
            LOG.info(inGroup("{}"), text);
        }
    }
}
