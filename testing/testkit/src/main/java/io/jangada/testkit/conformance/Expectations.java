package io.jangada.testkit.conformance;

import org.jspecify.annotations.Nullable;

/** Assertions that need no test framework. */
final class Expectations {
    private static final int MAX_CHARACTERS = 600;

    private Expectations() {}

    static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new AssertionError(otherwise);
        }
    }

    static void requireEqual(String subject, @Nullable Object actual, Object expected) {
        if (!expected.equals(actual)) {
            throw new AssertionError(subject + " is " + shorten(actual) + ", but must be " + shorten(expected));
        }
    }

    private static String shorten(@Nullable Object value) {
        String text = String.valueOf(value);
        return text.length() <= MAX_CHARACTERS ? text : text.substring(0, MAX_CHARACTERS) + "...";
    }
}
