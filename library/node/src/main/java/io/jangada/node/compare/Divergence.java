package io.jangada.node.compare;

import io.jangada.api.StateComparison;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.quorum.Quorum;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The rule that names suspects, and the suspects that no later comparison has cleared. Not thread-safe. */
final class Divergence {
    private final NodeId self;

    /** The members whose latest digest differed from that of this node. */
    private final Set<NodeId> different = new TreeSet<>();

    private @Nullable StateComparison current;

    Divergence(NodeId self) {
        this.self = self;
    }

    /** Returns the digest of a majority, or null. An only voter is one, but no better evidence than its learner. */
    static @Nullable Long agreed(Membership members, Map<NodeId, Long> digests) {
        Long agreed = Quorum.agreed(members, digests::get);
        return Collections.frequency(digests.values(), agreed) > 1 ? agreed : null;
    }

    /**
     * @param copies the members that only repeat the state of another one, so that they decide nothing against a voter
     */
    static StateComparison judge(
            long index, NodeId self, Membership members, Map<NodeId, Long> digests, Set<NodeId> copies) {
        boolean differ = Set.copyOf(digests.values()).size() > 1;
        Map<NodeId, Long> opinions = new HashMap<>(digests);
        if (differ
                || !StatePeers.withState(members).stream()
                        .filter(members::isVoter)
                        .allMatch(digests::containsKey)) {
            opinions.keySet().removeAll(copies);
        }
        Long agreed = agreed(members, opinions);
        boolean decided = agreed != null;
        List<NodeId> equal = new ArrayList<>();
        List<NodeId> suspects = new ArrayList<>();
        List<NodeId> missing = new ArrayList<>();
        for (NodeId member : StatePeers.withState(members)) {
            Long digest = digests.get(member);
            if (digest == null) {
                missing.add(member);
            } else if (digest.equals(digests.get(self))) {
                equal.add(member);
            }
            if (digest != null && (decided ? !digest.equals(agreed) : differ)) {
                suspects.add(member);
            }
        }
        return new StateComparison(index, equal, suspects, decided, missing);
    }

    @Nullable
    StateComparison current() {
        return current;
    }

    /** Returns the members with another state, unless a majority has decided which state is right. */
    Set<NodeId> disputed() {
        return current == null || current.decided() ? Set.of() : different;
    }

    /** Continues the {@link #disputed} differences of an earlier run. */
    void resume(List<NodeId> members, long index) {
        different.addAll(members);
        derive(new StateComparison(index, List.of(self), List.of(), false, List.of()), false);
    }

    /** Adds a result. A member that is missing in it stays a suspect. */
    void add(StateComparison result) {
        if (!result.equal().contains(self)) {
            return;
        }
        different.addAll(result.suspects());
        result.equal().forEach(different::remove);
        if (result.decided() && result.suspects().contains(self)) {
            current = result;
        } else if (current == null || !result.suspects().isEmpty()) {
            derive(result, result.decided());
        } else {
            derive(current, current.decided() || result.decided());
        }
    }

    /**
     * Returns whether the open membership change chooses the state of this node: this node keeps its vote, and each
     * member with another state loses its vote or is among the receivers of a snapshot. At least one loses its vote.
     */
    boolean isChosenBy(Membership members, Set<NodeId> receivers) {
        Set<NodeId> leaving = new TreeSet<>(members.outgoing());
        members.voters().forEach(leaving::remove);
        return members.voters().contains(self)
                && different.stream().anyMatch(leaving::contains)
                && different.stream().allMatch(other -> leaving.contains(other) || receivers.contains(other));
    }

    /** Clears a member that was removed or rebuilt. */
    void forget(NodeId member) {
        if (different.remove(member) && current != null) {
            derive(current, current.decided());
        }
    }

    private void derive(StateComparison found, boolean decided) {
        Set<NodeId> suspects = new TreeSet<>(different);
        suspects.addAll(decided ? List.of() : found.equal());
        current = different.isEmpty()
                ? null
                : new StateComparison(found.index(), found.equal(), List.copyOf(suspects), decided, found.missing());
    }
}
