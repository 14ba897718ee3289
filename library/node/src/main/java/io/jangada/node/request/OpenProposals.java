package io.jangada.node.request;

import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.api.error.OverloadedException;
import io.jangada.api.error.RaftException;
import io.jangada.core.RaftStatus;
import io.jangada.core.event.Effects;
import io.jangada.core.event.Proposal;
import io.jangada.core.event.Refusal;
import io.jangada.core.internal.Invariants;
import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.core.replication.Origins;
import io.jangada.node.NodeConfig;
import io.jangada.node.memory.GroupMemory;
import io.jangada.node.request.Request.Propose.State;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import java.util.zip.CRC32C;

/**
 * The commands that clients of this node have proposed and that have not been passed to the applier yet.
 *
 * <p>They take effect in the order of their calls, or fail. A command that no leader accepts had no effect, so it is
 * held in its place in the {@link CommandQueue}. The leader then rejects the later ones too.
 *
 * <p>Only the leader of the term of a submission can append it. So when an entry of a later term is committed, the
 * command either precedes that entry or will never be committed. In the second case it is submitted again. This node
 * recognizes the entry by the leader's answer or by its {@linkplain Entry#origin origin}, never by its bytes alone.
 */
public final class OpenProposals<R> extends RequestTable<Request.Propose<R>> {
    private final CommandQueue<R> queue = new CommandQueue<>();
    private final Map<LogPosition, Request.Propose<R>> byPosition = new HashMap<>();

    /** The commands in flight that were submitted in an earlier term, in the order of submission. */
    private final Set<Request.Propose<R>> undecided = new LinkedHashSet<>();

    private final NodeId self;
    private final AtomicInteger size = new AtomicInteger();
    private final AtomicLong weight = new AtomicLong();
    private final boolean holdUntilLeader;
    /** The term of the last entry that has been passed to the applier. */
    private long committedTerm;

    /** True while all commands are held, so that none overtakes an undecided one. */
    private boolean paused;

    private final LongSupplier ids;
    private final LongSupplier barrierTerm;
    /** The limit for forwarded commands without an answer. They must fit into the queue of the transport. */
    private final long windowWeight;

    private long unansweredWeight;
    private long lastSubmittedId;
    /** The {@code firstId} of the latest committed command. */
    private long lastCommittedId;

    /** True if the leader of the current term has rejected a repeated command. */
    private boolean rejected;

    OpenProposals(NodeConfig config, long firstId, LongSupplier ids, LongSupplier barrierTerm) {
        this.ids = ids;
        this.barrierTerm = barrierTerm;
        this.windowWeight = config.raft().limits().maxInflightBytes() / 2;
        this.lastSubmittedId = firstId - 1;
        this.lastCommittedId = firstId - 1;
        this.holdUntilLeader = config.raft().options().forwardProposals();
        this.self = config.raft().self();
        configure(config);
    }

    /** Returns the number of commands. Thread-safe. */
    @Override
    public int size() {
        return size.get();
    }

    /** Returns the memory of the commands. Thread-safe. */
    public long memoryBytes() {
        return weight() + (long) size() * GroupMemory.REQUEST_BYTES;
    }

    /** Returns the weight of their entries. Thread-safe. */
    public long weight() {
        return weight.get();
    }

    /** Publishes a change of the open commands. Only the loop writes, so it needs no atomic update. */
    private void changed(long addedWeight) {
        size.setRelease(open.size());
        weight.setRelease(weight.getPlain() + addedWeight);
    }

    public void add(long id, Request.Propose<R> proposal) {
        proposal.firstId = id;
        put(id, proposal);
        queue.add(proposal);
        changed(proposal.weight);
    }

    /** Removes an open command, before its last transition. */
    private void remove(Request.Propose<R> proposal) {
        open.remove(proposal.id);
        changed(-proposal.weight);
        leavesFlight(proposal);
        queue.remove(proposal);
    }

    private void leavesFlight(Request.Propose<R> proposal) {
        answered(proposal);
        if (!undecided.isEmpty()) {
            undecided.remove(proposal);
        }
    }

