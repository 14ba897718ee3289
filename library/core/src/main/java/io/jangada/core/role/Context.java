package io.jangada.core.role;

import io.jangada.core.config.RaftConfig;
import io.jangada.core.election.ElectionTimer;
import io.jangada.core.event.Effects;
import io.jangada.core.event.Event;
import io.jangada.core.event.Recovered;
import io.jangada.core.internal.Invariants;
import io.jangada.core.log.RaftLog;
import io.jangada.core.log.WriteStream;
import io.jangada.core.membership.Epochs;
import io.jangada.core.membership.GroupRelation;
import io.jangada.core.membership.MembershipLog;
import io.jangada.core.message.Message;
import io.jangada.core.message.PreVoteRequest;
import io.jangada.core.message.RepairResponse;
import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipCodec;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.core.repair.LogDamage;
import io.jangada.core.repair.LogRepair;
import io.jangada.core.replication.ForwardedRequests;
import io.jangada.core.snapshot.LogCompaction;
import io.jangada.core.snapshot.SnapshotReceiver;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * The state of a node that outlives its roles: configuration, term and vote, log and membership. During a step, also
 * the current time and the effects of the step.
 */
final class Context {
    /** A draining node stands for election after all others, which wait for at most two turns. */
    private static final int DRAINING_TURNS = 3;

    RaftConfig config;
    final RaftLog log;
    final WriteStream writes;
    final ElectionTimer timer;
    final ForwardedRequests forwarded;
    final SnapshotReceiver snapshotReceiver;
    final MembershipLog memberships;
    final LogDamage damage;
    final LogRepair repair;
    final EntryFetch fetch = new EntryFetch(this);
    final PeerIncarnations incarnations;
    final PeerHistories histories;
    final Replicas replicas = new Replicas(this);
    final DiskMonitor disk;
    final FollowerLease followerLease;
    /** The nodes whose hosts want no leadership. */
    Set<NodeId> draining = Set.of();

    /** True if the caller reports contacts, so that a steady group sends no heartbeats. */
    boolean hasContacts;

    /** The timeouts by which this node stands for election later than others, and their inputs. */
    private record Turns(Membership membership, Set<NodeId> draining, int count) {}

    private Turns turns = new Turns(Membership.NONE, draining, 0);

    private record Others(Membership membership, List<NodeId> nodes) {}

    private Others others = new Others(Membership.NONE, List.of());

    private HardState hardState;
    private boolean stopped;
    /** The end of the log with which this node has rejected a candidate of another history; null if it has not. */
    private @Nullable LogPosition rejectedWith;

    /** The time and the effects of the current step. */
    private long nowNanos;

    private Effects out = new Effects();

    Context(RaftConfig config, Recovered recovered, long seed, long nowNanos, boolean witness) {
        this.config = config;
        Recovered usable = LogDamage.usable(recovered);
        this.log = new RaftLog(usable, config.limits().maxTailBytes(), witness);
        this.writes = new WriteStream(log);
        this.timer = new ElectionTimer(config.timing(), new SplittableRandom(seed));
        this.snapshotReceiver = new SnapshotReceiver(config.self(), log, writes, this::install);
        // If a snapshot has replaced the log, the memberships in the log are outdated.
        this.memberships = new MembershipLog(
                MembershipLog.base(recovered.snapshot(), config.membership()),
                log.startBase() == null ? usable.log().memberships() : List.of());
        this.damage = new LogDamage(config, recovered, log, writes, memberships);
        damage.removeUnfinishedWrite();
        this.repair = new LogRepair(config, log, damage, nowNanos);
        this.hardState = recovered.log().hardState();
        if (log.lastTerm() > hardState.term()) {
            // The node crashed after it had stored a snapshot of a new term, and before it had stored the term. It has
            // not voted in that term.
            update(new HardState(log.lastTerm(), NodeId.NONE));
        }
        this.forwarded = new ForwardedRequests(hardState.term());
        this.incarnations = new PeerIncarnations();
        this.histories = new PeerHistories(this, recovered.log().memberships());
        long patienceNanos = 2 * config.timing().electionTimeoutMaxNanos();
        this.disk = new DiskMonitor(writes, new DiskSpace(config.freesSpace(), patienceNanos), patienceNanos, nowNanos);
        this.followerLease = new FollowerLease(config, nowNanos);
        this.nowNanos = nowNanos;
        if (isOfWrongKind()) {
            throw new IllegalArgumentException(wrongKind());
        }
    }

