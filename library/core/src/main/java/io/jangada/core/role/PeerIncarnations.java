package io.jangada.core.role;

import io.jangada.core.event.Event;
import io.jangada.core.internal.ReplicaIncarnation;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The incarnations with which other nodes have connected. An incarnation is the random number of a data folder; 0 means
 * that it is unknown.
 *
 * <p>A member whose data folder is replaced has lost its votes and acknowledged entries. With its old id, it could help
 * to elect a leader that lacks committed entries. So the membership contains the incarnation of each member, and a node
 * with a different one is rejected.
 */
final class PeerIncarnations {
    private final Map<NodeId, Long> connected = new HashMap<>();
    private final Set<NodeId> reported = new HashSet<>();

    /** Records a connection. Returns whether the node has another incarnation than before. */
    boolean connected(Event.PeerConnected event) {
        reported.add(event.peer());
        long incarnation = event.incarnation();
        Long before = incarnation == 0 ? null : connected.put(event.peer(), incarnation);
        return before != null && before != incarnation;
    }

    /** Returns whether the transport has reported a connection to this node, even without an incarnation. */
    boolean isReported(NodeId node) {
        return reported.contains(node);
    }

    /** Returns whether this node has connected with another incarnation than the membership contains. */
    boolean isWrong(Membership membership, NodeId node) {
        long known = membership.infoOf(node).incarnation();
        return known != 0 && !mayBeOn(node, known);
    }

    /** Returns whether this incarnation fits the data folder with which the node has connected, if it has. */
    boolean mayBeOn(NodeId node, long incarnation) {
        Long folder = connected.get(node);
        return folder == null || ReplicaIncarnation.isOn(incarnation, folder);
    }

    /**
     * Returns whether this node is a member and cannot belong to an unrelated group with the same ids: it has connected
     * with its known incarnation, or the group has an identity, which the nodes compare.
     */
    boolean isInGroup(Membership membership, NodeId node) {
        long known = membership.infoOf(node).incarnation();
        boolean identified = membership.identity() != 0 && isReported(node);
        return membership.isMember(node)
                && !isWrong(membership, node)
                && (identified || (known != 0 && connected.containsKey(node)));
    }

    /** Returns whether the membership contains another incarnation of this node. */
    static boolean differs(Membership membership, NodeId node, long incarnation) {
        long known = membership.infoOf(node).incarnation();
        return known != 0 && incarnation != 0 && known != incarnation;
    }

    /**
     * Returns the membership with the incarnations that it lacks. A group without an identity gets one as soon as all
     * members have connected with their incarnations.
     */
    Membership addTo(Membership membership, NodeId self, long ownIncarnation, Predicate<NodeId> hasJoined) {
        SortedMap<NodeId, MemberInfo> info = new TreeMap<>(membership.info());
        boolean canSetIdentity = membership.identity() == 0;
        for (NodeId node : membership.members()) {
            long incarnation = node.equals(self) ? ownIncarnation : connected.getOrDefault(node, 0L);
            MemberInfo known = membership.infoOf(node);
            boolean joined = known.incarnation() != 0 || node.equals(self) || hasJoined.test(node);
            if (known.incarnation() == 0 && incarnation != 0 && joined) {
                info.put(node, known.withIncarnation(incarnation));
            }
            canSetIdentity &= node.equals(self) || (joined && incarnation != 0);
        }
        long identity = canSetIdentity && ownIncarnation != 0 ? identityOf(info) : membership.identity();
        return new Membership(
                membership.voters(),
                membership.learners(),
                membership.outgoing(),
                membership.promotions(),
                info,
                identity);
    }

    /**
     * Returns a number that does not depend on the leader. A leader can crash before it has sent the identity, and the
     * others would refuse its connections if they had chosen another one.
     */
    private static long identityOf(Map<NodeId, MemberInfo> members) {
        long sum = 0;
        for (MemberInfo member : members.values()) {
            sum += member.incarnation();
        }
        return sum;
    }
}
