package io.jangada.objects.json;

import org.jspecify.annotations.Nullable;

/** Thrown if a type or value cannot be written or read. The message starts with the path of the field. */
public final class UnstorableException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;
    private static final int MAX_PATH_CHARS = 200;

    private String path = "";
    private String advice = "";
    private boolean advises;

    public UnstorableException(String problem) {
        super(problem);
    }

    public UnstorableException(String problem, @Nullable Throwable cause) {
        super(problem, cause);
    }

    static UnstorableException sameName(Object one, Object other) {
        return new UnstorableException(one + " and " + other + " have the same name. Give one of them a @StoredName");
    }

    /** Returns an exception whose message names a step of a migration. */
    static UnstorableException advising(String problem) {
        return new UnstorableException(problem).orAdvise("");
    }

    /** Adds the step of a migration that solves the problem, unless the message has one. */
    public UnstorableException orAdvise(String step) {
        if (!advises) {
            advice = step.isEmpty() ? "" : ". " + step;
            advises = true;
        }
        return this;
    }

    /** Adds a step to the start of the path. */
    public UnstorableException in(String step) {
        path = shortened(step + path);
        return this;
    }

    private static String shortened(String text) {
        return text.length() > MAX_PATH_CHARS ? text.substring(0, MAX_PATH_CHARS) + "..." : text;
    }

    @Override
    public String getMessage() {
        return (path.isEmpty() ? "" : path + ": ") + super.getMessage() + advice;
    }
}
