package io.jangada.testkit.history;

/**
 * The result of a check.
 *
 * @param explanation empty for a linearizable history; otherwise a few lines of text
 * @param steps how often the model was called
 */
public record CheckResult(Verdict verdict, String explanation, long steps) {

    /** The possible results of a check. */
    public enum Verdict {
        LINEARIZABLE,
        VIOLATION,
        /** The budget was exhausted before a decision. */
        UNDECIDED
    }

    public boolean linearizable() {
        return verdict == Verdict.LINEARIZABLE;
    }
}
