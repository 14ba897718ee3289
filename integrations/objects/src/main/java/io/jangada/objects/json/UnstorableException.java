package io.jangada.objects.json;

/** Thrown if a type or value cannot be written or read. The message starts with the path of the field. */
public final class UnstorableException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;
    private static final int MAX_PATH_CHARS = 200;

    private String path = "";

    public UnstorableException(String problem) {
        super(problem);
    }

    UnstorableException(String problem, Throwable cause) {
        super(problem, cause);
    }

    static UnstorableException sameName(Object one, Object other) {
        return new UnstorableException(one + " and " + other + " have the same name. Give one of them a @StoredName");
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