    /** Changes the settings. The length of a lease stays the same. */
    void reconfigure(Event.Reconfigure event) {
        config = config.reconfigured(event.timing(), event.snapshots());
        timer.setTiming(config.timing());
        repair.setConfig(config);
        disk.setPatienceNanos(2 * config.timing().electionTimeoutMaxNanos());
    }

    void beginStep(long now, Effects effects) {
        nowNanos = now;
        out = effects;
        disk.observe(now);
    }

    void endStep() {
        repair.sendRequests(term(), now(), out());
        writes.flush(out());
    }

    NodeId self() {
        return config.self();
    }

    long now() {
        return nowNanos;
    }

    Effects out() {
        return out;
    }

    // Messages

    /** Sends a message when the current term and vote are durable. */
    void sendAfterTerm(Message message) {
        out().promise(message, writes.hardStateSequence());
    }

    /** Sends a message when all changes so far are durable, including those of the current step. */
    void sendAfterWrites(Message message) {
        out().promise(message, writes.latestSequence());
    }

    void requestPreVote(NodeId voter) {
        out().send(new PreVoteRequest(self(), voter, term() + 1, log.lastIndex(), log.lastTerm()));
    }

    // Term and vote

    long term() {
        return hardState.term();
    }

    HardState hardState() {
        return hardState;
    }

    /** Returns the term of the next election. The first one after a recovery or a start from a backup skips terms. */
    long electionTerm() {
        MembershipAt latest = memberships.latest();
        long identity = latest.membership().identity();
        boolean recovered = false;
        // Each repetition of a recovery appends another membership to the end of the log.
        for (long index = log.lastIndex(); index > 0 && memberships.at(index).index() == index; index--) {
            long before = memberships.at(index - 1).membership().identity();
            recovered |= GroupRelation.between(before, identity) == GroupRelation.SUCCESSOR;
        }
        // Only a backup gives an identity to a membership without an entry.
        boolean restored = latest.index() == 0
                && identity != 0
                && log.lastIndex() > 0
                && log.lastIndex() == log.snapshotIndex()
                && hardState.equals(new HardState(log.lastTerm(), NodeId.NONE));
        return Math.max(term() + 1, recovered || restored ? log.lastTerm() + Epochs.skippedTerms(log.lastTerm()) : 0);
    }

    /** Returns whether the group was recovered or restored, and this node has not entered the new epoch. */
    boolean awaitsEpoch() {
        return Epochs.awaits(snapshotTerm(), log.lastTerm());
    }

    /** Like {@link #awaitsEpoch}, but also before this node has an entry of its current term. */
    boolean termAwaitsEpoch() {
        return Epochs.awaits(snapshotTerm(), term());
    }

    private long snapshotTerm() {
        SnapshotMeta snapshot = log.snapshot();
        return snapshot == null ? log.termAt(log.baseIndex()) : snapshot.term();
    }

    /** Moves to a higher term, in which this node has not voted. */
    void adoptTerm(long term) {
        if (term <= hardState.term()) {
            throw Invariants.violated("term " + term + " is not higher than the current term " + hardState.term());
        }
        update(new HardState(term, NodeId.NONE));
    }

    /** Gives the single vote of this node in the current term. */
    void vote(NodeId candidate) {
        if (!hardState.votedFor().isNone() && !hardState.votedFor().equals(candidate)) {
            throw Invariants.violated("second vote in term " + hardState.term() + ": for " + candidate + " after "
                    + hardState.votedFor());
        }
        if (hardState.votedFor().isNone()) {
            update(new HardState(hardState.term(), candidate));
        }
    }

    private void update(HardState state) {
        hardState = state;
        writes.hardState(state);
    }

    // Log

    void append(Entry entry) {
        if (damage.removeAfterGaps()) {
            membershipChanged();
        }
        appendUnchecked(entry);
    }

    /** Appends an entry. A membership is in force from now on. */
    private void appendUnchecked(Entry entry) {
        writes.append(entry);
        if (entry.type() == EntryType.MEMBERSHIP) {
            memberships.append(new MembershipAt(entry.index(), MembershipCodec.decode(entry.payload())));
            histories.appended(memberships.latest());
            membershipChanged();
        }
    }

