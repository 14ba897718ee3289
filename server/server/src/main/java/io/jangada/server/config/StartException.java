package io.jangada.server.config;

import io.jangada.api.internal.FileErrors;
import io.jangada.kv.engine.DamagedStoreException;
import io.jangada.kv.engine.EngineException;
import io.jangada.storage.CorruptLogException;
import io.jangada.storage.CorruptSnapshotException;
import io.jangada.storage.StorageRefusedException;
import java.io.IOException;
import java.util.List;

/** Thrown if the server cannot start. The message says why and what to do. */
public final class StartException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String[] lines;
    private final boolean passing;

    public StartException(String message) {
        this(List.of(message));
    }

    /** Creates an exception whose message ends with the remedy if the cause is a failed file operation. */
    public StartException(String message, Throwable cause) {
        super(FileErrors.explained(message, cause), cause);
        this.lines = new String[] {String.valueOf(getMessage())};
        this.passing = isOfEnvironment(cause);
    }

    /** Creates an exception whose message has several lines. */
    public StartException(List<String> lines) {
        this(lines, false);
    }

    private StartException(List<String> lines, boolean passing) {
        super(String.join("\n", lines));
        this.lines = lines.toArray(String[]::new);
        this.passing = passing;
    }

    /** Returns an exception for a cause outside this server, such as a busy port. */
    public static StartException passing(String message) {
        return new StartException(List.of(message), true);
    }

    /** Returns whether a later start can succeed with the same settings, data and installation. */
    public boolean isPassing() {
        return passing;
    }

    private static boolean isOfEnvironment(Throwable failure) {
        boolean outside = false;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof StorageRefusedException
                    || cause instanceof CorruptLogException
                    || cause instanceof CorruptSnapshotException
                    || cause instanceof DamagedStoreException) {
                return false;
            }
            outside |= cause instanceof IOException
                    || cause instanceof EngineException
                    || cause instanceof OutOfMemoryError;
        }
        return outside;
    }

    /** Returns the lines of the message. A line break in one of them comes from a value, and must be escaped. */
    public List<String> lines() {
        return List.of(lines);
    }

    /** Returns an exception whose message consists of {@code what}, the reason, and for known errors, what to do. */
    public static StartException of(String what, Throwable cause) {
        return new StartException(what + ": " + reason(cause), cause);
    }

    private static String reason(Throwable failure) {
        if (failure instanceof OutOfMemoryError) {
            return "Java has too little memory or too few threads (" + failure.getMessage()
                    + "). Raise the limits of this user or container, or JANGADA_MEMORY";
        }
        if (failure instanceof LinkageError) {
            Throwable cause = failure.getCause();
            // The cause of a missing class only repeats its name.
            boolean missing = cause == null || cause instanceof ClassNotFoundException;
            return "a part of the program cannot be loaded (" + (missing ? failure : cause)
                    + "). The installation is incomplete or does not fit this system: install it again";
        }
        String message = failure.getMessage();
        return failure instanceof Error || message == null ? failure.toString() : message;
    }
}
