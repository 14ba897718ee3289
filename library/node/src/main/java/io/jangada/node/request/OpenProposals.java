package io.jangada.node.request;

import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.api.error.RaftException;
import io.jangada.core.RaftStatus;
import io.jangada.core.step.Effects;
import io.jangada.core.step.Refusal;
import io.jangada.node.NodeConfig;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The commands that clients of this node have proposed and that have not been passed to the applier yet.
 *
 * <p>A command that no leader accepts is held, and submitted again when there is a leader, because a rejected command
 * had no effect. The node never repeats a command that a leader may have appended.
 *
 * <p>A command stays open in the term after its submission, until it is an election timeout old. After a leadership
 * transfer, the previous leader still answers it, and the next one commits its entry. After any other change of the
 * leadership, its outcome is unknown.
 */
public final class OpenProposals<R> extends RequestTable<Request.Propose<R>> {
    private final Map<Long, Request.Propose<R>> byIndex = new HashMap<>();
    private final AtomicInteger size = new AtomicInteger();
    private final AtomicLong weight = new AtomicLong();
    private final boolean holdUntilLeader;
    /** The term of this node at the latest change of the leadership. */
    private long term;

    public OpenProposals(NodeConfig config) {
        this.holdUntilLeader = config.raft().options().forwardProposals();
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
    }

    /**
     * Returns the commands that were submitted in this term and that no leader has answered, and marks them as
     * repeated. The leader of their term accepts each id at most once, so it is safe to send them to it again.
     */
    public List<Request.Propose<R>> repeatUnanswered(long inTerm) {
        List<Request.Propose<R>> unanswered = new ArrayList<>();
        for (Request.Propose<R> proposal : open.values()) {
            if (!proposal.isHeld() && proposal.index == 0 && proposal.term == inTerm) {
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
        if (proposal == null || proposal.index != 0) {
            return;
        }
        if (position.index() <= passedTo) {
            fail(
                    proposal,
                    new OutcomeUnknownException("the leader's answer arrived after this node had applied index "
                            + position.index() + ", so the result of the command is not known"));
            return;
        }
        // This node never submits the command again, so it does not need the bytes.
        proposal.releaseCommand();
        proposal.appendedAt(position.index(), position.term());
        Request.Propose<R> displaced = byIndex.put(position.index(), proposal);
        if (displaced != null) {
            fail(displaced, leadershipChangedError(displaced));
        }
    }

    /** Removes and returns the command that expects the result of this index, or null if there is none. */
    public Request.@Nullable Propose<R> takeAt(long index) {
        Request.Propose<R> proposal = byIndex.remove(index);
        if (proposal != null) {
            remove(proposal);
        }
        return proposal;
    }

    /** Returns whether any open command has an index. */
    public boolean anyAppended() {
        return !byIndex.isEmpty();
    }

    /** Fails the commands up to this index: a snapshot replaces these entries and does not contain their results. */
    public void coveredBySnapshot(long toIndex) {
        for (Request.Propose<R> proposal : List.copyOf(byIndex.values())) {
            if (proposal.index <= toIndex) {
                fail(
                        proposal,
                        new OutcomeUnknownException("the command was appended at index " + proposal.index
                                + ", and this node received a snapshot up to index " + toIndex
                                + " instead of the entries, so the result is not known"));
            }
        }
    }

    public void refused(Effects.Refused refused, long nowNanos) {
        Request.Propose<R> proposal = open.get(refused.requestId());
        if (proposal == null || proposal.index != 0) {
            return;
        }
        // NOT_NOW: the leader transfers its leadership. The next leader follows soon, so the command waits for it even
        // if this node does not forward.
        if (refused.reason() == Refusal.NOT_NOW || (refused.reason() == Refusal.NOT_LEADER && holdUntilLeader)) {
            // If the next leader is known already, no later change would submit the command.
            boolean due = proposal.term < term;
            proposal.held(due ? nowNanos - retryNanos : nowNanos);
            nextScanNanos = due ? nowNanos : nextScanNanos;
        } else {
            fail(proposal, RequestErrors.of(refused));
        }
    }

    /**
     * Handles a change of term, role or leader: commands that were submitted before it fail with an unknown outcome,
     * unless the change can be a leadership transfer. Returns the held commands if there is a leader for them.
     */
    public List<Request.Propose<R>> leadershipChanged(RaftStatus status) {
        term = status.term();
        List<Request.Propose<R>> again = new ArrayList<>();
        for (Request.Propose<R> proposal : List.copyOf(open.values())) {
            if (proposal.isHeld()) {
                if (!status.leader().isNone()) {
                    again.add(proposal);
                }
            } else if (proposal.term == term ? status.leader().isNone() : proposal.term + 1 != term) {
                fail(proposal, leadershipChangedError(proposal));
            }
        }
        return again;
    }

    @Override
    boolean review(Request.Propose<R> proposal, RaftStatus status, long nowNanos) {
        boolean waited = nowNanos - proposal.changedAtNanos >= retryNanos;
        if (waited && !proposal.isHeld() && proposal.term != status.term()) {
            fail(proposal, leadershipChangedError(proposal));
        }
        return waited && proposal.isHeld() && !status.leader().isNone();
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
        return proposal.isHeld() ? notSubmitted.get() : leadershipChangedError(proposal);
    }

    @Override
    void fail(Request.Propose<R> proposal, RaftException why) {
        remove(proposal);
        proposal.releaseCommand();
        byIndex.remove(proposal.index, proposal);
        proposal.fail(why);
    }

    private static OutcomeUnknownException leadershipChangedError(Request.Propose<?> proposal) {
        return new OutcomeUnknownException("leadership changed after the command was submitted in term " + proposal.term
                + "; it may or may not take effect");
    }
}
