package io.jangada.core.membership;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * The rule for each new group: all first members must answer, and be empty. An erased data folder looks like a new one,
 * so a silent member may have the only copy of an existing group. No waiting time proves the opposite.
 */
public final class FoundingRule {
    /** The latest answer of a first member. */
    public enum Answer {
        NONE,
        EMPTY,
        DATA
    }

    private FoundingRule() {}

    /**
     * Returns the first members that prevent a new group, each with the reason.
     *
     * @param <M> an id, or the address of an instance with a list
     */
    public static <M> Map<M, String> obstacles(Collection<M> firstMembers, Function<M, Answer> answers) {
        Map<M, String> obstacles = new LinkedHashMap<>();
        for (M member : firstMembers) {
            Answer answer = answers.apply(member);
            if (answer != Answer.EMPTY) {
                obstacles.put(member, answer == Answer.NONE ? "it has not answered" : "it has data");
            }
        }
        return obstacles;
    }
}
