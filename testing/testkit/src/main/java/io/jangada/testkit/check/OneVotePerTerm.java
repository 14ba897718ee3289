package io.jangada.testkit.check;

import io.jangada.core.model.NodeId;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Checks that a node votes for at most one candidate in each term, also across restarts (§5.2). */
public final class OneVotePerTerm {
    private final Map<Long, Map<NodeId, NodeId>> votes = new HashMap<>();
    /** The voters of each candidacy, including those that were replaced since. */
    private final Map<Candidacy, Set<NodeId>> supporters = new HashMap<>();

    private record Candidacy(NodeId candidate, long term) {}

    /** Records a vote that has left the voter. A candidate's request counts as a vote for itself. */
    public void votes(NodeId voter, long term, NodeId candidate) {
        supporters
                .computeIfAbsent(new Candidacy(candidate, term), any -> new TreeSet<>())
                .add(voter);
        NodeId earlier = votes.computeIfAbsent(term, any -> new HashMap<>()).putIfAbsent(voter, candidate);
        if (earlier != null && !earlier.equals(candidate)) {
            throw new SafetyViolation(
                    "OneVotePerTerm",
                    "node " + voter + " voted in term " + term + " for " + earlier + " and for " + candidate);
        }
    }

    /** Records that another member has taken the id of this one. */
    void replaced(NodeId voter) {
        votes.values().forEach(ofTerm -> ofTerm.remove(voter));
    }

    /** Returns the nodes that have voted for this candidate in this term. */
    public Set<NodeId> votersOf(NodeId candidate, long term) {
        return new TreeSet<>(supporters.getOrDefault(new Candidacy(candidate, term), Set.of()));
    }
}
