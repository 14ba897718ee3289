package io.jangada.objects.index;

import io.jangada.objects.json.UnstorableException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The declaration of an index.
 *
 * @param name its class and field, for messages
 * @param function returns the value of a row, or null if the index omits the row
 * @param encoder returns a string with the order of a value. No such string is the start of another one
 */
public record IndexRule(
        String name, boolean isUnique, Function<Object, @Nullable Object> function, Function<Object, String> encoder) {
    /** Returns the value of a row, null, or the exception of the function. */
    @Nullable
    Object valueOf(Object row) {
        try {
            return row instanceof UnstorableException unreadable ? unreadable : function.apply(row);
        } catch (Exception | AssertionError | LinkageError | StackOverflowError e) {
            return e;
        }
    }

    UnstorableException failure(Object key, String problem) {
        return new UnstorableException(
                "The index " + name + " has no value for the row " + key + ": " + problem
                        + ". Correct the row, or let the function return null for it",
                new IllegalStateException(problem));
    }
}
