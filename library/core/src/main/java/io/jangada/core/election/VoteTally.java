package io.jangada.core.election;

import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.quorum.Quorum;
import java.util.HashSet;
import java.util.Set;

/** Counts the votes for one candidate. Each node counts once, even if it answers several times. */
public final class VoteTally {
    private final Set<NodeId> granted = new HashSet<>();

    public void count(NodeId voter) {
        granted.add(voter);
    }

    /**
     * Returns whether the candidate has won. The membership may have changed since the first vote, if the repair of a
     * damaged log has restored an entry.
     */
    public boolean isWon(Membership membership) {
        return Quorum.isMajority(membership, granted::contains);
    }
}
