package io.jangada.objects;

/**
 * Thrown if a {@link Command} or {@link Query} has thrown an exception, with the message of that exception. The changes
 * before it remain. Also thrown if the result cannot be copied.
 */
public final class CommandFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String exceptionClass;
    private final String location;

    CommandFailedException(String exceptionClass, String message, String location) {
        super(message);
        this.exceptionClass = exceptionClass;
        this.location = location;
    }

    /** Returns the name of the class of the original exception, as {@link Class#getName} does. */
    public String exceptionClass() {
        return exceptionClass;
    }

    /** Returns the original exception, with the line that has thrown it. */
    @Override
    public String toString() {
        return super.toString() + " (" + exceptionClass + " at " + location + ")";
    }
}
