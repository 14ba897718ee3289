package io.jangada.node.request;

import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.api.error.RaftException;
import io.jangada.core.RaftStatus;
import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import io.jangada.core.model.Invariants;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.core.replication.Origins;
import io.jangada.core.step.Effects;
import io.jangada.core.step.Proposal;
import io.jangada.core.step.Refusal;
import io.jangada.node.NodeConfig;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import java.util.zip.CRC32C;

/**
 * The commands that clients of this node have proposed and that have not been passed to the applier yet.
 *
 * <p>A command that no leader accepts is held, and submitted again when there is a leader, because a rejected command
 * had no effect.
 *
 * <p>Only the leader of the term of a submission can append it. So when an entry of a later term is committed, the
 * command either precedes that entry or will never be committed. In the second case it is submitted again. This node
 * recognizes the entry by the leader's answer or by its {@linkplain Entry#origin origin}, never by its bytes alone.
 */
public final class OpenProposals<R> extends RequestTable<Request.Propose<R>> {
    private final Map<LogPosition, Request.Propose<R>> byPosition = new HashMap<>();

    /** The commands that were submitted in an earlier term, in the order of submission. */
    private final Set<Request.Propose<R>> undecided = new LinkedHashSet<>();

    private final NodeId self;
    private final AtomicInteger size = new AtomicInteger();
    private final AtomicLong weight = new AtomicLong();
    private final boolean holdUntilLeader;
    /** The term of the last entry that has been passed to the applier. */
    private long committedTerm;

    /** True while all commands are held, so that none overtakes an undecided one. */
    private boolean paused;

    public OpenProposals(NodeConfig config) {
        this.holdUntilLeader = config.raft().options().forwardProposals();
        this.self = config.raft().self();
        configure(config);
    }

    /** Returns the number of commands. Thread-safe. */
    @Override
    public int size() {
        return size.get();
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
        changed(proposal.weight);
    }

    private void remove(Request.Propose<R> proposal) {
        if (open.remove(proposal.id) != null) {
            changed(-proposal.weight);
        }
        proposal.releaseCommand();
        if (!undecided.isEmpty()) {
            undecided.remove(proposal);
        }
    }

    /** Marks commands as submitted, and returns them for the core. Returns none if they must wait. */
    public List<Proposal> submit(List<Request.Propose<R>> commands, RaftStatus status, long nowNanos) {
        if (paused && (holdUntilLeader || status.leads())) {
            return List.of();
        }
        List<Proposal> proposals = new ArrayList<>(commands.size());
        for (int i = 0; i < commands.size(); i++) {
            Request.Propose<R> command = commands.get(i);
            command.submitted(status.term(), nowNanos);
            command.onLeader = status.leads();
            command.inDoubt = false;
            proposals.add(new Proposal(command.id, command.command()));
        }
        return proposals;
    }

    private static boolean isUnanswered(Request.Propose<?> proposal) {
        return !proposal.isHeld() && proposal.index == 0;
    }

    /**
     * Returns the commands that were submitted in this term and that no leader has answered, and marks them as
     * repeated. The leader of their term accepts each id at most once, so it is safe to send them to it again.
     */
    public List<Request.Propose<R>> repeatUnanswered(long inTerm) {
        List<Request.Propose<R>> unanswered = new ArrayList<>();
        for (Request.Propose<R> proposal : open.values()) {
            if (isUnanswered(proposal) && proposal.term == inTerm) {
                proposal.repeated = true;
                unanswered.add(proposal);
            }
        }
        return unanswered;
    }

