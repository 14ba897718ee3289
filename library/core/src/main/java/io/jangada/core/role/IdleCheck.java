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

    boolean check(List<PeerProgress> peers, Predicate<NodeId> inContact) {
        if (context.log.commitIndex() != context.log.lastIndex()) {
            return false;
        }
        if (lastIndex != context.log.lastIndex()) {
            lastIndex = context.log.lastIndex();
            completeAtRound.clear();
        }
        boolean idle = true;
        for (PeerProgress peer : peers) {
            idle &= needsNothing(peer, inContact.test(peer.node()));
        }
        return idle
                && Quorum.isMajority(context.membership(), node -> node.equals(context.self()) || inContact.test(node));
    }

    private boolean needsNothing(PeerProgress peer, boolean inContact) {
        NodeId node = peer.node();
        Membership membership = context.membership();
        if (!inContact || peer.state() != PeerProgress.State.REPLICATE || peer.matchIndex() != lastIndex) {
            completeAtRound.remove(node);
            return !inContact
                    && membership.isMember(node)
                    && peer.unheardForNanos() >= context.config.timing().electionTimeoutMaxNanos();
        }
        boolean shouldLead = membership.isVoter(node) && context.priorityOf(node) > context.priorityOf(context.self());
        return rounds.answeredRound(node) > completeAtRound.computeIfAbsent(node, key -> rounds.latestRound())
                && !shouldLead
                && !membership.promotions().containsKey(node);
    }
}