    private void answered(Request.Propose<R> proposal) {
        unansweredWeight -= proposal.isUnanswered() ? proposal.weight : 0;
    }

    public boolean hasNext(RaftStatus status) {
        return queue.next() != null
                && !paused
                && !status.leader().isNone()
                && (status.leads() || unansweredWeight < windowWeight);
    }

    /** Returns the commands that can be submitted, in their order and with rising ids, and marks them as submitted. */
    public List<Proposal> takeNext(RaftStatus status, long nowNanos, Consumer<byte[]> beforeFirstSubmission) {
        if (!hasNext(status)) {
            return List.of();
        }
        List<Proposal> proposals = new ArrayList<>();
        Object unit = null;
        for (Request.Propose<R> next = queue.next();
                next != null && (next.continuesUnit || hasNext(status));
                next = queue.next()) {
            if (next.continuesUnit && next.unit != unit) {
                // The start of the unit can be in the log, so other commands would come between its parts.
                fail(next, new NotLeaderException(status.leader()));
                continue;
            }
            if (next.id - lastSubmittedId <= 0) {
                put(ids.getAsLong(), next);
            }
            if (next.term == 0) {
                beforeFirstSubmission.accept(next.command());
            }
            lastSubmittedId = next.id;
            unit = next.unit;
            queue.submit(next, status.term(), nowNanos);
            unansweredWeight += next.weight;
            proposals.add(new Proposal(next.id, next.command()));
        }
        return proposals;
    }

    /** Returns the id of the latest submitted command if it awaits an answer in this term, and otherwise 0. */
    public long lastUnansweredId(long inTerm) {
        Request.Propose<R> last = queue.lastSubmitted();
        return last != null && last.isUnanswered() && last.term == inTerm ? last.id : 0;
    }

    /** Returns whether the current leader has rejected a repeated command, since the previous call. */
    public boolean pollRejection() {
        boolean any = rejected;
        rejected = false;
        return any;
    }

    /** Returns the term of the last entry that has been passed to the applier. */
    public long committedTerm() {
        return committedTerm;
    }

    /** Returns the unanswered commands of this term after the last appended one, in their order. */
    public List<Proposal> unanswered(long inTerm) {
        List<Proposal> unanswered = new ArrayList<>();
        for (Request.Propose<R> next = queue.lastSubmitted();
                next != null && !next.is(State.APPENDED);
                next = queue.before(next)) {
            if (next.isUnanswered() && next.term == inTerm) {
                unanswered.add(new Proposal(next.id, next.command()));
            }
        }
        Collections.reverse(unanswered);
        return unanswered;
    }

    /** Returns whether a command is open that arrived before the request with this id. */
    boolean anyBefore(long id) {
        Request.Propose<R> first = queue.first();
        return first != null && first.firstId - id < 0;
    }

    /** Returns whether this command must be in the same message as the previous one. */
    public boolean continuesUnit(long id) {
        Request.Propose<R> proposal = open.get(id);
        return proposal != null && proposal.continuesUnit;
    }

    /**
     * Records that a leader has appended a command to its log.
     *
     * @param passedTo the last index that has been passed to the applier
     */
    public void appended(Effects.Appended position, long passedTo) {
        Request.Propose<R> proposal = open.get(position.requestId());
        if (proposal == null || !proposal.isUnanswered()) {
            return;
        }
        if (position.index() > passedTo) {
            answered(proposal);
            proposal.bindIf(barrierTerm.getAsLong());
            proposal.appendedAt(position.index(), position.term());
            byPosition.put(positionOf(proposal), proposal);
        } else if (proposal.is(State.IN_DOUBT)) {
            fail(
                    proposal,
                    new OutcomeUnknownException("the leader's answer arrived after this node had applied index "
                            + position.index() + ", so the result of the command is not known"));
        }
    }

    private static LogPosition positionOf(Request.Propose<?> proposal) {
        return new LogPosition(proposal.index, proposal.entryTerm);
    }

