package io.jangada.kv.model;

/**
 * The right of a role to read or write a range of keys, or the single key if {@code rangeEnd} is empty.
 *
 * @param rangeEnd as in {@link RangeRequest}: a single zero byte means no upper bound
 */
public record Permission(Type type, Bytes key, Bytes rangeEnd) {

    /** The types of permissions, with the names of etcd. */
    public enum Type {
        READ,
        WRITE,
        READWRITE;

        /** Returns whether this type includes reading. */
        public boolean reads() {
            return this != WRITE;
        }

        /** Returns whether this type includes writing. */
        public boolean writes() {
            return this != READ;
        }
    }

    /** Returns whether both permissions have the same keys. */
    public boolean hasKeysOf(Bytes otherKey, Bytes otherRangeEnd) {
        return key.equals(otherKey) && rangeEnd.equals(otherRangeEnd);
    }
}
