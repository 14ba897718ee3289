package io.jangada.core.role;

import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.PeerProgress;
import io.jangada.core.quorum.Quorum;
import io.jangada.core.read.HeartbeatRounds;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Decides whether the followers of a leader need no heartbeats: a majority has contact, each member with contact has
 * the whole log and knows that it is committed, and all other members are unreachable.
 */
final class IdleCheck {
    private final Context context;
    private final HeartbeatRounds rounds;
    /**
     * The latest round at the time when each member was found complete. A commit notice can be lost, so only the
     * response to a later round shows that the member knows the commit index.
     */
    private final Map<NodeId, Long> completeAtRound = new HashMap<>();

    private long lastIndex;

    IdleCheck(Context context, HeartbeatRounds rounds) {
        this.context = context;
        this.rounds = rounds;
    }

    /** Call this only if the whole log is committed. */
    boolean check(List<PeerProgress> peers, Predicate<NodeId> inContact) {

        if (lastIndex != context.log.lastIndex()) {
            lastIndex = context.log.lastIndex();
            completeAtRound.clear();
        }
        boolean idle = true;
        for (PeerProgress peer : peers) {
            idle &= needsNothing(peer, inContact.test(peer.node()));
        }
        return idle && hasMajority(inContact);
    }

    /** Returns whether a majority has contact, and each member either accepts entries or is unreachable. */
    boolean isSteady(List<PeerProgress> peers, Predicate<NodeId> inContact) {
        for (PeerProgress peer : peers) {
            boolean steady = inContact.test(peer.node())
                    ? peer.state() == PeerProgress.State.REPLICATE && keepsItsRole(peer.node())
                    : isUnreachable(peer);
            if (!steady) {
                return false;
            }
        }
        return hasMajority(inContact);
    }

    private boolean hasMajority(Predicate<NodeId> inContact) {
        return Quorum.isMajority(context.membership(), node -> node.equals(context.self()) || inContact.test(node));
    }

    private boolean needsNothing(PeerProgress peer, boolean inContact) {
        NodeId node = peer.node();
        if (!inContact || peer.state() != PeerProgress.State.REPLICATE || peer.matchIndex() != lastIndex) {
            completeAtRound.remove(node);
            return !inContact && isUnreachable(peer);
        }
        return rounds.answeredRound(node) > completeAtRound.computeIfAbsent(node, key -> rounds.latestRound())
                && keepsItsRole(node);
    }

    private boolean isUnreachable(PeerProgress peer) {
        return context.membership().isMember(peer.node())
                && peer.unheardForNanos() >= context.config.timing().electionTimeoutMaxNanos();
    }

    /** Returns false for a member that should become the leader or a voter. */
    private boolean keepsItsRole(NodeId node) {
        Membership membership = context.membership();
        boolean shouldLead = membership.isVoter(node) && context.priorityOf(node) > context.priorityOf(context.self());
        return !shouldLead && !membership.promotions().containsKey(node);
    }
}
