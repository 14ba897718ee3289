package io.jangada.objects;

import java.util.Arrays;

/**
 * Thrown if a {@link Command} or {@link Query} has thrown an exception, with the message of that exception. The command
 * has changed nothing. The cause names the original line.
 */
public final class CommandFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Precedes each superclass in a location. */
    static final String PARENT = ", extends ";

    private final String exceptionClass;
    private final String[] parents;

    CommandFailedException(String exceptionClass, String message, String location) {
        super(message, new Throwable(exceptionClass + " at " + location.split(PARENT)[0]));
        String[] parts = location.split(PARENT);
        this.parents = Arrays.copyOfRange(parts, 1, parts.length);
        this.exceptionClass = exceptionClass;
    }

    /** Returns the name of the class of the original exception, as {@link Class#getName} does. */
    public String exceptionClass() {
        return exceptionClass;
    }

    /** Returns whether the original exception has this class or a subclass of it. */
    public boolean is(Class<? extends Throwable> type) {
        return type.getName().equals(exceptionClass) || Arrays.asList(parents).contains(type.getName());
    }
}