    /** Looks for the unanswered commands among new entries of the log. */
    public void written(List<Entry> entries, long passedTo) {
        if (open.size() == byPosition.size()) {
            return;
        }
        Set<Long> withoutOrigin = new HashSet<>();
        for (Entry entry : entries) {
            if (entry.origin() != 0) {
                Request.Propose<R> own = open.get(Origins.requestId(self, entry.origin()));
                if (own != null
                        && own.isUnanswered()
                        && own.term == entry.term()
                        && Arrays.equals(own.command(), entry.payload())) {
                    appended(new Effects.Appended(own.id, entry.index(), entry.term()), passedTo);
                }
            } else if (entry.type() == EntryType.COMMAND
                    && !byPosition.containsKey(new LogPosition(entry.index(), entry.term()))) {
                withoutOrigin.add(checksumOf(entry.payload()) + entry.term());
            }
        }
        if (!withoutOrigin.isEmpty()) {
            open.values().stream().filter(proposal -> proposal.is(State.SENT)).forEach(proposal -> {
                proposal.checksum = proposal.checksum == 0 ? checksumOf(proposal.command()) : proposal.checksum;
                if (withoutOrigin.contains(proposal.checksum + proposal.term)) {
                    proposal.doubted();
                }
            });
        }
    }

    private static int checksumOf(byte[] command) {
        CRC32C crc = new CRC32C();
        crc.update(command);
        return (int) crc.getValue();
    }

    /**
     * Removes and returns the commands among newly committed entries, in their order.
     *
     * @param terms returns the term of an entry, or 0 if it is compacted
     */
    public List<Request.Propose<R>> takeCommitted(long fromIndex, long toIndex, LongUnaryOperator terms) {
        commitTerm(terms.applyAsLong(toIndex));
        List<Request.Propose<R>> committed = byPosition.isEmpty() ? List.of() : new ArrayList<>(1);
        for (long index = fromIndex; index <= toIndex && !byPosition.isEmpty(); index++) {
            long term = terms.applyAsLong(index);
            if (term == 0) {
                throw Invariants.violated("entry " + index + " is compacted before it is applied");
            }
            Request.Propose<R> proposal = byPosition.remove(new LogPosition(index, term));
            if (proposal != null) {
                Invariants.require(proposal.firstId - lastCommittedId > 0, "a command has overtaken an earlier one");
                remove(proposal);
                proposal.committed();
                lastCommittedId = proposal.firstId;
                committed.add(proposal);
            }
        }
        return committed;
    }

    /** The terms in a log never fall (§5.3). The term of a compacted entry is 0. */
    private void commitTerm(long term) {
        Invariants.require(term >= committedTerm || term == 0, "the term of the committed entries has fallen");
        committedTerm = term;
    }

    /** An entry before the start of an epoch can have a higher term than commands that are committed after it. */
    public void ignoreCommittedTerm() {
        committedTerm = 0;
    }

    /** Handles a snapshot that replaces entries. It does not show their commands or results. */
    public void coveredBySnapshot(SnapshotMeta snapshot) {
        commitTerm(snapshot.term());
        for (Request.Propose<R> proposal : List.copyOf(open.values())) {
            if (proposal.isUnanswered() && proposal.term <= snapshot.term()) {
                proposal.doubted();
            } else if (proposal.is(State.APPENDED) && proposal.index <= snapshot.index()) {
                fail(
                        proposal,
                        new OutcomeUnknownException("the command was appended at index " + proposal.index
                                + ", and this node received a snapshot up to index " + snapshot.index()
                                + " instead of the entries, so the result is not known"));
            }
        }
    }

    public void refused(Effects.Refused refused, long nowNanos) {
        Request.Propose<R> proposal = open.get(refused.requestId());
        if (proposal == null || !proposal.isUnanswered()) {
            return;
        }
        // NOT_NOW: the leader transfers its leadership. The next leader follows soon, so the command waits for it even
        // if this node does not forward.
        if (refused.reason() == Refusal.NOT_NOW || (refused.reason() == Refusal.NOT_LEADER && holdUntilLeader)) {
            // A first rejection needs no pause, because the network may only have swapped two messages.
            rejected |= proposal.id != proposal.firstId && !undecided.contains(proposal);
            leavesFlight(proposal);
            proposal.rejected(nowNanos);
            queue.held();
        } else {
            fail(proposal, RequestErrors.of(refused));
        }
    }

