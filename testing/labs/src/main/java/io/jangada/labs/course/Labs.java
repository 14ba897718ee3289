package io.jangada.labs.course;

import io.jangada.labs.LabPart;
import io.jangada.labs.Scenario;
import io.jangada.labs.kv.KvScenarios;
import io.jangada.labs.raft.RaftScenarios;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The scenarios of the labs, found by part or by name, ignoring case. Immutable. */
public final class Labs {
    private static final int MAX_SUGGESTIONS = 6;

    private final List<Scenario> scenarios;

    /**
     * Creates a collection of scenarios.
     *
     * @param scenarios the scenarios in the order in which to run them
     * @throws IllegalArgumentException if two scenarios have the same name, or one has the name of a part
     */
    public Labs(List<Scenario> scenarios) {
        this.scenarios = List.copyOf(scenarios);
        Set<String> names = new HashSet<>();
        for (LabPart part : LabPart.values()) {
            names.add(lower(part.label()));
        }
        for (Scenario scenario : scenarios) {
            if (!names.add(lower(scenario.name()))) {
                throw new IllegalArgumentException(
                        "there are two labs named '" + scenario.name() + "'; each lab needs a unique name");
            }
        }
    }

    /** Returns all scenarios of the course that this project implements, in the order of the course. */
    public static Labs all() {
        return new Labs(Stream.concat(RaftScenarios.all().stream(), KvScenarios.all().stream())
                .toList());
    }

    /** Returns all scenarios, in order. */
    public List<Scenario> scenarios() {
        return scenarios;
    }

    /** Returns the scenarios of a part, in order. */
    public List<Scenario> of(LabPart part) {
        return scenarios.stream().filter(scenario -> scenario.part() == part).toList();
    }

    /**
     * Returns the scenarios with this name: those of a part, for example {@code 3b}, or a single one, for example
     * {@code BasicAgree}. The course's names are accepted too, for example {@code TestBasicAgree3B}.
     *
     * @return the scenarios; empty if there is no such name
     */
    public List<Scenario> find(String word) {
        String wanted = lower(word);
        for (LabPart part : LabPart.values()) {
            if (wanted.equals(lower(part.label()))) {
                return of(part);
            }
        }
        return first(scenario -> wanted.equals(lower(scenario.name())))
                .or(() -> first(scenario -> courseNames(scenario).contains(wanted)))
                .stream()
                .toList();
    }

    private Optional<Scenario> first(Predicate<Scenario> matches) {
        return scenarios.stream().filter(matches).findFirst();
    }

    private static Set<String> courseNames(Scenario scenario) {
        String name = lower(scenario.name());
        String label = lower(scenario.part().label());
        String bare = name.endsWith(label) ? name.substring(0, name.length() - label.length()) : name;
        return Set.of(bare, bare + label, "test" + bare, "test" + bare + label);
    }

    /**
     * Returns suggestions for an unknown name: the names that contain it, or else the most similar one if it is similar
     * enough.
     */
    public List<String> suggestions(String word) {
        String wanted = lower(word);
        List<String> holding = names().filter(
                        name -> wanted.length() >= 2 && lower(name).contains(wanted))
                .limit(MAX_SUGGESTIONS)
                .toList();
        if (!holding.isEmpty()) {
            return holding;
        }
        Optional<String> nearest = names().min(Comparator.comparingInt(name -> edits(wanted, lower(name))));
        return nearest.filter(name -> edits(wanted, lower(name)) <= Math.max(1, name.length() / 3)).stream()
                .toList();
    }

    private Stream<String> names() {
        return Stream.concat(
                Arrays.stream(LabPart.values()).map(LabPart::label),
                scenarios.stream().map(Scenario::name));
    }

    private static String lower(String word) {
        return word.toLowerCase(Locale.ROOT);
    }

    /** Returns the edit distance between two words. */
    private static int edits(String from, String to) {
        int[] row = new int[to.length() + 1];
        Arrays.setAll(row, column -> column);
        for (int i = 1; i <= from.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= to.length(); j++) {
                int exchanged = diagonal + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(exchanged, 1 + Math.min(row[j], row[j - 1]));
            }
        }
        return row[to.length()];
    }

    /** Returns a short description of a part. */
    public static String about(LabPart part) {
        return switch (part) {
            case ELECTION -> "leader election";
            case LOG -> "the log";
            case PERSISTENCE -> "persistence";
            case SNAPSHOTS -> "snapshots";
            case KV -> "key-value service";
            case KV_SNAPSHOTS -> "key-value service with snapshots";
        };
    }
}
