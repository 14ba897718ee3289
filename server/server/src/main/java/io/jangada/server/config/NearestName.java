package io.jangada.server.config;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.function.IntUnaryOperator;
import java.util.function.UnaryOperator;

/** Finds the known name that is most similar to an unknown one, for suggestions in error messages. */
public final class NearestName {

    private NearestName() {}

    /** Returns the most similar known name; empty if even that one differs in too many characters. */
    public static Optional<String> of(String given, Collection<String> known) {
        return nearest(given, known, UnaryOperator.identity(), length -> Math.max(2, length / 4));
    }

    /**
     * Returns the known name of which the given one is probably a misspelling. Case and separators do not count, and
     * short names must be more similar than for {@link #of}.
     */
    public static Optional<String> ofMisspelling(String given, Collection<String> known) {
        return nearest(
                given,
                known,
                name -> name.toLowerCase(Locale.ROOT).replace("_", "").replace("-", ""),
                length -> Math.min(2, length / 3));
    }

    /**
     * Returns the variable of the key that an unknown variable probably means, both without their prefix. The variable
     * can be misspelled, or lack the last word of a long key, as {@code TRUSTED_CA} does.
     */
    public static Optional<String> ofVariable(String given, Collection<String> keys) {
        String key = given.toLowerCase(Locale.ROOT).replace('_', '-');
        return ofMisspelling(key, keys)
                .or(() -> nearest(key, keys, UnaryOperator.identity(), length -> length / 5))
                .or(() -> keys.stream()
                        .filter(known ->
                                key.contains("-") && known.lastIndexOf('-') == key.length() && known.startsWith(key))
                        .findFirst())
                .map(near -> near.toUpperCase(Locale.ROOT).replace('-', '_'));
    }

    private static Optional<String> nearest(
            String given, Collection<String> known, UnaryOperator<String> normal, IntUnaryOperator maxEdits) {
        String from = normal.apply(given);
        return known.stream()
                .filter(name -> isWithin(from, normal.apply(name), maxEdits.applyAsInt(name.length())))
                .min(Comparator.comparingInt(name -> edits(from, normal.apply(name), Integer.MAX_VALUE)));
    }

    /** Compares the lengths first, so that a long text takes no time. */
    private static boolean isWithin(String from, String to, int maxEdits) {
        return Math.abs(from.length() - to.length()) <= maxEdits && edits(from, to, maxEdits) <= maxEdits;
    }

    /**
     * Returns the number of characters to insert, delete, replace or swap with their neighbor. If that exceeds the
     * limit, returns any number above the limit.
     */
    private static int edits(String from, String to, int limit) {
        // A row depends only on the two before it.
        int[][] rows = new int[3][to.length() + 1];
        for (int i = 0; i <= from.length(); i++) {
            int[] row = rows[i % 3];
            int[] previous = rows[(i + 2) % 3];
            row[0] = i;
            int least = i;
            for (int j = 1; j <= to.length(); j++) {
                if (i == 0) {
                    row[j] = j;
                    continue;
                }
                int change = previous[j - 1] + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
                row[j] = Math.min(change, 1 + Math.min(previous[j], row[j - 1]));
                if (i > 1
                        && j > 1
                        && from.charAt(i - 1) == to.charAt(j - 2)
                        && from.charAt(i - 2) == to.charAt(j - 1)) {
                    row[j] = Math.min(row[j], 1 + rows[(i + 1) % 3][j - 2]);
                }
                least = Math.min(least, row[j]);
            }
            // No later row has a smaller number.
            if (least > limit) {
                return least;
            }
        }
        return rows[from.length() % 3][to.length()];
    }
}
