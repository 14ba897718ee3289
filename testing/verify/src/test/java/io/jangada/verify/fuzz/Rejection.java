package io.jangada.verify.fuzz;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides whether the exception of a parser is a clear error. */
final class Rejection {
    /** The traces of an exception without a message, or of one that was printed instead of explained. */
    private static final Pattern UNCLEAR = Pattern.compile("^\\s*$|^null$|: null($|\\. )|\\bjava\\.[\\w.]+Exception");

    /** A parser that catches one of these has used a value that it has not checked. */
    private static final List<Class<?>> ACCIDENTS = List.of(
            NullPointerException.class,
            IndexOutOfBoundsException.class,
            NegativeArraySizeException.class,
            ClassCastException.class,
            Error.class);

    private Rejection() {}

    /** A call of a parser. */
    interface Parsing {
        void run() throws Exception;
    }

    /**
     * Returns true if the call succeeds, and false if it fails with a clear error of the documented type. Throws each
     * other exception.
     */
    static boolean passes(Class<? extends Exception> documented, Parsing parsing) throws Exception {
        try {
            parsing.run();
            return true;
        } catch (Exception e) {
            if (!documented.isInstance(e)) {
                throw e;
            }
            if (isUnclear(String.valueOf(e.getMessage())) || isAccident(e)) {
                throw new AssertionError("The error is not clear: " + e.getMessage(), e);
            }
            return false;
        }
    }

    static boolean isUnclear(String message) {
        return UNCLEAR.matcher(message).find();
    }

    private static boolean isAccident(@Nullable Throwable failure) {
        if (failure == null) {
            return false;
        }
        // The parsers of the JDK for certificates have such accidents, which we can only catch.
        boolean ours = Stream.of(failure.getStackTrace())
                .noneMatch(call -> call.getClassName().startsWith("sun.security."));
        return (ours && ACCIDENTS.stream().anyMatch(type -> type.isInstance(failure)))
                || isAccident(failure.getCause());
    }
}
