package io.jangada.core.role;

import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.model.NodeId;
import io.jangada.core.read.HeartbeatRounds;
import io.jangada.core.replication.Replicator;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The rule for who is fit to lead, which each automatic leadership transfer follows. A voter is fit if its priority and
 * its host allow it to lead, if it answers and keeps up with the log, and if it has not reported a problem of its disk,
 * process or state machine.
 */
final class Successors {
    private final Context context;
    private final Replicator replicator;
    private final HeartbeatRounds rounds;
    private final Set<NodeId> unfit = new TreeSet<>();
    private final Set<NodeId> unreachable = new TreeSet<>();

    Successors(Context context, Replicator replicator, HeartbeatRounds rounds) {
        this.context = context;
        this.replicator = replicator;
        this.rounds = rounds;
    }

    void observe(HeartbeatResponse response) {
        reachable(response.from());
        if (response.delayNanos() >= HeartbeatResponse.NO_SPACE) {
            unfit.add(response.from());
        } else {
            unfit.remove(response.from());
        }
    }

    void reachable(NodeId node) {
        unreachable.remove(node);
    }

    void unreachable(NodeId node) {
        unreachable.add(node);
    }

    /** @param node a member, or {@link NodeId#NONE} for any member */
    boolean isFit(NodeId node, long nowNanos) {
        if (node.isNone()) {
            return !best(voter -> isFit(voter, nowNanos)).isNone();
        }
        return isPossible(node, 0, nowNanos) && !unfit.contains(node) && replicator.keepsUp(node, nowNanos);
    }

    private boolean isPossible(NodeId node, int lowestPriority, long nowNanos) {
        return !node.equals(context.self())
                && context.membership().isVoter(node)
                && context.priorityOf(node) >= lowestPriority
                && !unreachable.contains(node)
                && rounds.hasAnswered(node)
                && rounds.unheardForNanos(node, nowNanos)
                        < context.config.timing().electionTimeoutMinNanos();
    }

    /** Returns the best fit voter, or {@link NodeId#NONE}. */
    NodeId bestFit() {
        return best(voter -> isFit(voter, context.now()));
    }

    /** Returns the best voter that answers, fit or not, or {@link NodeId#NONE}. For a leader that cannot stay. */
    NodeId lastResort(int lowestPriority) {
        return best(voter -> isPossible(voter, lowestPriority, context.now()));
    }

    /** Returns the voter with the longest log, and of several the one with the highest priority. */
    private NodeId best(Predicate<NodeId> possible) {
        NodeId best = NodeId.NONE;
        for (NodeId voter : context.membership().voters()) {
            if (possible.test(voter) && (best.isNone() || isBetter(voter, best))) {
                best = voter;
            }
        }
        return best;
    }

    private boolean isBetter(NodeId one, NodeId other) {
        long longer = replicator.matchIndex(one) - replicator.matchIndex(other);
        return longer > 0 || (longer == 0 && context.priorityOf(one) > context.priorityOf(other));
    }
}