    /** Returns whether a command is open that arrived before the request with this id. */
    boolean anyBefore(long id) {
        for (Request.Propose<R> proposal : open.values()) {
            if (proposal.firstId - id < 0) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether this command was sent more than once with this id. */
    boolean isRepeated(long id) {
        Request.Propose<R> proposal = open.get(id);
        return proposal != null && proposal.repeated;
    }

    /**
     * Records that a leader has appended a command to its log.
     *
     * @param passedTo the last index that has been passed to the applier
     */
    public void appended(Effects.Appended position, long passedTo) {
        Request.Propose<R> proposal = open.get(position.requestId());
        if (proposal == null || !isUnanswered(proposal)) {
            return;
        }
        if (position.index() > passedTo) {
            proposal.inDoubt = false;
            proposal.appendedAt(position.index(), position.term());
            byPosition.put(positionOf(proposal), proposal);
        } else if (proposal.inDoubt) {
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
                        && isUnanswered(own)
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
            open.values().stream().filter(OpenProposals::isUnanswered).forEach(proposal -> {
                proposal.checksum = proposal.checksum < 0 ? checksumOf(proposal.command()) : proposal.checksum;
                proposal.inDoubt |= withoutOrigin.contains(proposal.checksum + proposal.term);
            });
        }
    }

    private static long checksumOf(byte[] command) {
        CRC32C crc = new CRC32C();
        crc.update(command);
        return crc.getValue();
    }

    /**
     * Removes and returns the commands among newly committed entries, in their order.
     *
     * @param terms returns the term of an entry, or 0 if it is compacted
     */
    public List<Request.Propose<R>> takeCommitted(long fromIndex, long toIndex, LongUnaryOperator terms) {
        committedTerm = terms.applyAsLong(toIndex);
        List<Request.Propose<R>> committed = byPosition.isEmpty() ? List.of() : new ArrayList<>(1);
        for (long index = fromIndex; index <= toIndex && !byPosition.isEmpty(); index++) {
            long term = terms.applyAsLong(index);
            if (term == 0) {
                throw Invariants.violated("entry " + index + " is compacted before it is applied");
            }
            Request.Propose<R> proposal = byPosition.remove(new LogPosition(index, term));
            if (proposal != null) {
                remove(proposal);
                committed.add(proposal);
            }
        }
        return committed;
    }

    /** Handles a snapshot that replaces entries. It does not show their commands or results. */
    public void coveredBySnapshot(SnapshotMeta snapshot) {
        committedTerm = snapshot.term();
        for (Request.Propose<R> proposal : List.copyOf(open.values())) {
            if (proposal.index == 0) {
                proposal.inDoubt |= proposal.term <= snapshot.term();
            } else if (proposal.index <= snapshot.index()) {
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
        if (proposal == null || proposal.index != 0) {
            return;
        }
        if (proposal.repeated && refused.reason() == Refusal.NOT_LEADER) {
            // An older release also answers this after the loss of its disk. The next term decides the command.
            return;
        }
        // NOT_NOW: the leader transfers its leadership. The next leader follows soon, so the command waits for it even
        // if this node does not forward.
        if (refused.reason() == Refusal.NOT_NOW || (refused.reason() == Refusal.NOT_LEADER && holdUntilLeader)) {
            proposal.held(nowNanos);
            undecided.remove(proposal);
        } else {
            fail(proposal, RequestErrors.of(refused));
        }
    }

    /** Handles a change of term, role or leader. Returns the held commands if they can be submitted. */
    public List<Request.Propose<R>> leadershipChanged(RaftStatus status) {
        for (Request.Propose<R> proposal : open.values()) {
            if (!proposal.isHeld() && proposal.term < status.term()) {
                undecided.add(proposal);
                paused |= !proposal.hasReportedPosition();
            }
        }
        return held(status);
    }

    private List<Request.Propose<R>> held(RaftStatus status) {
        if (paused || status.leader().isNone()) {
            return List.of();
        }
        return open.values().stream()
                .filter(Request::isHeld)
                .sorted((one, other) -> Long.signum(one.firstId - other.firstId))
                .toList();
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

    /** Handles the commands that can no longer be committed. After the last one, returns all commands to submit. */
    List<Request.Propose<R>> decide(RaftStatus status, long nowNanos) {

        while (!undecided.isEmpty()) {
            Request.Propose<R> lost = undecided.iterator().next();
            if (lost.term >= committedTerm) {
                return List.of();
            }
            // On a leader, no other command may come between those of a batch.
            boolean splitsBatch = lost.onLeader && lost.inBatch;
            if (lost.inDoubt) {
                fail(
                        lost,
                        new OutcomeUnknownException(
                                "the leader of term " + lost.term + " did not answer, and this node received an equal"
                                        + " command of unknown origin, or a snapshot; the"
                                        + " command may have taken effect"));
            } else if (lost.hasReportedPosition() || splitsBatch) {
                fail(lost, new NotLeaderException(status.leader()));
            } else {
                undecided.remove(lost);
                byPosition.remove(positionOf(lost));
                lost.index = 0;
                lost.held(nowNanos);
            }
        }
        paused = false;
        return held(status);
    }

    @Override
    boolean review(Request.Propose<R> proposal, RaftStatus status, long nowNanos) {
        boolean waited = nowNanos - proposal.changedAtNanos >= retryNanos;
        if (waited && !proposal.isHeld() && RequestErrors.hasLeft(status)) {
            fail(proposal, leftError(proposal));
        }
        return waited && proposal.isHeld() && !paused && !status.leader().isNone();
    }

    @Override
    RaftException overdue(Request.Propose<R> proposal, RaftStatus status) {
        return proposal.isHeld()
                ? RequestErrors.noLeader(status)
                : new OutcomeUnknownException(
                        "this node did not apply the command in time; it may still take effect later");
    }

    @Override
    RaftException stopped(Request.Propose<R> proposal, Supplier<RaftException> notSubmitted) {
        return proposal.isHeld() ? notSubmitted.get() : leftError(proposal);
    }

    @Override
    void fail(Request.Propose<R> proposal, RaftException why) {
        remove(proposal);
        byPosition.remove(positionOf(proposal));
        proposal.fail(why);
    }

    private static OutcomeUnknownException leftError(Request.Propose<?> proposal) {
        return new OutcomeUnknownException(
                "this node stopped or left its group after the command was submitted in term " + proposal.term
                        + "; it may or may not take effect");
    }
}