    /** Handles a change of term, role or leader. */
    void leadershipChanged(RaftStatus status) {
        rejected = false;
        for (Request.Propose<R> proposal : List.copyOf(open.values())) {
            if (proposal.is(State.HELD) && proposal.hasLostItsTerm(status)) {
                fail(proposal, new NotLeaderException(status.leader()));
            } else if (proposal.isInFlight() && proposal.term < status.term()) {
                undecided.add(proposal);
                paused |= !proposal.hasReportedPosition();
            }
        }
    }

    public boolean isPaused() {
        return paused;
    }

    /** Returns whether commands wait for {@link #decide}. */
    public boolean awaitsDecision() {
        return paused || !undecided.isEmpty();
    }

    /** Fails the commands of earlier terms, so that their clients can use a node whose disk works. */
    public void diskHangs() {
        List.copyOf(undecided)
                .forEach(proposal -> fail(
                        proposal,
                        new OutcomeUnknownException(
                                "the leader has changed, and the disk of this node hangs; the command may take"
                                        + " effect")));
    }

    /** Holds or fails the commands that will never be committed. */
    public void decide(RaftStatus status, long nowNanos) {
        while (!undecided.isEmpty()) {
            Request.Propose<R> oldest = undecided.iterator().next();
            if (oldest.term >= committedTerm) {
                return;
            }
            if (oldest.is(State.IN_DOUBT)) {
                fail(
                        oldest,
                        new OutcomeUnknownException(
                                "the leader of term " + oldest.term + " did not answer, and this node received an equal"
                                        + " command of unknown origin, or a snapshot; the"
                                        + " command may have taken effect"));
            } else if (oldest.hasReportedPosition()
                    || oldest.boundTerm != 0
                    || (oldest.unit != null && oldest.is(State.APPENDED))) {
                fail(oldest, new NotLeaderException(status.leader()));
            } else {
                leavesFlight(oldest);
                byPosition.remove(positionOf(oldest));
                oldest.lost(nowNanos);
                queue.held();
            }
        }
        paused = false;
    }

    @Override
    boolean review(Request.Propose<R> proposal, RaftStatus status, long nowNanos) {
        boolean waited = nowNanos - proposal.changedAtNanos >= retryNanos;
        if (waited && proposal.isInFlight() && RequestErrors.hasLeft(status)) {
            fail(proposal, leftError(proposal));
        }
        return false;
    }

    @Override
    RaftException overdue(Request.Propose<R> proposal, RaftStatus status) {
        if (proposal.is(State.HELD) && !status.leader().isNone() && unansweredWeight >= windowWeight) {
            return new OverloadedException("the command has waited for earlier ones on the link to the leader. Send"
                    + " less, or raise the timeout");
        }
        return proposal.is(State.HELD)
                ? RequestErrors.noLeader(status)
                : new OutcomeUnknownException(
                        "this node did not apply the command in time; it may still take effect later");
    }

    @Override
    RaftException stopped(Request.Propose<R> proposal, Supplier<RaftException> notSubmitted) {
        return proposal.is(State.HELD) ? notSubmitted.get() : leftError(proposal);
    }

    @Override
    void fail(Request.Propose<R> proposal, RaftException why) {
        // The callback of an earlier command can close a node without threads, which fails all commands.
        if (!proposal.is(State.FAILED)) {
            remove(proposal);
            byPosition.remove(positionOf(proposal));
            proposal.failed();
            proposal.fail(why);
        }
    }

    private static OutcomeUnknownException leftError(Request.Propose<?> proposal) {
        return new OutcomeUnknownException(
                "this node stopped or left its group after the command was submitted in term " + proposal.term
                        + "; it may or may not take effect");
    }
}
