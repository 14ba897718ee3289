package io.jangada.testkit.check;

import io.jangada.core.model.NodeId;
import java.util.HashMap;
import java.util.Map;

/** Checks that each term has at most one leader (§5.2). */
public final class ElectionSafety {
    private final Map<Long, NodeId> leaders = new HashMap<>();
    private long latestTerm;

    /** Records that this node acts as leader of this term. Returns whether the term had no known leader before. */
    public boolean leads(NodeId node, long term) {
        NodeId known = leaders.putIfAbsent(term, node);
        latestTerm = Math.max(latestTerm, term);
        if (known != null && !known.equals(node)) {
            throw new SafetyViolation("ElectionSafety", "term " + term + " has two leaders, " + known + " and " + node);
        }
        return known == null;
    }

    /** Returns the latest term that has had a leader. */
    public long latestTerm() {
        return latestTerm;
    }

    /**
     * Checks a read that the leader of {@code term} answers. {@code latestTerm} was the latest term with a leader when
     * the client asked. If it is a later term, neither a round of heartbeats nor a lease can have confirmed the old
     * leader (§8, thesis §6.4), so the answer may be stale.
     */
    public static void answersRead(NodeId node, long term, long latestTerm) {
        if (latestTerm > term) {
            throw new SafetyViolation(
                    "LeadershipConfirmed",
                    "node " + node + " answers a read as leader of term " + term + ", but term " + latestTerm
                            + " had a leader before the client asked");
        }
    }

    /** Returns the number of terms that have had a leader. */
    public int elections() {
        return leaders.size();
    }
}
