package io.jangada.api;

import io.jangada.core.model.NodeId;
import java.util.List;

/**
 * The result of comparing the {@linkplain StateMachine#stateForDigest digests} of the members, as one node sees it. The
 * node reports it as an event if it has new suspects. No list contains a witness.
 *
 * @param index the entry after which the digests were taken
 * @param equal this node and the members with the same digest; empty if this node has none
 * @param suspects the members whose state may be wrong; empty if no digests differ
 * @param decided true if a majority of the voters, and at least two members, have one digest. The suspects then differ
 *     from it, and stop. Otherwise each member with a digest is a suspect as soon as two differ
 * @param missing the members that were not compared: they are unreachable, lag, or have no digest of the same format
 */
public record StateComparison(
        long index, List<NodeId> equal, List<NodeId> suspects, boolean decided, List<NodeId> missing)
        implements NodeEvent {
    /** Copies the lists. */
    public StateComparison {
        equal = List.copyOf(equal);
        suspects = List.copyOf(suspects);
        missing = List.copyOf(missing);
    }

    /** Returns a sentence that names the members, and the remedy for a difference. */
    @Override
    public String toString() {
        if (suspects.isEmpty() && equal.isEmpty()) {
            return "the members " + missing + " were not compared";
        } else if (suspects.isEmpty()) {
            return "the members " + equal + " have equal states at index " + index
                    + (missing.isEmpty() ? "" : ", and " + missing + " were not compared");
        }
        return "the states of the members " + suspects + " differ at index " + index
                + (decided
                        ? " from that of the majority. Correct the state machine, and rebuild these replicas"
                        : ", and no majority agrees. Find out which state is right, and rebuild the other replicas");
    }
}
