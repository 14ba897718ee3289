package io.jangada.core.role;

import static io.jangada.core.internal.ReplicaIncarnation.FIRST;
import static io.jangada.core.internal.ReplicaIncarnation.generationOf;
import static io.jangada.core.internal.ReplicaIncarnation.hasReturned;

import io.jangada.core.message.Message;
import io.jangada.core.message.PreVoteRequest;
import io.jangada.core.message.ReplicaMessage;
import io.jangada.core.message.ReplicaNotice;
import io.jangada.core.message.TimeoutNow;
import io.jangada.core.message.VoteRequest;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Distinguishes the replicas that a group has had on one host. They share a node id, but a returned replica lacks the
 * votes and entries of the earlier ones. So the protocol treats it as another node:
 *
 * <ul>
 *   <li>A member is the replica whose incarnation the membership contains. Without one, it is the first replica.
 *   <li>Each message names the replicas of its sender and its receiver. A node drops messages for another replica, and
 *       those of a replica whose successor it knows.
 *   <li>Leaders and candidates address the member. They count no response of a later replica ({@link SenderFilter}).
 *   <li>A returned replica starts no election under a membership that contains an earlier one ({@link Context}).
 *   <li>A leader replaces the incarnation of a learner, but never that of a voter.
 * </ul>
 *
 * None of these rules has an effect until a group returns to a host.
 */
final class Replicas {
    private final Context context;
    /** The latest returned replica of each node that has sent a message. */
    private final Map<NodeId, Long> heard = new HashMap<>();

    Replicas(Context context) {
        this.context = context;
    }

    private static long replicaOf(long incarnation) {
        return hasReturned(incarnation) ? incarnation : FIRST;
    }

    private static long memberIn(Membership membership, NodeId node) {
        return replicaOf(membership.infoOf(node).incarnation());
    }

    private long own() {
        return replicaOf(context.config.options().incarnation());
    }

    /** Returns whether the id of this node stands for an earlier replica in a membership. */
    boolean meansEarlierSelf(Membership membership) {
        return own() != FIRST && own() != memberIn(membership, context.self());
    }

    /** Returns whether a later replica has replaced this member. */
    boolean isReplaced(Membership membership, NodeId node) {
        return !heard.isEmpty()
                && generationOf(heardOf(node)) > generationOf(memberIn(membership, node))
                && membership.isMember(node);
    }

    private long heardOf(NodeId node) {
        return heard.isEmpty() ? FIRST : ofCurrentFolder(node, heard.getOrDefault(node, FIRST));
    }

    /** Generations start again at 0 in a new data folder, so those of another folder are not comparable. */
    private long ofCurrentFolder(NodeId node, long replica) {
        return replica == FIRST || context.incarnations.mayBeOn(node, replica) ? replica : FIRST;
    }

    private long latestOf(NodeId node) {
        long member = ofCurrentFolder(node, memberIn(context.membership(), node));
        long other = heardOf(node);
        return generationOf(other) > generationOf(member) ? other : member;
    }

    /** Returns the message in an envelope if a returned replica sends or receives it. */
    Message address(Message message) {
        NodeId to = message.to();
        long receiver;
        if (isForMember(message)) {
            // A leader still sends entries to the member that the latest membership removes.
            Membership current = context.membership();
            receiver = memberIn(current.isMember(to) ? current : context.memberships.previous(), to);
        } else {
            receiver = latestOf(to);
        }
        boolean needsEnvelope = own() != FIRST || receiver != FIRST;
        return needsEnvelope ? new ReplicaMessage(message, own(), receiver) : message;
    }

    private static boolean isForMember(Message message) {
        return SenderFilter.isFromLeader(message)
                || message instanceof VoteRequest
                || message instanceof PreVoteRequest
                || message instanceof TimeoutNow;
    }

    /**
     * Returns whether a message is from the latest known replica of its sender, and for this replica.
     *
     * @param replaced gets the sender if this is the first message of a later replica
     */
    boolean accepts(Message message, Consumer<NodeId> replaced) {
        long sender = FIRST;
        long receiver = FIRST;
        if (message instanceof ReplicaMessage envelope) {
            sender = envelope.sender();
            receiver = envelope.receiver();
        }
        NodeId from = message.from();
        long latest = latestOf(from);
        boolean later = generationOf(ofCurrentFolder(from, sender)) > generationOf(latest);
        if (!later && sender != latest) {
            return false;
        }
        if (sender != FIRST && sender != heard.getOrDefault(from, FIRST)) {
            heard.put(from, sender);
        }
        if (later) {
            replaced.accept(from);
        }
        boolean notice = ReplicaMessage.unwrap(message) instanceof ReplicaNotice;
        if (receiver != own() && own() != FIRST && !notice) {
            context.out().send(new ReplicaNotice(context.self(), from));
        }
        return receiver == own() && !notice;
    }

    /**
     * Returns the next membership of this leader with the latest replica of each node that has no vote now. Current
     * voters keep their replica, even if the change describes them again.
     */
    Membership addTo(Membership next) {
        Membership current = context.membership();
        SortedMap<NodeId, MemberInfo> info = new TreeMap<>(next.info());
        for (NodeId node : next.members()) {
            long replica = FIRST;
            if (current.isVoter(node)) {
                replica = memberIn(current, node);
            } else if (isReplaced(next, node)) {
                replica = heardOf(node);
            }
            if (replica != FIRST) {
                info.put(node, next.infoOf(node).withIncarnation(replica));
            }
        }
        return new Membership(
                next.voters(), next.learners(), next.outgoing(), next.promotions(), info, next.identity());
    }
}
