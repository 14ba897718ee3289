package io.jangada.api;

/** The identity of a cluster. A node rejects data folders and connections of other clusters. */
public record ClusterId(long value) {
    /** Returns the value in hexadecimal. */
    @Override
    public String toString() {
        return Long.toHexString(value);
    }

    // The first call of a generated method takes milliseconds, which would delay each start.
    @Override
    public boolean equals(Object other) {
        return other instanceof ClusterId that && value == that.value;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(value);
    }
}
