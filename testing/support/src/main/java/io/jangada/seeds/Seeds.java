package io.jangada.seeds;

/** Scales the seed counts of all random tests by the property {@code jangada.seeds.percent}. */
public final class Seeds {
    private static final String PROPERTY = "jangada.seeds.percent";

    private Seeds() {}

    /** Returns how many seeds to run, at least one, if CI runs this many. */
    public static int count(int inCi) {
        return Math.toIntExact(((long) inCi * percent() + 99) / 100);
    }

    /** Returns whether fewer seeds run than in CI. A sample can lack a rare event, so a test must not demand it. */
    public static boolean isSample() {
        return percent() < 100;
    }

    private static int percent() {
        String value = System.getProperty(PROPERTY, "100");
        if (!value.matches("[1-9]\\d{0,5}")) {
            throw new IllegalArgumentException(
                    "Cannot scale the seeds by '" + value + "'. Set -D" + PROPERTY + " to a number from 1 to 999999.");
        }
        return Integer.parseInt(value);
    }
}
