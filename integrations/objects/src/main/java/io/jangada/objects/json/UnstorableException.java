package io.jangada.objects.json;

/** Thrown if a type or value cannot be written or read. The message starts with the path of the field. */
public final class UnstorableException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;
    private static final int MAX_PATH_CHARS = 200;

    private String path = "";
    private boolean unknown;

    public UnstorableException(String problem) {
        super(problem);
    }

    UnstorableException(String problem, Throwable cause) {
        super(problem, cause);
    }

    /** Returns an exception for a name that the schema lacks. */
    static UnstorableException unknown(String name) {
        UnstorableException failure = new UnstorableException(shortened(name) + " is not known to all members."
                + " Register it on the builder or add it to its class, and upgrade all members before you use it");
        failure.unknown = true;
        return failure;
    }

    /** Returns whether a later schema may accept the value. */
    public boolean isUnknown() {
        return unknown;
    }

    /** Adds a step to the start of the path. */
    UnstorableException in(String step) {
        path = shortened(step + path);
        return this;
    }

    private static String shortened(String text) {
        return text.length() > MAX_PATH_CHARS ? text.substring(0, MAX_PATH_CHARS) + "..." : text;
    }

    @Override
    public String getMessage() {
        return (path.isEmpty() ? "" : path + ": ") + super.getMessage();
    }
}
