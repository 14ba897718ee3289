package io.jangada.kv.model;

/**
 * One comparison of a transaction. It compares an attribute of a key, or of all keys in a range, with {@code value}
 * (for {@link Target#VALUE}) or with {@code number} (for the other targets).
 */
public record Compare(Result result, Target target, Bytes key, Bytes rangeEnd, long number, Bytes value) {

    public enum Result {
        EQUAL,
        GREATER,
        LESS,
        NOT_EQUAL
    }

    public enum Target {
        VERSION,
        CREATE,
        MOD,
        VALUE,
        LEASE
    }
}
