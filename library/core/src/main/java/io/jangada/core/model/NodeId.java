package io.jangada.core.model;

/**
 * The ID of a node. It is never reused in a cluster: a node that has lost its disk needs a new one.
 *
 * <p>Any 64-bit number except 0 is valid. IDs are ordered as unsigned numbers and printed in hexadecimal, as in etcd.
 */
public record NodeId(long value) implements Comparable<NodeId> {

    /** The absence of a node, such as an unknown leader. */
    public static final NodeId NONE = new NodeId(0);

    public static NodeId of(long value) {
        if (value == 0) {
            throw new IllegalArgumentException("node ID 0 is reserved; choose another number");
        }
        return new NodeId(value);
    }

    public boolean isNone() {
        return value == 0;
    }

    // IDs are map keys in hot code. The generated methods of a record use method handles, which are several times
    // slower
    // until the C2 compiler has optimized them.
    @Override
    public boolean equals(Object other) {
        return other instanceof NodeId node && value == node.value;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(value);
    }

    @Override
    public int compareTo(NodeId other) {
        return Long.compareUnsigned(value, other.value);
    }

    @Override
    public String toString() {
        return value == 0 ? "none" : Long.toHexString(value);
    }
}
