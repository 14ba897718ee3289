package io.jangada.testkit.history;

import org.jspecify.annotations.Nullable;

/**
 * One operation of a client: its request, its times and its result.
 *
 * <p>All clients must use the same clock. An operation precedes another one only if it returned strictly before the
 * other's invocation. If the outcome is unknown, {@code returned} is {@link #NEVER} and there is no output: the
 * operation may have happened at any time after its invocation, or not at all. If {@code returned} is finite and there
 * is no output, the operation happened by then with an unknown result.
 *
 * @param client the number of the client, for reports only
 * @param output the result; null if the client has not received one
 */
public record Operation<I, O>(
        int client,
        long invoked,
        long returned,
        I input,
        @Nullable O output) {

    /** The return time of an operation that has not returned. */
    public static final long NEVER = Long.MAX_VALUE;

    public Operation {
        if (returned < invoked) {
            throw new IllegalArgumentException("operation of client " + client + " returned at " + returned
                    + ", before it was invoked at " + invoked);
        }
    }

    /** Returns whether this operation has certainly happened. */
    public boolean happened() {
        return returned != NEVER;
    }
}
