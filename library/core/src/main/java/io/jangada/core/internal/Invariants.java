package io.jangada.core.internal;

/**
 * Checks invariants of the protocol. The checks are always on. A violation is a bug of this library, and stops the node
 * before it can do harm.
 */
public final class Invariants {

    private Invariants() {}

    /**
     * Checks an invariant. Use {@link #violated} for a message that is not a constant.
     *
     * @throws IllegalStateException with this message if the condition is false
     */
    public static void require(boolean condition, String message) {
        if (!condition) {
            throw violated(message);
        }
    }

    /** Returns the exception to throw, so that the message is built only when an invariant does not hold. */
    public static IllegalStateException violated(String message) {
        return new IllegalStateException("violated invariant: " + message);
    }
}
