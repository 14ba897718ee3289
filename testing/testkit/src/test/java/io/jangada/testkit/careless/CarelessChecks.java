package io.jangada.testkit.careless;

import io.jangada.api.error.CommandRejectedException;
import io.jangada.api.error.RaftException;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Judges the results of commands and reads, as clients see them. */
final class CarelessChecks {
    final Set<String> committedPoison = new TreeSet<>();
    final Set<String> skipped = new TreeSet<>();
    final Set<String> acknowledged = new TreeSet<>();
    String violation = "";
    private final Set<String> withoutEffect = new TreeSet<>();
    private List<String> longest = List.of();

    void require(boolean holds, String property, Object what) {
        if (!holds && violation.isEmpty()) {
            violation = property + ": " + what;
        }
    }

    void commandEnded(String command, @Nullable Object result, @Nullable Throwable failure) {
        if (failure == null) {
            require(
                    Objects.equals(result, command.startsWith("null") ? null : command),
                    "RightResult",
                    command + " returns " + result);
            acknowledged.add(command);
        } else if (failure instanceof RaftException known && known.hadNoEffect()) {
            withoutEffect.add(command);
        }
        require(
                command.startsWith("invalid")
                        ? withoutEffect.contains(command)
                        : !(failure instanceof CommandRejectedException),
                "Validation",
                command + " ends with " + failure);
        require(!String.valueOf(failure).contains("has expired"), "SessionsContinue", command);
    }

    /** Returns the check for a linearizable read that begins now. */
    Consumer<List<String>> readBegins() {
        Set<String> expected = Set.copyOf(acknowledged);
        Set<String> committed = new TreeSet<>(committedPoison);
        Set<String> absent = Set.copyOf(skipped);
        return lines -> {
            Set<String> found = Set.copyOf(lines);
            require(found.containsAll(expected), "NoLoss", lines);
            require(found.size() == lines.size() && Collections.disjoint(found, withoutEffect), "AtMostOnce", lines);
            require(Collections.disjoint(found, absent), "OneDecision", lines + " after a read without " + absent);
            committed.removeAll(found);
            skipped.addAll(committed);
            List<String> others =
                    lines.stream().filter(line -> !line.startsWith("poison")).toList();
            int common = Math.min(others.size(), longest.size());
            require(others.subList(0, common).equals(longest.subList(0, common)), "OneHistory", lines);
            longest = others.size() > common ? others : longest;
        };
    }
}
