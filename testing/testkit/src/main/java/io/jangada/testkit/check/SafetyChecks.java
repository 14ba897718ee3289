package io.jangada.testkit.check;

import io.jangada.core.RaftStatus;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.CommitNotice;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.Message;
import io.jangada.core.message.PreVoteRequest;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.message.VoteRequest;
import io.jangada.core.message.VoteResponse;
import io.jangada.core.model.Entry;
import io.jangada.core.model.LogBase;
import io.jangada.core.model.LogState;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.core.step.WriteBatch;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs all checkers of a cluster. The simulator reports each event and then reads {@link #violation}.
 *
 * <p>Violations are kept instead of thrown, because some reports come from inside the code under test, which would
 * treat an exception as its own failure. Only the first one is kept. Not thread-safe: the checkers need all events in
 * one order.
 */
public final class SafetyChecks {
    private final Map<NodeId, LogMirror> disks = new LinkedHashMap<>();
    private final List<LogMirror> lostDisks = new ArrayList<>();
    private final ElectionSafety electionSafety = new ElectionSafety();
    private final OneVotePerTerm oneVotePerTerm = new OneVotePerTerm();
    private final PromiseDurability promiseDurability = new PromiseDurability();
    private final LogMatching logMatching = new LogMatching();
    private final CommittedLedger ledger = new CommittedLedger();
    private final FollowerCommits followerCommits = new FollowerCommits();
    private final StateMachineSafety stateMachineSafety = new StateMachineSafety();
    private final MonotonicProgress monotonicProgress = new MonotonicProgress();
    private final ClientPromises clientPromises = new ClientPromises();
    private final SessionOrder sessionOrder = new SessionOrder(this::committedTerm);
    private final MembershipSafety memberships;
    private final SnapshotSafety snapshotSafety = new SnapshotSafety();
    private final FreshReads freshReads = new FreshReads();
    private final Consumer<SafetyViolation> listener;
    private @Nullable SafetyViolation violation;

    /** Creates the checkers for a group that starts with this membership. Other nodes may join later. */
    public SafetyChecks(Membership membership) {
        this(membership, found -> {});
    }

    /** Creates checkers that also pass their first violation to a listener. */
    public SafetyChecks(Membership membership, Consumer<SafetyViolation> listener) {
        this.memberships = new MembershipSafety(membership);
        this.listener = listener;
    }

    /** Returns the first violation; null if there is none. */
    public @Nullable SafetyViolation violation() {
        return violation;
    }

    /** Reports a violation that another check has found. */
    public void report(SafetyViolation found) {
        if (violation == null) {
            violation = found;
            listener.accept(found);
        }
    }

    /** Runs a check and keeps the violation that it throws. */
    public void check(Runnable report) {
        if (violation != null) {
            return;
        }
        try {
            report.run();
        } catch (SafetyViolation found) {
            report(found);
        }
    }

    private LogMirror disk(NodeId node) {
        return disks.computeIfAbsent(node, LogMirror::new);
    }

    /** Records the start of a node, with the log on its disk and the intact entries after log gaps, in order. */
    public void started(
            NodeId node, LogState state, List<Entry> log, List<Entry> salvage, @Nullable SnapshotMeta snapshot) {
        check(() -> {
            LogMirror before = disk(node).durableCopy();
            boolean lost = disk(node).recovered(state, log, salvage, ledger);
            snapshotSafety.started(node, snapshot, state);
            if (snapshot != null) {
                // The store may have finished a snapshot without reporting it: the crash came after the last step.
                snapshotSafety.stored(node, snapshot, ledger, memberships);
            }
            if (snapshotSafety.lacksBeginning(node)) {
                disk(node).allowReset();
            }
            if (lost || snapshotSafety.lacksBeginning(node)) {
                // The entries that the node acknowledged before still count, as if it were only stopped.
                lostDisks.add(before);
            }
            monotonicProgress.started(node, state.hardState().term());
            memberships.started(node);
            freshReads.started(node);
            followerCommits.started(node, lost);
        });
    }

    /** Records that a node has lost its disk. Its earlier votes and acknowledgements still count. */
    public void wiped(NodeId node) {
        lostDisks.add(disk(node));
        disks.put(node, new LogMirror(node));
        snapshotSafety.wiped(node);
    }

    /** Records that the group has added a {@link #wiped} node as a new member, which has its own vote in each term. */
    public void joinedAgain(NodeId node) {
        oneVotePerTerm.replaced(node);
    }

    /** Permits this node to lose snapshots: its disk may be damaged. */
    public void snapshotsMayHaveDecayed(NodeId node) {
        snapshotSafety.mayHaveDecayed(node);
    }

    private void begins(LogMirror disk, LogBase base, long term) {
        if (base.reset() && snapshotSafety.lacksBeginning(disk.node())) {
            // The node has reported that the start of its log is lost, so it may replace the rest.
            ledger.begins(disk, base.index(), base.term());
            snapshotSafety.logReset(disk.node());
        } else {
            ledger.begins(disk, base, term);
        }
        snapshotSafety.begins(disk.node(), base);
        // A witness that has lost entries cannot supply them in any case.
        if (base.index() > disk.base()
                && lostDisks.stream().noneMatch(lost -> lost.node().equals(disk.node()))) {
            Slot slot = ledger.line(base.index()).slot();
            WitnessRetention.compacts(disk.node(), base.index(), slot, currentMembership(), allDisks());
        }
    }

    /** Returns all disks. The acknowledged entries of a lost disk still count, as if its node were only stopped. */
    private List<LogMirror> allDisks() {
        List<LogMirror> all = new ArrayList<>(disks.values());
        all.addAll(lostDisks);
        return all;
    }

    /** Records a batch that a node hands to its disk. Call this before the disk receives it. */
    public void writes(NodeId node, WriteBatch batch) {
        check(() -> {
            LogMirror disk = disk(node);
            LogBase base = batch.base();
            long term = disk.termWith(batch);
            if (base != null) {
                begins(disk, base, term);
            }
            if (batch.truncates() && !snapshotSafety.lacksBeginning(node)) {
                ledger.truncated(disk, batch.truncateAfter(), term);
            }
            disk.write(batch);
            for (Entry entry : batch.entries()) {
                logMatching.written(entry.index(), disk.written(entry.index()), disk.writtenTerm(entry.index() - 1));
                memberships.written(entry);
                restores().written(entry);
                sessionOrder.written(entry);
            }
        });
    }

    /** Records that a node's disk has made all writes durable. */
    public void synced(NodeId node) {
        check(() -> disk(node).sync());
    }

    /** Records that a node has handed a checkpoint to its disk. */
    public void writesCheckpoint(NodeId node) {
        disk(node).checkpoint();
    }

    /** Records that a node's store has made this snapshot durable. */
    public void stored(NodeId node, SnapshotMeta snapshot) {
        check(() -> {
            snapshotSafety.stored(node, snapshot, ledger, memberships);
            monotonicProgress.stored(node, snapshot.index());
        });
    }

    /** Records that a message leaves its sender. */
    public void sent(Message message) {
        check(() -> {
            LogMirror sender = disk(message.from());
            promiseDurability.sent(message, sender);
            if (message instanceof VoteRequest request) {
                oneVotePerTerm.votes(request.from(), request.term(), request.from());
                memberships.asks(request);
            } else if (message instanceof PreVoteRequest request) {
                memberships.asksForPreVote(request);
            } else if (message instanceof VoteResponse response && response.granted()) {
                oneVotePerTerm.votes(response.from(), response.term(), response.to());
            } else if (message instanceof AppendRequest
                    || message instanceof HeartbeatRequest
                    || message instanceof SnapshotRequest
                    || message instanceof CommitNotice) {
                leads(message.from(), message.term());
            }
        });
    }

    /** Records that a message reaches its receiver. */
    public void received(Message message) {
        followerCommits.received(message);
    }

    /** Records the status of a node after a turn of its loop. */
    public void observed(RaftStatus status, long applied) {
        check(() -> {
            monotonicProgress.observed(status, applied);
            RaftStatus before = memberships.shownBy(status.self());
            List<Membership> inForce = memberships.observed(status);
            if (before != null) {
                followerCommits.observed(before, status, disk(status.self()));
            }
            if (status.commitIndex() > ledger.last()) {
                long known = ledger.last();
                ledger.committed(status.commitIndex(), status.term(), allDisks(), inForce);
                for (long index = known + 1; index <= ledger.last(); index++) {
                    memberships.committed(index, ledger.line(index).slot().term());
                    requireOwnMajority(index);
                }
            }
            // A node that has lost the start of its log may use any known membership to find nodes that can help.
            if (!snapshotSafety.lacksBeginning(status.self())) {
                memberships.shown(status);
            }
            if (status.leads()) {
                leads(status.self(), status.term());
                if (before == null || !before.leads() || before.term() != status.term()) {
                    memberships.elected(
                            status, oneVotePerTerm.votersOf(status.self(), status.term()), disk(status.self()));
                }
            }
        });
    }

    /**
     * The next membership follows only after a joint one is committed. So a joint membership needs its own majorities,
     * even if its leader already shows the next one.
     */
    private void requireOwnMajority(long index) {
        MembershipAt latest = memberships.latest();
        if (latest.index() != index || !latest.membership().isJoint()) {
            return;
        }
        Set<NodeId> copies = new HashSet<>();
        for (LogMirror disk : allDisks()) {
            if (disk.hasDurable(index, ledger.line(index).slot())) {
                copies.add(disk.node());
            }
        }
        if (!Majority.of(latest.membership(), copies)) {
            throw new SafetyViolation(
                    "CommittedIsDurable",
                    "the joint membership " + latest + " is committed, but only " + copies + " have it");
        }
    }

    /** Checks a node that reports its removal from the group. */
    public void reportsRemoval(NodeId node) {
        check(() -> memberships.reportsRemoval(node));
    }

    /** Returns whether this membership is committed at its index. */
    public boolean isCommitted(MembershipAt membership) {
        return memberships.committedAt(membership.index()).equals(membership);
    }

    private void leads(NodeId node, long term) {
        if (electionSafety.leads(node, term)) {
            new LeaderCompleteness().elected(disk(node), term, ledger);
        }
    }

    /** Records that a node applies a command. {@code stateDigest} is the digest of its state afterwards. */
    public void applied(NodeId node, Entry entry, long serial, long stateDigest) {
        check(() -> {
            stateMachineSafety.applied(node, entry, ledger);
            clientPromises.applied(node, serial, entry.index());
            stateMachineSafety.state(node, entry.index(), stateDigest);
        });
    }

    /** Records that a node executes a command that is inside the command at this index, as in a session. */
    public void executed(NodeId node, long serial, long index) {
        check(() -> clientPromises.applied(node, serial, index));
        check(() -> sessionOrder.executed(serial, index));
    }

    public SessionOrder sessionOrder() {
        return sessionOrder;
    }

    /** Records the digest of a node's state after an entry that is not a command. */
    public void reached(NodeId node, long index, long stateDigest) {
        check(() -> stateMachineSafety.state(node, index, stateDigest));
    }

    /** Records that a node has replaced its state by a snapshot of this index. {@code stateDigest} is its digest. */
    public void restored(NodeId node, long index, long stateDigest) {
        check(() -> stateMachineSafety.restored(node, index, stateDigest, ledger));
    }

    /** Records that a node's state machine starts with a state of this index from its own storage. */
    public void recovered(NodeId node, long index) {
        monotonicProgress.recovered(node, index);
    }

    /** Records that a query reads a node's state, which has applied {@code lastCommand} and has this digest. */
    public void looked(NodeId node, long lastCommand, long stateDigest) {
        check(() -> {
            stateMachineSafety.seen(node, lastCommand, stateDigest, "in a query at index ");
            freshReads.seen(node, lastCommand);
        });
    }

    /** Records that a client received a result of this index at this time. */
    public void told(long timeNanos, long index) {
        check(() -> freshReads.told(timeNanos, index));
    }

    /** Checks an answer that must include every result that clients had received before {@code sinceNanos}. */
    public void answered(NodeId node, long sinceNanos, long lastCommand) {
        check(() -> freshReads.notOlderThan(node, sinceNanos, lastCommand));
    }

    /** Returns the last entry that is durable on a node. */
    public long lastDurable(NodeId node) {
        return disk(node).lastDurable();
    }

    /** Returns the checker of restores. Call its methods in {@link #check}. */
    public RestorePromises restores() {
        return clientPromises.restores();
    }

    /** Returns the latest term that has had a leader. */
    public long latestLedTerm() {
        return electionSafety.latestTerm();
    }

    /** Checks a read that the leader of {@code term} answers; as {@link ElectionSafety#answersRead}. */
    public void answersRead(NodeId node, long term, long latestTerm) {
        check(() -> ElectionSafety.answersRead(node, term, latestTerm));
    }

    /** Records that a client proposes the command with this serial number. */
    public void proposed(long serial) {
        check(() -> clientPromises.proposed(serial));
    }

    /** Records that a client received a success for this command, with the index of its execution as the result. */
    public void acknowledged(long serial, long index) {
        check(() -> clientPromises.acknowledged(serial, index));
    }

    /** Records that the unknown outcome of this command is final. */
    public void settled(long serial) {
        check(() -> clientPromises.settled(serial));
    }

    /** Records that a client was told that this command had no effect. */
    public void refused(long serial) {
        check(() -> clientPromises.refused(serial));
    }

    /** Checks a membership change that was reported as complete; as {@link MembershipSafety#changed}. */
    public void changed(MembershipChange change, MembershipAt result, long asked) {
        check(() -> memberships.changed(change, result, asked));
    }

    /** Checks the serial numbers that a node's state machine holds at the end of the run. */
    public void ended(NodeId node, Set<Long> serials) {
        check(() -> clientPromises.survived(node, serials));
    }

    /** Returns whether all disks have the latest committed membership. Nodes that wait to join are exempt. */
    public boolean membershipIsKnownToAll() {
        long latest = memberships.latest().index();
        Membership first = memberships.committedAt(0).membership();
        return latest > 0
                && disks.values().stream()
                        .allMatch(disk -> disk.lastDurable() == 0
                                ? !first.isMember(disk.node())
                                : disk.hasDurable(latest, ledger.line(latest).slot()));
    }

    /** Returns the latest committed membership. */
    public MembershipAt membership() {
        return memberships.latest();
    }

    /** Returns the latest committed membership, without the index of its entry. */
    public Membership currentMembership() {
        return memberships.latest().membership();
    }

    /** Returns the number of committed joint memberships. */
    public long jointEntries() {
        return memberships.jointEntries();
    }

    /** Returns the number of committed memberships after the first. */
    public long memberships() {
        return memberships.memberships();
    }

    /** Returns the number of terms that have had a leader. */
    public int elections() {
        return electionSafety.elections();
    }

    /** Returns the index of the last committed entry. */
    public long committed() {
        return ledger.last();
    }

    /** Returns the term of the committed entry at this index; 0 if none is committed there. */
    public long committedTerm(long index) {
        return index < 1 || index > ledger.last()
                ? 0
                : ledger.line(index).slot().term();
    }

    /** Returns the number of commands that were acknowledged to clients. */
    public long acknowledgements() {
        return clientPromises.acknowledgements();
    }
}