    /** Removes all entries after this index. If a membership is among them, the previous one is in force again. */
    void truncateAfter(long index) {
        if (damage.removeAfterGaps()) {
            membershipChanged();
        }
        writes.truncateAfter(index);
        damage.writeAcknowledged();
        if (memberships.truncateAfter(index)) {
            membershipChanged();
        }
    }

    /** Records that the disk has completed all writes up to this batch. */
    void persisted(long sequence) {
        if (writes.persisted(sequence)) {
            disk.observe(nowNanos);
            damage.clearIfRegained();
            if (damage.removeUnfinishedWrite()) {
                membershipChanged();
            }
        }
    }

    /** Records a snapshot that this node has taken of its own state. */
    void snapshotTaken(SnapshotMeta snapshot, long largeBefore) {
        LogCompaction.snapshotTaken(snapshot, largeBefore, config.snapshots(), log);
        memberships.compactTo(log.snapshotIndex());
        releaseTrailingEntries();
    }

    /**
     * Lets the log remove all entries that the snapshot covers, if the disk is nearly full. They only save a slow
     * follower the transfer of a snapshot, and without commands no later snapshot would remove them.
     */
    boolean releaseTrailingEntries() {
        boolean releases =
                !disk.space().isAmple() && !log.isOfWitness() && log.snapshotIndex() <= log.applicableIndex();
        if (releases) {
            log.setCompactableIndex(log.snapshotIndex());
        }
        return releases;
    }

    /** Compacts the log of a witness up to the snapshot of a leader. See {@link WitnessCompaction}. */
    void compactIfWitness() {
        if (log.isOfWitness()) {
            writes.compactTo(Math.min(log.snapshotIndex(), log.applicableIndex()));
            memberships.compactTo(log.baseIndex());
        }
    }

    /** Replaces the log and the state machine by a snapshot of a leader. */
    void install(SnapshotMeta snapshot) {
        damage.resetTo(snapshot);
        out().install(snapshot);
        membershipChanged();
    }

    /** Fills the first gap of a damaged log with entries of another member. */
    void repair(RepairResponse response) {
        repair.accept(response, now()).forEach(this::appendUnchecked);
        if (damage.continueAfterFilledGap()) {
            membershipChanged();
        }
    }

    /** Returns whether an entry of the current term is committed. Only then is the commit index up to date (§8). */
    boolean hasCommittedInTerm() {
        return log.termAt(log.commitIndex()) == term();
    }

    // Membership

    /** Returns the membership in force. */
    Membership membership() {
        return memberships.current();
    }

    /** Returns all other members, including learners. */
    List<NodeId> others() {
        Membership current = membership();
        if (!others.membership.equals(current)) {
            List<NodeId> nodes = new ArrayList<>(current.members());
            nodes.remove(self());
            others = new Others(current, List.copyOf(nodes));
        }
        return others.nodes;
    }

    /** Returns the time after which a steady group counts a message as lost. */
    long lossNanos() {
        return config.timing().heartbeatIntervalNanos() + config.timing().electionTimeoutMinNanos() / 2;
    }

    boolean isOnlyVoter() {
        Membership current = membership();
        return current.voters().equals(List.of(self())) && !current.isJoint();
    }

    private void membershipChanged() {
        MembershipAt latest = memberships.latest();
        if (latest.membership().isNone()) {
            return;
        }
        out().membership(latest);
        long incarnation = config.options().incarnation();
        if (PeerIncarnations.differs(latest.membership(), self(), incarnation)
                && !replicas.meansEarlierSelf(latest.membership())) {
            stop("Cannot run node " + self()
                    + " with this data folder: the group knows another incarnation of the node,"
                    + " so the disk was wiped or exchanged. Votes and entries that the node had acknowledged are lost."
                    + " Remove the member from the group, then add a new one. A single node needs a new ID and an"
                    + " empty folder for that; a group on a RaftHost needs RaftHost.remove and join()");
        } else if (isOfWrongKind()) {
            stop(wrongKind());
        }
    }

    /** Returns whether this node and the membership disagree on whether it is a witness. */
    private boolean isOfWrongKind() {
        return membership().isMember(self())
                && !replicas.meansEarlierSelf(membership())
                && membership().infoOf(self()).isWitness() != log.isOfWitness();
    }

    private String wrongKind() {
        return "Cannot run node " + self()
                + (log.isOfWitness()
                        ? " as a witness: the membership has it as a full member. Start it with a state machine, or"
                                + " add a new node with MemberInfo.witnessAt"
                        : " with a state machine: the membership has it as a witness. Start it with new Witness<>()");
    }

