package io.jangada.testkit.check;

/** Thrown if a node breaks a rule of the protocol. The cause is always a bug, in the code under test or in its test. */
public final class SafetyViolation extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String promise;

    /**
     * Creates a violation.
     *
     * @param promise the name of the checker, for example {@code ElectionSafety}
     * @param message what the node did and what was expected
     */
    public SafetyViolation(String promise, String message) {
        super(promise + ": " + message);
        this.promise = promise;
    }

    /** Returns the name of the checker that found the violation. */
    public String promise() {
        return promise;
    }
}
