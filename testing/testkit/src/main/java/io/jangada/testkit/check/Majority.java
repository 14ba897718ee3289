package io.jangada.testkit.check;

import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import java.util.List;
import java.util.Set;

/** Counts majorities as the paper defines them, independently of the code under test. */
public final class Majority {
    private Majority() {}

    /**
     * Returns whether these nodes include a majority of the voters and, during a membership change, a majority of the
     * outgoing voters. Learners never count.
     */
    public static boolean of(Membership membership, Set<NodeId> nodes) {
        return of(membership.voters(), nodes) && (membership.outgoing().isEmpty() || of(membership.outgoing(), nodes));
    }

    private static boolean of(List<NodeId> voters, Set<NodeId> nodes) {
        return 2 * voters.stream().filter(nodes::contains).count() > voters.size();
    }
}
