package io.jangada.node.host;

import io.jangada.core.Raft;
import io.jangada.core.RaftStatus;
import io.jangada.core.config.Timing;
import io.jangada.core.message.GroupRow;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.RoleName;
import io.jangada.node.apply.Applier;
import io.jangada.node.disk.Journal;
import io.jangada.node.life.Standing;
import io.jangada.node.loop.LoopReports;
import io.jangada.node.loop.LoopTimers;
import io.jangada.node.observe.Slowness;
import io.jangada.node.request.Inbox;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The timers of a node with a {@link io.jangada.node.SharedTransport}. While the group is idle, the loop runs only if a
 * request or a message arrives, or if another host changes its row or becomes silent.
 *
 * <p>This class only omits ticks and delays timeouts. The safety of the protocol depends on neither.
 */
final class HostedLoop extends LoopTimers {
    /** An idle leader still sends a round at this interval, for changes that no row shows. */
    private static final long ROUND_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Raft raft;
    private final Applier<?> applier;
    private final Standing standing;
    private final Slowness slowness;
    private final GroupContacts contacts;
    private final GroupLeadership leadership;
    private final ApplyLag lag;
    private final LoopLag loopLag;
    private final Inbox<?> inbox;
    private final Journal journal;
    private final LoopReports reports;

    private final ObjLongConsumer<NodeId> onContact = this::contact;

    /**
     * The delay of the ticks of a busy leader while the shared heartbeats keep its followers. Otherwise thousands of
     * busy groups would use the processors only for their heartbeats.
     */
    private final long steadyDelayNanos;

    /** The time by which the next tick is later than the core has asked. */
    private long delayNanos;

    private volatile boolean idle;
    /** True if the disk hangs or has too little space. */
    private volatile boolean diskUnfit;

    private volatile boolean rests;
    private volatile long commitIndex;
    private long turns;
    private Set<NodeId> draining = Set.of();
    /** The number of the turn that runs; 0 between turns. */
    private volatile long runningTurn;

    private long checkedTurn;

    HostedLoop(GroupTransport.Parts parts, GroupContacts contacts, GroupLeadership leadership, LoopLag loopLag) {
        super(parts.raft(), parts.watchdog());
        this.raft = parts.raft();
        this.contacts = contacts;
        this.leadership = leadership;
        this.applier = parts.applier();
        this.standing = parts.standing();
        this.slowness = parts.slowness();
        this.lag = new ApplyLag(applier::appliedIndex, raft.status().lastIndex());
        this.loopLag = loopLag;
        this.inbox = parts.inbox();
        this.journal = parts.journal();
        this.reports = parts.reports();
        this.steadyDelayNanos = contacts.timing().electionTimeoutMinNanos() / 2;
    }

    @Override
    public long checkIntervalNanos(Timing timing) {
        return Math.max(timing.heartbeatIntervalNanos(), steadyDelayNanos);
    }

    @Override
    public void turnStarts() {
        runningTurn = ++turns;
        if (!draining.equals(leadership.drainingHosts())) {
            draining = leadership.drainingHosts();
            raft.setDraining(draining);
        }
        contacts.refresh(onContact);
    }

    private void contact(NodeId member, long atNanos) {
        raft.contact(member, atNanos);
        GroupRow own = contacts.row();
        if (own != null && member.equals(own.leader())) {
            reports.leaderContact(atNanos);
        }
    }

    @Override
    public boolean isTickDue(RaftStatus status, long nowNanos) {
        if (contacts.publish(status)) {
            contacts.refresh(onContact);
            if (contacts.seesSuccessor()) {
                inbox.wake();
            }
        }
        leadership.recordTenure(status, nowNanos);
        diskUnfit = !raft.hasAmpleSpace() || raft.diskStall(nowNanos).isThere();
        commitIndex = status.commitIndex();
        long overdueNanos = nowNanos - raft.nextDeadline();
        if (status.leads()) {
            idle = overdueNanos >= 0
                    && overdueNanos < ROUND_INTERVAL_NANOS
                    && raft.checkIdle(contacts::has, nowNanos)
                    && !contacts.anyWaiting();
        } else {
            idle = raft.checkIdle(contacts::has, nowNanos);
        }
        boolean steady = !idle
                && overdueNanos < steadyDelayNanos
                && !contacts.anyWaiting()
                && raft.isSteady(contacts::has, nowNanos);
        // Only these roles lose their progress by a timeout. A late answer to a pre-vote counts in the next round.
        boolean awaitsAnswers = status.leads() || status.role() == RoleName.CANDIDATE;
        long lagDelayNanos = loopLag.tickDelayNanos(awaitsAnswers ? contacts.awaitedLagNanos() : 0, nowNanos);
        long wantedNanos = Math.max(steady ? steadyDelayNanos : 0, lagDelayNanos);
        boolean due = !idle && overdueNanos >= wantedNanos;
        // The lag may end soon, for example after a pause of the process. So a later turn looks at it again.
        long longestNanos =
                (due ? 0 : Math.max(0, overdueNanos)) + contacts.timing().electionTimeoutMaxNanos();
        delayNanos = Math.min(wantedNanos, longestNanos);
        return due;
    }

    @Override
    public void turnEnded() {
        runningTurn = 0;
        loopLag.turnEnded();
    }

    @Override
    public long deadlineNanos(RaftStatus status) {
        if (contacts.publish(status)) {
            return raft.nextDeadline();
        }
        if (!idle) {
            return raft.nextDeadline() + delayNanos;
        }
        return status.leads() ? raft.nextDeadline() + ROUND_INTERVAL_NANOS : Long.MAX_VALUE;
    }

    @Override
    public long beforeWaiting(long nowNanos) {
        long next = checkCalls(nowNanos);
        return hasCalls() ? next : Long.MAX_VALUE;
    }

    @Override
    public void stopped() {
        runningTurn = 0;
        contacts.withdraw();
    }

    @Override
    public OptionalLong leaderHeardAtNanos() {
        return contacts.leaderHeardAtNanos();
    }

    /** Returns null while the node does not run. Thread-safe. */
    @Nullable
    GroupRow row() {
        return contacts.row();
    }

    @Override
    public boolean isIdle() {
        return idle && row() != null;
    }

    /** Thread-safe. */
    boolean isReady() {
        return standing.isReady();
    }

    void shrinkLog() {
        applier.shrinkLog();
    }

    GroupLeadership leadership() {
        return leadership;
    }

    /** Returns whether this node runs, but would reject or stall requests as a leader. Thread-safe. */
    boolean isUnfitToLead() {
        return (diskUnfit || lag.lags() || rests) && row() != null;
    }

    /** Makes the loop run a turn that reads the rows of the other hosts. Thread-safe. */
    void wake() {
        contacts.rowChanged();
        inbox.wake();
    }

    /** Makes the journal measure the free space. Thread-safe. */
    void measureSpace() {
        journal.wake();
    }

    /** Looks for a blocked loop and for blocked or lagging user code. Only for the thread of {@link HostedGroups}. */
    void check(long nowNanos) {
        rests = slowness.rests(nowNanos);
        lag.check(commitIndex);
        long turn = runningTurn;
        boolean blocked = turn != 0 && turn == checkedTurn;
        checkedTurn = turn;
        if (blocked) {
            // Otherwise the heartbeats of the host would keep a leader that does no work.
            contacts.withdraw();
        }
        if (blocked || hasCalls() || inbox.memory().needsTurn()) {
            wake();
        }
    }
}