    /** Stops this node. The reason tells the user what to do. */
    void stop(String reason) {
        stopped = true;
        out().stop(reason);
    }

    /** Returns whether this node must not take part in the group, because its data folder is not the right one. */
    boolean isStopped() {
        return stopped;
    }

    // Elections

    /**
     * Returns the priority of a member. A peer on a draining host should not lead. This node keeps its own priority,
     * because its host chooses the successor.
     */
    int priorityOf(NodeId node) {
        int priority = membership().infoOf(node).priority();
        return draining.contains(node) && !node.equals(self()) ? Math.min(priority, MemberInfo.NEVER_LEADS) : priority;
    }

    /**
     * Returns whether this node may start an election now. Its priority does not matter: it may have the longest log.
     */
    boolean mayStartElection() {
        return (isVoterIn(membership()) || isNeededAsCandidate() || blocksCandidate()) && !disk.hangs(now());
    }

    private boolean isVoterIn(Membership membership) {
        return membership.isVoter(self()) && !replicas.meansEarlierSelf(membership);
    }

    /**
     * Returns whether an uncommitted entry has removed this node from the voters. It may be the only node with that
     * entry. Then no other node can win an election, so this one must start one, without a vote of its own (thesis
     * §4.2.2).
     */
    private boolean isNeededAsCandidate() {
        return memberships.latest().index() > log.commitIndex() && isVoterIn(memberships.previous());
    }

    /** Records that a pre-candidate whose log ends at this position counts this node as a voter. */
    void askedForVote(LogPosition candidate) {
        boolean diverges = log.last().isAfter(candidate) && !log.matches(candidate.index(), candidate.term());
        if (diverges && !membership().isVoter(self()) && !membership().isNone()) {
            rejectedWith = log.last();
        }
    }

    /**
     * Returns whether this node is a voter only in an entry of a deposed leader. A candidate with that entry needs the
     * vote of this node, which has a later log and must reject it. If no voter has that later log, no other node can
     * win, so this one must start an election, without a vote of its own.
     */
    private boolean blocksCandidate() {
        return rejectedWith != null && rejectedWith.equals(log.last()) && log.lastIndex() > log.commitIndex();
    }

    /**
     * Draws an election timeout. It is longer if another voter has a higher priority, so that that one comes first. A
     * member that should not lead also comes after the voters that wait for this reason.
     */
    long electionTimeoutNanos() {
        if (!turns.membership.equals(membership()) || !turns.draining.equals(draining)) {
            turns = new Turns(membership(), draining, countTurns());
        }
        return timer.electionTimeoutNanos() + turns.count * config.timing().electionTimeoutMinNanos();
    }

    /** Returns the upper limit of {@link #electionTimeoutNanos} for any member. */
    long longestTimeoutNanos() {
        return config.timing().electionTimeoutMaxNanos()
                + DRAINING_TURNS * config.timing().electionTimeoutMinNanos();
    }

    private int countTurns() {
        Membership current = membership();
        int own = current.infoOf(self()).priority();
        int lowestAbove = Integer.MAX_VALUE;
        int highest = own;
        for (NodeId voter : current.voters()) {
            int priority = priorityOf(voter);
            lowestAbove = priority > own ? Math.min(lowestAbove, priority) : lowestAbove;
            highest = Math.max(highest, priority);
        }
        int count = highest == own ? 0 : own < 0 && lowestAbove < highest ? 2 : 1;
        return draining.contains(self()) && !isOnlyVoter() ? DRAINING_TURNS : count;
    }

    /**
     * Draws the election timeout after the start of the node.
     *
     * <ul>
     *   <li>With leases, the node waits at least as long as a lease lasts that it may have confirmed before the start.
     *       This holds for an only voter too: the previous leader may have removed itself and still use its lease.
     *   <li>Without leases, an only voter does not wait.
     *   <li>Without leases, {@code earlyStart} omits the fixed part of the timeout.
     * </ul>
     */
    long firstElectionTimeoutNanos() {
        boolean leases = config.options().leaseReads();
        if (isOnlyVoter()) {
            return leases ? config.timing().electionTimeoutMinNanos() : 0;
        }
        long timeout = electionTimeoutNanos();
        boolean early = config.options().earlyStart() && !leases;
        return early ? timeout - config.timing().electionTimeoutMinNanos() : timeout;
    }
}
