package io.jangada.node.loop;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.core.RaftStatus;
import io.jangada.core.config.Timing;
import io.jangada.core.message.Message;
import io.jangada.core.message.PreVoteRequest;
import io.jangada.core.message.PreVoteResponse;
import io.jangada.core.message.ReplicaMessage;
import io.jangada.core.message.TimeoutNow;
import io.jangada.core.message.VoteRequest;
import io.jangada.core.model.NodeId;
import io.jangada.core.step.Effects;
import io.jangada.core.step.Event;
import io.jangada.node.bootstrap.InstanceLife;
import io.jangada.node.bootstrap.InstanceSetup;
import io.jangada.node.bootstrap.InstanceState;
import io.jangada.node.bootstrap.InstanceState.May;
import io.jangada.node.compare.FolderMarks;
import io.jangada.node.compare.FolderMarks.Mark;
import io.jangada.node.compare.ReplicaChecks;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives the {@link InstanceLife} of a node from the contact with its leader to its readiness, and enforces the
 * permissions of each state. Only for the thread of the loop.
 */
final class InstanceDriver {
    private static final Logger LOG = LoggerFactory.getLogger(InstanceDriver.class);
    private static final long REMINDER_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long LEAST_PAUSE_NANOS = 1_000_000;

    final InstanceLife life;
    final @Nullable PeerSurvey survey;

    /** The reason why the node rejects all requests, or null. Any thread may read it. */
    volatile @Nullable String rejection;

    private final NodeLoop<?> loop;
    private final FolderMarks marks;
    private final UnreadableEntries unreadable;
    private @Nullable String published;
    private boolean loggedReady;
    private long loggedAtNanos;
    private long leaderAtNanos;
    private long attachedAtNanos;
    private long askAtNanos = Long.MIN_VALUE;

    /** Differs between runs and catch-ups, so that no late answer counts. */
    private long readId;

    /** The commit index of the leader at the start of the catch-up; -1 while it is unknown. */
    private long neededIndex = -1;

    InstanceDriver(NodeLoop<?> loop, @Nullable InstanceSetup setup, long seed) {
        this.loop = loop;
        this.unreadable = new UnreadableEntries(loop, loop.executor.background);
        this.marks = loop.executor.checks.marks();
        this.readId = new SplittableRandom(seed).nextLong() >>> 2;
        this.survey = setup == null ? null : new PeerSurvey(setup, loop, readId);
        this.life = survey == null ? new InstanceLife(null, false) : survey.life;
        this.loggedAtNanos = loop.clock.nanoTime();
        loop.executor.onRead = this::confirmed;
        enforce();
        this.published = life.waitingFor();
    }

    private void confirmed(Effects.ReadReady read) {
        if (read.requestId() == readId && neededIndex < 0) {
            neededIndex = read.index();
            loop.inbox.wake();
        }
    }

    /** Advances the life cycle and the comparisons. Returns the time of the next call. */
    long check(long nowNanos) {
        Timing timing = loop.reports.timing;
        RaftStatus status = loop.raftStatus();
        boolean hasLeader = !status.leader().isNone();
        if (hasLeader && life.isAt(InstanceState.CHECKING)) {
            life.confirmed();
        }
        // An idle group has no checks, so the time without a leader begins at the first check that sees it.
        leaderAtNanos = hasLeader ? Long.MAX_VALUE : Math.min(leaderAtNanos, nowNanos);
        if (hasLeader
                ? !status.currentMembership().isMember(status.self())
                : nowNanos - leaderAtNanos > 2 * timing.electionTimeoutMaxNanos()) {
            life.detached();
        } else if (hasLeader && !life.isAttached() && (survey == null || survey.hasItsRole())) {
            readId++;
            attachedAtNanos = nowNanos;
            neededIndex = -1;
            life.attached();
        }
        if (hasLeader && life.isAt(InstanceState.CATCHING_UP)) {
            catchUp(status, timing, nowNanos);
        }
        long dueNanos = survey == null ? Long.MAX_VALUE : survey.check(nowNanos);
        dueNanos = Math.min(dueNanos, loop.executor.runChecks(loop, nowNanos));
        dueNanos = Math.min(dueNanos, unreadable.check(nowNanos));
        if (life.isAt(InstanceState.COMPARING) && loop.executor.checks.verdict().hasPassed()) {
            life.compared();
        }
        publish(nowNanos);
        logReadiness(nowNanos);
        boolean polls = life.isAttached() && !life.isAt(InstanceState.READY);
        long pauseNanos =
                Math.min(LEAST_PAUSE_NANOS + nowNanos - attachedAtNanos, loop.timers.checkIntervalNanos(timing));
        return polls ? Math.min(dueNanos, nowNanos + pauseNanos) : dueNanos;
    }

