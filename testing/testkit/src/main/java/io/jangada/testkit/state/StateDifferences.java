package io.jangada.testkit.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Compares the states of replicas, as {@link StateText} describes them. */
public final class StateDifferences {
    private static final int MAX_LINES = 10;
    private static final int MAX_VALUE = 100;
    private static final int COMMON = 20;

    private StateDifferences() {}

    /**
     * Returns a line for each path with different values, at most {@value #MAX_LINES}; empty if all states are equal.
     *
     * @param states the lines of each replica
     */
    public static List<String> between(SortedMap<String, SortedMap<String, String>> states) {
        TreeSet<String> paths = new TreeSet<>();
        states.values().forEach(state -> paths.addAll(state.keySet()));
        List<String> differences = new ArrayList<>();
        for (String path : paths) {
            Map<String, List<String>> replicas = new TreeMap<>();
            states.forEach((replica, state) -> replicas.computeIfAbsent(
                            state.getOrDefault(path, "nothing"), value -> new ArrayList<>())
                    .add(replica));
            if (replicas.size() > 1) {
                differences.add((path.isEmpty() ? "" : path + ": ") + describe(replicas));
            }
        }
        int more = differences.size() - MAX_LINES;
        if (more > 0) {
            differences.subList(MAX_LINES, differences.size()).clear();
            differences.add("and " + more + " more");
        }
        return differences;
    }

    private static String describe(Map<String, List<String>> replicas) {
        int common = commonPrefix(replicas.keySet().stream().toList());
        List<String> parts = new ArrayList<>();
        replicas.forEach((value, names) -> parts.add(excerpt(value, common) + " on " + String.join(", ", names)));
        return String.join("; ", parts);
    }

    private static int commonPrefix(List<String> values) {
        String first = values.get(0);
        int length = first.length();
        for (String value : values) {
            int same = 0;
            while (same < Math.min(length, value.length()) && value.charAt(same) == first.charAt(same)) {
                same++;
            }
            length = same;
        }
        return length;
    }

    /** Shortens a long value to the part after the common beginning. */
    private static String excerpt(String value, int common) {
        if (value.length() <= MAX_VALUE) {
            return value;
        }
        int from = Math.max(0, common - COMMON);
        int to = Math.min(value.length(), from + MAX_VALUE);
        return (from > 0 ? "…" : "") + value.substring(from, to) + (to < value.length() ? "…" : "");
    }
}
