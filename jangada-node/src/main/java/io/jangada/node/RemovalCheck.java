package io.jangada.node;

import io.jangada.core.Raft;
import io.jangada.core.RaftStatus;
import io.jangada.core.message.ChangeResponse;
import io.jangada.core.message.ForwardOutcome;
import io.jangada.core.message.Message;
import io.jangada.core.message.ReadIndexRequest;
import io.jangada.core.model.ChangeRefusal;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.step.Event;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Determines whether this node was removed from its group. A part of the {@link NodeLoop}; only its thread uses this.
 *
 * <p>The log shows a removal only to a node that runs when it is committed: the commit index is not durable, and
 * leaders send nothing to former members. So a node without a leader asks the members that it knows. Question and
 * answer have the request id 0, which no client uses, and do not reach the core. They change no term, vote or entry.
 */
final class RemovalCheck {
    private static final long NO_REQUEST = 0;

    /** The term of a question. A version without this check ignores or rejects a request of this term. */
    private static final long NO_TERM = 0;

    private static final long INTERVAL_NANOS = 1_000_000_000;

    private final Raft raft;
    private final Consumer<Message> sender;

    /** The peers that have connected and know group identities. Others could answer for another group. */
    private final Set<NodeId> identified = new HashSet<>();

    private boolean wasMember;
    private boolean confirmed;
    private boolean asking;
    private long nextQuestionNanos;

    RemovalCheck(Raft raft, Consumer<Message> sender) {
        this.raft = raft;
        this.sender = sender;
        statusChanged(raft.status());
    }

    /** Returns whether this node has been a member but is none now. A node that is not yet added waits for a leader. */
    boolean isRemoved(RaftStatus status) {
        return confirmed || (wasMember && RequestErrors.isOutsideGroup(status));
    }

    void statusChanged(RaftStatus status) {
        wasMember = wasMember || status.currentMembership().isMember(status.self());
        if (!status.leader().isNone()) {
            confirmed = false;
            asking = false;
        }
    }

    void observe(Event event) {
        if (event instanceof Event.PeerConnected connected && connected.readsIdentity()) {
            identified.add(connected.peer());
        }
    }

    /** Asks the members if that is due. Returns the time of the next call. */
    long run(RaftStatus status, long nowNanos) {
        boolean canAsk = !identified.isEmpty() && status.currentMembership().identity() != 0;
        if (!status.leader().isNone() || !canAsk || isRemoved(status)) {
            return Long.MAX_VALUE;
        }
        if (!asking) {
            asking = true;
            nextQuestionNanos = nowNanos + INTERVAL_NANOS;
        } else if (nowNanos - nextQuestionNanos >= 0) {
            nextQuestionNanos = nowNanos + INTERVAL_NANOS;
            for (NodeId member : status.currentMembership().members()) {
                if (identified.contains(member)) {
                    sender.accept(new ReadIndexRequest(status.self(), member, NO_TERM, NO_REQUEST));
                }
            }
        }
        return nextQuestionNanos;
    }

    /** Handles a question or an answer. Returns false for all other messages. */
    boolean receive(Message message, RaftStatus status) {
        if (message instanceof ReadIndexRequest question && question.requestId() == NO_REQUEST) {
            answer(question.from(), status);
            return true;
        }
        if (message instanceof ChangeResponse answer && answer.requestId() == NO_REQUEST) {
            confirmed |= asking && status.currentMembership().isMember(answer.from()) && proves(answer, status);
            return true;
        }
        return false;
    }

    /** Answers only if the latest membership is committed and lacks the node. */
    private void answer(NodeId node, RaftStatus status) {
        MembershipAt latest = status.membership();
        if (latest.index() <= status.commitIndex() && !latest.membership().isMember(node)) {
            ForwardOutcome outcome = status.leads() ? ForwardOutcome.REFUSED : ForwardOutcome.NOT_LEADER;
            ChangeRefusal refusal = status.leads() ? ChangeRefusal.NOT_A_MEMBER : null;
            sender.accept(new ChangeResponse(
                    status.self(), node, status.term(), NO_REQUEST, outcome, refusal, latest.index()));
        }
    }

    /** Returns whether the membership of the answer is later than the addition of this node. */
    private boolean proves(ChangeResponse answer, RaftStatus status) {
        MembershipAt own = status.membership();
        if (!own.membership().isMember(status.self())) {
            own = raft.membershipAt(own.index() - 1);
        }
        if (own.membership().isMember(status.self())) {
            return answer.index() > own.index();
        }
        // This node may be new and still lack the entry that adds it. Only a leader certainly has that entry.
        return answer.outcome() == ForwardOutcome.REFUSED && answer.term() >= status.term();
    }
}
