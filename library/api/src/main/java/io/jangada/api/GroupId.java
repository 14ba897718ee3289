package io.jangada.api;

/** The identity of a Raft group among the groups that share a process and its connections. */
public record GroupId(long value) {

    /** The group of a process that has only one. */
    public static final GroupId FIRST = new GroupId(1);

    /** Returns the value in hexadecimal. */
    @Override
    public String toString() {
        return Long.toHexString(value);
    }

    // The first call of a generated method takes milliseconds, which would delay each start.
    @Override
    public boolean equals(Object other) {
        return other instanceof GroupId that && value == that.value;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(value);
    }
}
