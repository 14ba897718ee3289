package io.jangada.testkit.machine;

import java.util.Optional;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Detects a simulation that tests nothing, because the state machine ignores or rejects all commands: the state never
 * changes.
 */
final class CommandEffects {
    private @Nullable SortedMap<String, String> firstResult;
    private @Nullable SortedMap<String, String> firstState;
    private boolean resultsDiffer;
    private boolean any;

    /** Records a result. Different results show no effect, because each can be an error message. */
    void result(Optional<SortedMap<String, String>> lines) {
        if (firstResult == null) {
            firstResult = lines.orElse(null);
        }
        resultsDiffer |= lines.isEmpty() || !lines.get().equals(firstResult);
    }

    /** Records a state. One that cannot be read may show an effect. */
    void state(Optional<SortedMap<String, String>> lines) {
        if (firstState == null) {
            firstState = lines.orElse(null);
        }
        any = any || lines.isEmpty() || !lines.get().equals(firstState);
    }

    /** Returns whether a command has had an effect, or may have had one. */
    boolean any() {
        return any;
    }

    String describeResults() {
        return (resultsDiffer ? "the first result was " : "each result was ")
                + (firstResult == null ? "" : String.join(", ", firstResult.values()));
    }
}
