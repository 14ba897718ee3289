package io.jangada.testkit.check;

import java.util.HashMap;
import java.util.Map;

/**
 * Checks that two logs are equal up to an entry if they have that entry's index and term in common (§5.3).
 *
 * <p>Each entry is checked when it is written: the same index and term must mean the same content and the same previous
 * term. The rest follows by induction, so the cost does not depend on the length of the logs.
 */
public final class LogMatching {
    private record Position(long index, long term) {}

    private record Content(long digest, long previousTerm) {}

    private final Map<Position, Content> known = new HashMap<>();

    /** Checks an entry that a node writes after an entry of {@code previousTerm} (0 for the first entry). */
    public void written(long index, Slot slot, long previousTerm) {
        Content content = new Content(slot.digest(), previousTerm);
        Content earlier = known.putIfAbsent(new Position(index, slot.term()), content);
        if (earlier != null && !earlier.equals(content)) {
            throw new SafetyViolation(
                    "LogMatching",
                    "two entries with index " + index + " and term " + slot.term() + " differ: "
                            + (earlier.digest() == slot.digest()
                                    ? "one follows term " + earlier.previousTerm() + ", one term " + previousTerm
                                    : "their contents differ"));
        }
    }
}
