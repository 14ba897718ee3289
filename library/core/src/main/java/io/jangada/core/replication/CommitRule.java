package io.jangada.core.replication;

import io.jangada.core.log.RaftLog;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.quorum.Quorum;
import java.util.function.ToLongFunction;

/**
 * Determines the commit index of a leader. An entry of the leader's own term is committed when it is durable on a
 * majority, and all entries before it are committed with it (§5.4.2).
 */
public final class CommitRule {

    private CommitRule() {}

    /**
     * Returns the commit index.
     *
     * @param matchIndex the last entry up to which each voter's durable log equals the leader's
     */
    public static long commitIndex(RaftLog log, Membership membership, long term, ToLongFunction<NodeId> matchIndex) {
        if (log.commitIndex() == log.lastIndex()) {
            return log.commitIndex();
        }
        long majority = Quorum.reachedByMajority(membership, matchIndex);
        // Copies of entries of earlier terms do not count: a later leader could still replace them (Figure 8).
        return majority > log.commitIndex() && log.termAt(majority) == term ? majority : log.commitIndex();
    }
}
