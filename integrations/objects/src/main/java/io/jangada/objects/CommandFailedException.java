package io.jangada.objects;

/**
 * Thrown if a {@link Command} or {@link Query} has thrown an exception, with the message of that exception. The changes
 * before it remain. The cause names the original line.
 */
public final class CommandFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String exceptionClass;

    CommandFailedException(String exceptionClass, String message, String location) {
        super(message, new Throwable(exceptionClass + " at " + location));
        this.exceptionClass = exceptionClass;
    }

    /** Returns the name of the class of the original exception, as {@link Class#getName} does. */
    public String exceptionClass() {
        return exceptionClass;
    }
}
