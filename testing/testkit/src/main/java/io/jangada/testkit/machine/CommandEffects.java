package io.jangada.testkit.machine;

import java.util.Optional;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Detects a simulation that tests nothing, because the state machine ignores or rejects all commands: the state never
 * changes, and all results are equal.
 */
final class CommandEffects {
    private @Nullable SortedMap<String, String> firstResult;
    private @Nullable SortedMap<String, String> firstState;
    private boolean any;

    /** Records a result. One that cannot be read may show an effect. */
    void result(Optional<SortedMap<String, String>> lines) {
        if (firstResult == null) {
            firstResult = lines.orElse(null);
        }
        any = any || lines.isEmpty() || !lines.get().equals(firstResult);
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

    /** Returns the result of all commands, for a message. */
    String onlyResult() {
        return firstResult == null ? "" : String.join(", ", firstResult.values());
    }
}
