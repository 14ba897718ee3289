package io.jangada.core.model;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A requested change of the membership. All steps take effect together.
 *
 * @param steps the steps; only one may name each member
 * @param expectedIndex the {@link MembershipAt#index} that the current membership must have; {@link #ANY} to skip the
 *     check
 * @param force whether to skip the checks that {@link #forced} lists
 */
public record MembershipChange(List<MembershipStep> steps, long expectedIndex, boolean force) {
    /** The value of {@code expectedIndex} that accepts every current membership. */
    public static final long ANY = -1;

    public MembershipChange {
        steps = List.copyOf(steps);
        if (steps.isEmpty()) {
            throw new IllegalArgumentException("a membership change needs at least one step");
        }
        Set<NodeId> named = new HashSet<>();
        for (MembershipStep step : steps) {
            if (!named.add(step.node())) {
                throw new IllegalArgumentException(
                        "node " + step.node() + " is in more than one step of " + steps + "; combine them");
            }
        }
    }

    public static MembershipChange of(MembershipStep... steps) {
        return new MembershipChange(List.of(steps), ANY, false);
    }

    /** Returns a copy that is rejected unless the current membership has this index. */
    public MembershipChange ifAt(long index) {
        return new MembershipChange(steps, index, force);
    }

    /**
     * Returns a copy that skips the checks which keep the group available. The leader then makes the change even if
     *
     * <ul>
     *   <li>it reaches no majority of the new voters,
     *   <li>a learner to promote has not caught up, or its state machine lacks the state,
     *   <li>a witness and lagging voters would be a majority without a copy of some committed entries, or
     *   <li>the change adds the first witness, and a member may be too old to read it.
     * </ul>
     */
    public MembershipChange forced() {
        return new MembershipChange(steps, expectedIndex, true);
    }
}