    /** Heartbeats announce only entries that this node has. So a follower needs a read to learn the commit index. */
    private void catchUp(RaftStatus status, Timing timing, long nowNanos) {
        if (neededIndex < 0 && status.leads()) {
            neededIndex = loop.raft.termAt(status.commitIndex()) == status.term() ? status.commitIndex() : -1;
        } else if (neededIndex < 0 && nowNanos >= askAtNanos) {
            askAtNanos = nowNanos + timing.electionTimeoutMinNanos();
            loop.step(new Event.Read(List.of(readId)));
        }
        if (neededIndex >= 0 && loop.applier.appliedIndex() >= neededIndex) {
            life.caughtUp();
            loop.executor.checks.verdict().caughtUp(neededIndex);
        }
    }

    private void logReadiness(long nowNanos) {
        loop.timers.ready = life.may(May.BE_READY);
        loggedReady &= life.may(May.BE_READY);
        if (loggedReady || !life.may(May.BE_READY) || !loop.status().current().ready()) {
            return;
        }
        loggedReady = true;
        NodeId self = loop.raftStatus().self();
        ReplicaChecks checks = loop.executor.checks;
        String why = checks.verdict().whyNotCompared();
        String text = "node " + self + " is ready" + (why == null ? "" : ", but its state was not compared: " + why);
        boolean hosted = survey != null && survey.setup.hosted();
        if (why != null && (!hosted || checks.budget().mayWarn(nowNanos))) {
            LOG.warn(inGroup("{}{}"), text, hosted ? ". For a minute, other groups log this at the level DEBUG" : "");
        } else if (hosted) {
            LOG.debug(inGroup("{}"), text);
        } else {
            LOG.info(inGroup("{}"), text);
        }
    }

    private void enforce() {
        life.judged(
                marks.has(Mark.OUTVOTED)
                        ? "a comparison that clears it, because its state has differed from that of the majority."
                                + " Rebuild this replica with empty folders. To trust its state, delete "
                                + marks.describe(Mark.OUTVOTED) + ", and restart it"
                        : null);
        rejection = life.may(May.SERVE) ? null : "This node rejects all requests. It waits for " + life.waitingFor();
        loop.executor.setSilent(!life.may(May.SEND));
    }

    void publish(long nowNanos) {
        enforce();
        String entry = rejection == null ? unreadable.waitingFor() : null;
        String reason = entry == null ? life.waitingFor() : entry;
        boolean changed = !Objects.equals(reason, published);
        published = reason;
        if (changed) {
            loop.publishStatus();
        }
        // A host would log the steps of thousands of groups.
        boolean reports = survey != null && !survey.setup.hosted() && !isOutside();
        boolean due = changed
                ? rejection != null || (reports && !life.isAttached())
                : reports && nowNanos - loggedAtNanos >= REMINDER_NANOS;
        loggedAtNanos = changed || due ? nowNanos : loggedAtNanos;
        if (reason != null && due && loop.failure() == null) {
            LOG.info(inGroup("node {} waits for {}"), loop.raftStatus().self(), reason);
        }
    }

    /** The status has other fields for these nodes. Only an instance with a list can return without an operator. */
    private boolean isOutside() {
        return (loop.raft.isRemoved() || !loop.raft.rejectedBy().isNone())
                && (survey == null || !survey.setup.settings().listed());
    }

    @Nullable
    String waitingFor() {
        return isOutside() ? null : published;
    }

    /** A node without a vote still needs its timeout to notice the loss of its leader. */
    boolean ticks() {
        return life.may(May.VOTE) || !loop.raftStatus().leader().isNone();
    }

    boolean accepts(Message message) {
        Message content = ReplicaMessage.unwrap(message);
        return life.may(May.VOTE)
                || (life.may(May.SEND)
                        && !(content instanceof VoteRequest
                                || content instanceof PreVoteRequest
                                || content instanceof PreVoteResponse
                                || content instanceof TimeoutNow));
    }
}
