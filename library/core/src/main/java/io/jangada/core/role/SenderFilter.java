package io.jangada.core.role;

import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.message.ChangeResponse;
import io.jangada.core.message.CommitNotice;
import io.jangada.core.message.ForwardResponse;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.message.HostHeartbeat;
import io.jangada.core.message.Message;
import io.jangada.core.message.PreVoteRequest;
import io.jangada.core.message.ReadIndexResponse;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.message.SnapshotResponse;
import io.jangada.core.message.StateNotice;
import io.jangada.core.message.TimeoutNow;
import io.jangada.core.message.TransferNotice;
import io.jangada.core.message.VoteRequest;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.Membership;

/**
 * Decides which senders this node accepts messages from.
 *
 * <p>It accepts members, even if only an entry after a gap contains them. Its membership may be outdated, so it also
 * accepts some messages of unknown nodes, because the group could not make progress otherwise (thesis §4.1): those of a
 * leader, and those of a candidate whose log is more up-to-date, since that log may contain the membership with the
 * candidate.
 *
 * <p>It rejects all other messages of removed and unknown nodes, and all messages of a member that has connected with
 * another incarnation: its data folder was replaced, and its earlier votes are lost. A {@linkplain Replicas replica}
 * that is later than the member is an unknown node.
 */
final class SenderFilter {
    private final Context context;

    SenderFilter(Context context) {
        this.context = context;
    }

    /** Returns whether a message is from another node, is addressed to this one, and has a valid term. */
    static boolean isForThisNode(Context context, Message message) {
        return !message.from().equals(context.self())
                && !message.from().isNone()
                && message.to().equals(context.self())
                && message.term() >= 0;
    }

    /** @param raisesTerm whether the message has a higher term than this node */
    boolean accepts(Message message, boolean raisesTerm) {
        if (!isForThisNode(context, message)
                || message instanceof HostHeartbeat
                || message instanceof TransferNotice
                || message instanceof StateNotice) {
            return false;
        }
        Membership membership = context.membership();
        boolean known = membership.isMember(message.from()) || membership.isNone();
        if (!known) {
            membership = context.damage.knownMembership();
        }
        if (context.incarnations.isWrong(membership, message.from())) {
            return false;
        }
        if (context.replicas.isReplaced(membership, message.from())) {
            // The leader would count these responses for the member, because they have its id.
            return !isResponseToLeader(message) && acceptsFromNonMember(message, raisesTerm);
        }
        return known || membership.isMember(message.from()) || acceptsFromNonMember(message, raisesTerm);
    }

    private boolean acceptsFromNonMember(Message message, boolean raisesTerm) {
        if (message instanceof VoteRequest request) {
            return new LogPosition(request.lastLogIndex(), request.lastLogTerm()).isAfter(context.log.last());
        } else if (message instanceof PreVoteRequest request) {
            return new LogPosition(request.lastLogIndex(), request.lastLogTerm()).isAfter(context.log.last());
        }
        // A removed node still answers the leader until it knows that it is removed. If it was the leader itself, it
        // also transfers its leadership. But it must not raise the term.
        if (isResponse(message) || message instanceof TimeoutNow) {
            return !raisesTerm;
        }
        return isFromLeader(message);
    }

    private static boolean isResponseToLeader(Message message) {
        return message instanceof AppendResponse
                || message instanceof HeartbeatResponse
                || message instanceof SnapshotResponse;
    }

    private static boolean isResponse(Message message) {
        return isResponseToLeader(message)
                || message instanceof ForwardResponse
                || message instanceof ReadIndexResponse
                || message instanceof ChangeResponse;
    }

    /** Returns whether only leaders send this type of message. */
    static boolean isFromLeader(Message message) {
        return message instanceof AppendRequest
                || message instanceof HeartbeatRequest
                || message instanceof CommitNotice
                || message instanceof SnapshotRequest;
    }
}
