package io.jangada.core.role;

import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.core.step.Event;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The incarnations with which other nodes have connected. An incarnation is the random number of a data folder; 0 means
 * that it is unknown.
 *
 * <p>A member whose data folder is replaced has lost its votes and acknowledged entries. With its old id, it could help
 * to elect a leader that lacks committed entries. So the membership contains the incarnation of each member, and a node
 * with a different one is rejected.
 */
final class PeerIncarnations {
    private final SortedMap<NodeId, Long> connected = new TreeMap<>();
    /** The nodes whose software can read the identity of a group. */
    private final Set<NodeId> readIdentities = new HashSet<>();

    private final Map<NodeId, Boolean> readWitnesses = new HashMap<>();

    void versionReported(Event.PeerVersion event) {
        readWitnesses.put(event.peer(), event.readsWitnesses());
    }

    /** Returns whether a change adds the first witness, although one of these peers may be unable to read that. */
    boolean isTooEarly(MembershipChange change, Membership current, List<NodeId> peers) {
        boolean addsFirst = false;
        for (MembershipStep step : change.steps()) {
            addsFirst |= addsWitness(step);
        }
        for (MemberInfo info : current.info().values()) {
            addsFirst &= !info.isWitness();
        }
        for (NodeId peer : peers) {
            // A group gets its identity only when all members can read it, and those versions also read witnesses.
            boolean withoutConnection = readWitnesses.isEmpty() || current.identity() != 0 || removes(change, peer);
            if (!readWitnesses.getOrDefault(peer, withoutConnection)) {
                return addsFirst;
            }
        }
        return false;
    }

    private static boolean removes(MembershipChange change, NodeId node) {
        for (MembershipStep step : change.steps()) {
            if (step.equals(new MembershipStep.Remove(node))
                    || (step instanceof MembershipStep.Replace replace
                            && replace.leaving().equals(node))) {
                return true;
            }
        }
        return false;
    }

    private static boolean addsWitness(MembershipStep step) {
        return (step instanceof MembershipStep.AddVoter voter && voter.info().isWitness())
                || (step instanceof MembershipStep.AddLearner learner
                        && learner.info().isWitness())
                || (step instanceof MembershipStep.Replace replace
                        && replace.info().isWitness());
    }

    /** Records a connection. Returns whether the node has another incarnation than before. */
    boolean connected(Event.PeerConnected event) {
        long incarnation = event.incarnation();
        if (event.readsIdentity()) {
            readIdentities.add(event.peer());
        } else {
            readIdentities.remove(event.peer());
        }
        Long before = incarnation == 0 ? null : connected.put(event.peer(), incarnation);
        return before != null && before != incarnation;
    }

    /** Returns whether this node has connected with another incarnation than the membership contains. */
    boolean isWrong(Membership membership, NodeId node) {
        return differs(membership, node, connected.getOrDefault(node, 0L));
    }

    /**
     * Returns whether this node is a member and cannot belong to an unrelated group with the same ids: it has connected
     * with its known incarnation, or the transport has compared the group identities.
     */
    boolean isInGroup(Membership membership, NodeId node) {
        long known = membership.infoOf(node).incarnation();
        boolean identified = membership.identity() != 0 && readIdentities.contains(node);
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
     * members can read it.
     */
    Membership addTo(Membership membership, NodeId self, long ownIncarnation) {
        SortedMap<NodeId, MemberInfo> info = new TreeMap<>(membership.info());
        for (NodeId node : membership.members()) {
            long incarnation = node.equals(self) ? ownIncarnation : connected.getOrDefault(node, 0L);
            MemberInfo known = membership.infoOf(node);
            if (known.incarnation() == 0 && incarnation != 0) {
                info.put(node, known.withIncarnation(incarnation));
            }
        }
        Set<NodeId> others = new HashSet<>(membership.members());
        others.remove(self);
        boolean canSetIdentity = membership.identity() == 0 && readIdentities.containsAll(others);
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
