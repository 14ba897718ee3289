package io.jangada.node.host;

import io.jangada.core.RaftStatus;
import io.jangada.core.config.Timing;
import io.jangada.core.message.CommitNotice;
import io.jangada.core.message.GroupRow;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.RoleName;
import io.jangada.node.apply.Applier;
import io.jangada.node.disk.Journal;
import io.jangada.node.leadership.Fitness;
import io.jangada.node.life.Standing;
import io.jangada.node.loop.LoopReports;
import io.jangada.node.loop.LoopTimers;
import io.jangada.node.request.Inbox;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The timers of a node with a {@link io.jangada.node.SharedTransport}. A steady group has none. Each turn computes one
 * deadline from the work that is open, and progress postpones it:
 *
 * <ul>
 *   <li>The core needs a tick if an answer or a write is overdue.
 *   <li>The checks run if the state machine makes no progress, and once after the last turn.
 * </ul>
 *
 * After that, the group is idle: its loop runs only if a request or a message arrives, or if another host changes its
 * row or becomes silent.
 *
 * <p>This class only omits ticks and delays timeouts. The safety of the protocol depends on neither.
 */
final class HostedLoop extends LoopTimers {
    /** An idle leader still sends a round at this interval, for changes that no row shows. */
    private static final long ROUND_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Applier<?> applier;
    private final Standing standing;
    private final Fitness fitness;
    private final GroupTransport transport;
    private final GroupContacts contacts;
    private final GroupLeadership leadership;
    private final ApplyLag lag;
    private final LoopLag loopLag;
    private final Inbox<?> inbox;
    private final Journal journal;
    private final LoopReports reports;

    private final ObjLongConsumer<NodeId> onContact = this::contact;

    private volatile long roundAtNanos = Long.MAX_VALUE;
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

    HostedLoop(
            GroupTransport transport,
            GroupTransport.Parts parts,
            GroupContacts contacts,
            GroupLeadership leadership,
            LoopLag loopLag) {
        super(parts.raft(), parts.watchdog());
        this.transport = transport;
        this.contacts = contacts;
        this.leadership = leadership;
        this.applier = parts.applier();
        this.standing = parts.standing();
        this.fitness = parts.fitness();
        this.lag = new ApplyLag(applier::appliedIndex, raft.status().lastIndex());
        this.loopLag = loopLag;
        this.inbox = parts.inbox();
        this.journal = parts.journal();
        this.reports = parts.reports();
    }

    private long patienceNanos() {
        return contacts.timing().electionTimeoutMinNanos() / 2;
    }

    /** Some duties observe a busy node, for example its speed. This needs no timer, because the node has turns. */
    @Override
    public boolean needsChecks(Timing timing, long nowNanos) {
        checkedAtNanos = idle ? nowNanos : checkedAtNanos;
        return nowNanos - checkedAtNanos >= timing.electionTimeoutMaxNanos();
    }

    @Override
    public void turnStarts() {
        runningTurn = ++turns;
        if (!draining.equals(leadership.drainingHosts())) {
            draining = leadership.drainingHosts();
            raft.setDraining(draining);
        }
        refresh();
    }

    private void refresh() {
        if (contacts.refresh(onContact)) {
            raft.setAbsent(contacts.absent());
        }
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
        publish(status, nowNanos);
        return nowNanos >= Math.min(tickNanos(status, nowNanos), roundAtNanos);
    }

    private void publish(RaftStatus status, long nowNanos) {
        if (contacts.publish(status)) {
            refresh();
            leadership.recordTenure(status, nowNanos);
            if (contacts.seesSuccessor()) {
                inbox.wake();
            }
        }
        diskUnfit = !raft.hasAmpleSpace() || raft.diskStall(nowNanos).isThere();
        roundAtNanos = status.leads() ? raft.nextDeadline() + ROUND_INTERVAL_NANOS : Long.MAX_VALUE;
    }

    private long tickNanos(RaftStatus status, long nowNanos) {
        boolean leads = status.leads();
        long atNanos = leads && contacts.anyWaiting() ? raft.nextDeadline() : raft.nextDeadline(contacts, nowNanos);
        if (atNanos == Long.MAX_VALUE) {
            return atNanos;
        }
        // Only these roles lose their progress by a timeout. A late answer to a pre-vote counts in the next round.
        boolean awaitsAnswers = leads || status.role() == RoleName.CANDIDATE;
        return delayed(atNanos, awaitsAnswers ? contacts.awaitedLagNanos() : 0, nowNanos);
    }

    private long delayed(long atNanos, long peerLagNanos, long nowNanos) {
        // The lag may end soon, for example after a pause of the process. So a later turn looks at it again.
        return Math.min(
                atNanos + loopLag.tickDelayNanos(peerLagNanos, nowNanos),
                Math.max(atNanos, nowNanos) + contacts.timing().electionTimeoutMaxNanos());
    }

    @Override
    public void turnEnded() {
        runningTurn = 0;
        loopLag.turnEnded();
    }

    @Override
    public long deadlineNanos(RaftStatus status, boolean ticks, boolean checked, long nowNanos) {
        if (checked) {
            checkedAtNanos = nowNanos;
            publish(status, nowNanos);
        }
        commitIndex = status.commitIndex();
        long waitsSinceNanos = Math.min(fitness.observe(status, nowNanos), checked ? Long.MAX_VALUE : nowNanos);
        long dueNanos = ticks ? tickNanos(status, nowNanos) : Long.MAX_VALUE;
        if (waitsSinceNanos != Long.MAX_VALUE) {
            dueNanos = Math.min(
                    dueNanos, delayed(Math.max(waitsSinceNanos, checkedAtNanos) + patienceNanos(), 0, nowNanos));
        }
        idle = dueNanos == Long.MAX_VALUE;
        return dueNanos;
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

    /** Thread-safe. */
    boolean isIdle() {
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

    /** Thread-safe. */
    void receive(CommitNotice notice) {
        transport.receive(notice);
    }

    /** Makes the journal measure the free space. Thread-safe. */
    void measureSpace() {
        journal.wake();
    }

    /** Looks for a blocked loop and for blocked or lagging user code. Only for the thread of {@link HostedGroups}. */
    void check(long nowNanos) {
        rests = fitness.slowness().rests(nowNanos);
        lag.check(commitIndex);
        long turn = runningTurn;
        boolean blocked = turn != 0 && turn == checkedTurn;
        checkedTurn = turn;
        if (blocked) {
            // Otherwise the heartbeats of the host would keep a leader that does no work.
            contacts.withdraw();
        }
        if (blocked || nowNanos >= roundAtNanos || hasCalls() || inbox.memory().needsTurn()) {
            wake();
        }
    }
}
