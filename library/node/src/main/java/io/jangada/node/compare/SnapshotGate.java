package io.jangada.node.compare;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.core.RaftStatus;
import io.jangada.core.event.Effects;
import io.jangada.core.model.NodeId;
import io.jangada.core.quorum.Quorum;
import io.jangada.node.duty.Turn;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the pieces of a snapshot until this leader has compared its state, so that a suspect sends none. Only for the
 * thread of the loop.
 */
final class SnapshotGate {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotGate.class);

    private final Map<NodeId, Effects.ReadChunk> held = new TreeMap<>();

    /** Snapshots up to this index need no further comparison. */
    private long clearedIndex;

    /**
     * A later snapshot can replace the cleared one during the comparison. Another comparison could end the same way.
     */
    private long openUntilNanos = Long.MIN_VALUE;

    private boolean waits;
    private boolean warned;

    void hold(Effects.ReadChunk chunk) {
        held.put(chunk.peer(), chunk);
    }

    boolean isEmpty() {
        return held.isEmpty();
    }

    void run(Turn turn, ComparisonRounds comparisons, Consumer<Effects.ReadChunk> reader) {
        RaftStatus status = turn.status();
        held.values()
                .removeIf(chunk -> !status.leads()
                        || chunk.term() != status.term()
                        || !turn.members().isMember(chunk.peer()));
        // The removal of the wrong members can need the receiver for its quorum, and so can any later mark.
        boolean chosen = comparisons.isChosen(turn, held.keySet());
        boolean refuses = !held.isEmpty() && !chosen && comparisons.isSuspect(turn);
        if (refuses && !warned) {
            LOG.warn(
                    inGroup("node {} sends no snapshot to {}, because its state differs from that of another member."
                            + " Remove the wrong members in one change while a right one leads, or correct the digest"
                            + " and change digestFormat(). To trust this state instead, delete {}, and restart"),
                    turn.self(),
                    List.copyOf(held.keySet()),
                    comparisons.describeDisputes());
        }
        warned = refuses;
        if (held.isEmpty() || refuses) {
            return;
        }
        boolean open = chosen || turn.nowNanos() < openUntilNanos || !canCompare(turn);
        for (Effects.ReadChunk chunk : List.copyOf(held.values())) {
            if (open || chunk.snapshot().index() <= clearedIndex) {
                clearedIndex = Math.max(clearedIndex, chunk.snapshot().index());
                held.remove(chunk.peer());
                reader.accept(chunk);
            }
        }
        if (!held.isEmpty() && !waits) {
            waits = true;
            // A snapshot or digest that hangs must not keep the state from a member.
            long deadlineNanos = turn.nowNanos() + 300 * turn.electionNanos();
            comparisons.request(status.commitIndex(), deadlineNanos, turn, (result, ended) -> {
                waits = false;
                openUntilNanos = ended.nowNanos() + 2 * ended.electionNanos();
            });
        }
    }

    /** Without another member and a majority for the mark, waiting would only delay the recovery of the group. */
    private static boolean canCompare(Turn turn) {
        return StatePeers.peers(turn).stream().anyMatch(peer -> !StatePeers.isAbsent(turn, peer))
                && Quorum.isMajority(turn.members(), voter -> !StatePeers.isAbsent(turn, voter));
    }
}
