package io.jangada.testkit.sim.world;

import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import java.util.List;

/** A known limit: a node without the identity of its group recognizes the group only by the members that it knows. */
public final class GroupRecognition {
    private GroupRecognition() {}

    /** Returns whether the membership of a node has evidence, and the current one shares none of it. */
    public static boolean looksForeign(Membership known, Membership current) {
        if (known.identity() != 0) {
            return current.identity() != known.identity();
        }
        List<NodeId> identified = known.members().stream()
                .filter(node -> known.infoOf(node).incarnation() != 0)
                .toList();
        return !identified.isEmpty()
                && identified.stream()
                        .noneMatch(node -> known.infoOf(node).incarnation()
                                == current.infoOf(node).incarnation());
    }

    /** Returns whether a member must be replaced. One that was added with its incarnation must still catch up. */
    public static boolean needsReplacement(NodeId node, Membership known, Membership current) {
        return known.identity() == 0
                && current.isMember(node)
                && (known.isMember(node) ? known : current).infoOf(node).incarnation() == 0
                && looksForeign(known, current);
    }
}
